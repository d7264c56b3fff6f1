"""The works of speed.py that are requests to a running process: the review, and workflows on a Temporal service."""

import contextlib
import json
import os
import shutil
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import psutil

from cluster import Temporal, Workers
from measure import Cost
from speed_case import Case


def served(pid: int, requests: Callable[[], object]) -> Cost:
    """The time of some requests, with the CPU time that a server and its children take meanwhile."""

    def processes() -> list[psutil.Process]:
        return [psutil.Process(pid), *psutil.Process(pid).children(recursive=True)]

    def cpu_seconds() -> float:
        # The four are the user and the system time of a process, and of its children that have ended.
        return sum(sum(process.cpu_times()[:4]) for process in processes())

    before, start = cpu_seconds(), time.monotonic()
    requests()
    seconds = time.monotonic() - start
    return Cost(seconds, cpu_seconds() - before, sum(process.memory_info().rss for process in processes()) / 2**20)


class Review:
    def __init__(self, address: str, pid: int) -> None:
        self.address, self.pid = address, pid
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask(self, path: str, body: object = None) -> dict[str, Any]:
        data = None if body is None else json.dumps(body).encode()
        with self.opener.open(f"{self.address}api/{path}", data, timeout=300) as answer:
            return dict(json.load(answer))

    def show(self, video: str) -> dict[str, Any]:
        """Asks for what the page shows first, and returns the video's tracks."""
        self.ask("state?since=0")
        self.ask(f"frame?video={video}&frame=0")
        return self.ask(f"video?video={video}")


@contextlib.contextmanager
def review(case: Case, labels: Path) -> Iterator[Review]:
    words = [*case.words("{flowcut} review --serve"), str(labels)]
    with (
        (case.folder / "log").open("w") as log,
        subprocess.Popen(words, stdout=subprocess.PIPE, stderr=log, env=case.environment(), text=True) as server,
    ):
        try:
            if not server.stdout or not (address := server.stdout.readline().strip()):
                sys.exit(f"the review did not start; see {log.name}")
            yield Review(address, server.pid)
        finally:
            server.kill()


def copy_of(labels: str, case: Case) -> Path:
    return Path(shutil.copytree(str(case[labels]), str(case["out"])))


def video_id(case: Case) -> str:
    return Path(case.clip.source).stem


def open_review(labels: str, case: Case) -> Cost:
    copy, start = copy_of(labels, case), time.monotonic()
    with review(case, copy) as page:
        page.show(video_id(case))
        process = psutil.Process(page.pid)
        return Cost(time.monotonic() - start, sum(process.cpu_times()[:4]), process.memory_info().rss / 2**20)


def name_track(labels: str, case: Case) -> Cost:
    with review(case, copy_of(labels, case)) as page:
        video = page.show(video_id(case))
        target = {"video": video_id(case), "revision": video["revision"], "tracks": [video["tracks"][0]["id"]]}

        def save() -> None:
            page.ask("edit", {"edit": {"action": {"kind": "name", "name": "keeper"}, "targets": [target]}, "since": 0})
            while page.ask("state?since=0")["pending"]:
                time.sleep(0.05)

        return served(page.pid, save)


def click(labels: str, case: Case) -> Cost:
    with review(case, copy_of(labels, case)) as page:
        page.show(video_id(case))

        def mask(frame: int) -> None:
            prompt = {"video": video_id(case), "frame": frame, "track": 0, "box": [], "chosen": "", "choice": 0}
            page.ask("mask", {"prompt": prompt | {"clicks": [{"x": 0.5, "y": 0.5, "on": True}]}, "quick": False})

        # The first click loads SAM.
        mask(0)
        return served(page.pid, lambda: mask(case.clip.length(case.size) - 1))


class Service:
    """A Temporal service with one worker, which has the model busy. Both start with the first workflow, and stay."""

    def __init__(self) -> None:
        self.temporal = Temporal()
        self.worker = 0

    def start(self, case: Case) -> None:
        folder, servers = case.benchmark.out / "service", case.benchmark.servers
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        cache = f"--set=models.cache={folder / 'models'}"
        case.time(f"{{flowcut}} models add {{shared}}/tools/busy_model.py --name busy '{cache}'")
        servers.enter_context(self.temporal.serve(folder / "temporal.log"))
        workers = servers.enter_context(contextlib.closing(Workers(self.temporal, str(folder / "store"), folder)))
        workers.command = ["env", f"CALLS={folder / 'calls'}", *workers.command, cache]
        workers.command.append(f"--set=models.python={sys.executable}")
        workers.start()
        workers.await_all()
        [self.worker] = workers.running

    def workflow(self, name: str, request: dict[str, Any], case: Case) -> Cost:
        """The strings of the request may have placeholders."""

        def filled(value: object) -> object:
            if isinstance(value, list):
                return [filled(item) for item in value]
            return value.format_map(case) if isinstance(value, str) else value

        payload = json.dumps({key: filled(value) for key, value in (request | {"output": "{out}"}).items()})
        if not self.worker:
            self.start(case)
        words = [os.environ.get("TEMPORAL_CLI", "temporal"), "workflow", "execute", "--task-queue", "flowcut-cpu"]
        words += ["--address", f"127.0.0.1:{self.temporal.port}", "--type", name, "--input", payload]
        with (case.folder / "log").open("a") as log:
            return served(self.worker, lambda: subprocess.run(words, stdout=log, stderr=log, check=True))
