#!/usr/bin/env python3
"""What preemptions cost: one labelling job on three workers, first undisturbed, then while one of them is killed every 20 seconds.

    tools/benchmarks/preemptions.py OUT [--clips 40] [--frames 48] [--size 480x272] [--every 20] [--minutes 10]

OUT must not be there yet. The kills, with SIGKILL and at random, end with the job or after --minutes. TEMPORAL_CLI names
Temporal's server, FLOWCUT another program than ./flowcut.
"""

import argparse
import hashlib
import json
import os
import pathlib
import random
import resource
import socket
import subprocess
import sys
import time

FLOWCUT = os.environ.get("FLOWCUT", str(pathlib.Path(__file__).resolve().parents[2] / "flowcut"))
WORKERS = 3


def run(environment, *arguments):
    """Runs a command of the program; returns its last line."""
    done = subprocess.run([FLOWCUT, *map(str, arguments)], env=environment, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        sys.exit(f"flowcut {arguments[0]} ended with exit code {done.returncode}")
    return (done.stdout.strip().splitlines() or [""])[-1]


class Workers:
    """Workers as on machines of their own: each has a scratch folder that nobody else sees."""

    def __init__(self, environment, folder):
        self.environment, self.folder, self.started, self.running = environment, folder, 0, []
        for _ in range(WORKERS):
            self.start()

    def start(self):
        self.started += 1
        own = {**self.environment, "FLOWCUT_STORAGE_SCRATCH": str(self.folder / f"scratch-{self.started}")}
        log = (self.folder / f"worker-{self.started}.log").open("w")
        self.running.append(subprocess.Popen([FLOWCUT, "worker"], env=own, stdout=log, stderr=log))

    def preempt(self):
        victim = self.running.pop(random.randrange(len(self.running)))
        victim.kill()
        victim.wait()
        self.start()

    def stop(self):
        for worker in self.running:
            worker.terminate()
        for worker in self.running:
            worker.wait()


def label(clips, folder, environment, every, seconds):
    """Labels the clips; returns what that took, and a digest of all labels. Kills a worker every so many seconds, 0 = never."""
    folder.mkdir()
    environment = {**environment, "FLOWCUT_STORAGE_URI": str(folder / "store")}
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    workers = Workers(environment, folder)
    job = run(environment, "submit", clips, "--out", folder / "labels", "--name", "clips")
    waiting = subprocess.Popen([FLOWCUT, "result", job, "--quiet"], env=environment)
    end, kills = time.monotonic() + seconds, 0
    while waiting.poll() is None:
        try:
            waiting.wait(every or None)
        except subprocess.TimeoutExpired:
            if time.monotonic() < end:
                workers.preempt()
                kills += 1
    status = json.loads(run(environment, "status", job, "--json"))
    workers.stop()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    digest = hashlib.sha256()
    for file in sorted((folder / "labels").rglob("*")):
        if file.name in ("annotations.json", "segments.json") or file.suffix == ".png":
            digest.update(str(file.relative_to(folder)).encode() + file.read_bytes())
    return {"kills": kills, "seconds": status["seconds"], "processor": after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime,
            "frames": status["gpu"]["frames"], "twice": status["gpu"]["framesTwice"], "digest": digest.hexdigest()}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=pathlib.Path)
    parser.add_argument("--clips", type=int, default=40)
    parser.add_argument("--frames", type=int, default=48)
    parser.add_argument("--size", default="480x272")
    parser.add_argument("--every", type=int, default=20)
    parser.add_argument("--minutes", type=float, default=10)
    given = parser.parse_args()
    given.out.mkdir(parents=True)
    out = given.out.resolve()
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    environment = {**os.environ, "TEMPORAL_ADDRESS": f"127.0.0.1:{port}"}
    run(environment, "generate", "--clips", given.clips, "--frames", given.frames, "--size", given.size, "--out", out / "clips", "--quiet")
    server = subprocess.Popen([os.environ.get("TEMPORAL_CLI", "temporal"), "server", "start-dev", "--headless", "--port", str(port),
                               "--log-level", "error"], stdout=subprocess.DEVNULL, stderr=(out / "temporal.log").open("w"))
    try:
        undisturbed = label(out / "clips/frames", out / "undisturbed", environment, 0, 0)
        preempted = label(out / "clips/frames", out / "preempted", environment, given.every, 60 * given.minutes)
    finally:
        server.terminate()
    for name, key in (("workers killed", "kills"), ("seconds", "seconds"), ("seconds of processors", "processor"),
                      ("frames computed", "frames"), ("of them twice", "twice")):
        print(f"{name:<24}{undisturbed[key]:>10.0f}{preempted[key]:>10.0f}")
    same = undisturbed["digest"] == preempted["digest"]
    print("labels are " + ("the same, byte by byte" if same else "NOT the same"))
    sys.exit(0 if same else 1)


if __name__ == "__main__":
    main()
