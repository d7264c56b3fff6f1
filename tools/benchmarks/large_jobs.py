#!/usr/bin/env python3
"""What large jobs cost, on generated videos of a fixed camera.

    tools/benchmarks/large_jobs.py soak OUT [--frames 200000] [--clips 2000] [--size 160x120] [--every 120]
    tools/benchmarks/large_jobs.py workers OUT [--frames 20000] [--clips 0] [--size 640x480]
    tools/benchmarks/large_jobs.py s3 OUT [--frames 3000] [--clips 40] [--size 320x240] [--pairs 5]
    tools/benchmarks/large_jobs.py append OUT [--clips 2000] [--size 160x120] [--pairs 5]

soak     labels a recording and the clips in one job, on Temporal and S3: a tenth of them, all, and all again while a
         worker is killed every so many seconds, and once each during the assembly and publishing.
workers  labels them on a shared disk, with one worker of one core and then with two.
s3       labels the recording and the clips in one process each, on a disk and in S3 in turn.
append   labels ten clips in S3 by themselves, and adds them to a collection of the clips, which are copies of one.

Settings follow as KEY=VALUE, such as dataset.layout=files; the layout is packed otherwise. The exit code is 1 when
labels differ that should be the same. It needs NumPy, OpenCV and the servers that cluster.py names. OUT must not be
there yet. FLOWCUT names another program than ./flowcut.
"""

import argparse
import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import random
import shutil
import statistics
import sys
import time
from typing import Any

from cluster import DistantS3, Temporal, Workers
from long_video import film
from measure import flowcut

CLIP_FRAMES = 50
ADDED_CLIPS = 10
SIZES = {
    "soak": (200_000, 2000, "160x120"),
    "workers": (20_000, 0, "640x480"),
    "s3": (3000, 40, "320x240"),
    "append": (0, 2000, "160x120"),
}
LABEL_FILES = ("packed.json", "*.parquet/*", "annotations.json", "segments.json", "masks/*/*.png")

# The job's own activities that a disturbed run loses once, however short they are.
AIMED_AT = ("Assemble", "PublishLabels")


@dataclasses.dataclass
class Run:
    seconds: float = 0
    cpu_seconds: float = 0
    peak_mebibytes: float = 0
    requests: int = 0
    largest_backlog: int = 0
    kills: list[str] = dataclasses.field(default_factory=list)
    labels: str = ""


def generate(folder: pathlib.Path, frames: int, clips: int, size: str) -> pathlib.Path:
    width, height = map(int, size.split("x"))
    folder.mkdir(parents=True)
    if frames:
        film(folder / "0-recording.mp4", frames, width, height, repeat=1)
    for clip in range(1, clips + 1):
        # No two are alike, or one would reuse the steps of the other.
        film(folder / f"{clip}-clip.mp4", CLIP_FRAMES, width, height, repeat=1, seed=clip)
    return folder


def digest(output: pathlib.Path) -> str:
    counts = json.loads((output / "run.json").read_text())["counts"]
    if counts["skippedVideos"] or not counts["masks"]:
        sys.exit(f"{output} has failed videos or no masks: {counts}")
    labels = hashlib.sha256()
    for file in sorted(file for pattern in LABEL_FILES for file in output.glob(pattern)):
        labels.update(str(file.relative_to(output)).encode() + file.read_bytes())
    return labels.hexdigest()


def label(temporal: Temporal, workers: Workers, request: dict[str, Any], every: float = 0) -> Run:
    """Runs the workflow that publishes on a worker, and ends the workers. It kills one every so many seconds."""
    run, job = Run(), f"workflows/{workers.folder.name}"
    with contextlib.closing(workers):
        workers.await_all()
        start = last_kill = time.monotonic()
        kind = {"workflowType": {"name": "LabelVideos"}, "taskQueue": {"name": "flowcut-cpu"}}
        temporal.ask(job, {**kind, "input": [{"name": "benchmark", **request}]})
        # A run that has continued as new may be the answer for a moment.
        while (state := temporal.ask(job))["workflowExecutionInfo"]["status"].endswith(("RUNNING", "AS_NEW")):
            workers.check()
            run.largest_backlog = max(run.largest_backlog, temporal.backlog())
            victims = aimed_at(state, workers, run.kills) if every else {}
            if every and time.monotonic() - last_kill > every:
                last_kill = time.monotonic()
                victims.setdefault(random.choice(list(workers.running)), "at random")
            for pid, reason in victims.items():
                workers.kill(pid)
                workers.start()
                run.kills.append(reason)
            time.sleep(0.5)
        run.seconds = time.monotonic() - start
    if not state["workflowExecutionInfo"]["status"].endswith("COMPLETED"):
        end = temporal.ask(f"{job}/history?historyEventFilterType=HISTORY_EVENT_FILTER_TYPE_CLOSE_EVENT")
        sys.exit(f"the job failed: {json.dumps(end)[:1000]}; see the logs in {workers.folder}")
    run.cpu_seconds, run.peak_mebibytes = workers.cpu_seconds, workers.mebibytes
    return run


def aimed_at(state: dict[str, Any], workers: Workers, done: list[str]) -> dict[int, str]:
    """The workers that are in the middle of an activity which is yet to be lost, with its name."""
    victims = {}
    for activity in state.get("pendingActivities", []):
        name = activity["activityType"]["name"]
        if name in AIMED_AT and name not in done and "heartbeatDetails" in activity:
            # The identity of a worker is PID@HOST.
            identity = activity.get("lastWorkerIdentity", "")
            victims.update({pid: name for pid in workers.running if identity.startswith(f"{pid}@")})
    return victims


def show(runs: dict[str, Run]) -> None:
    print(f"{'':<18}" + "".join(f"{name:>14}" for name in runs))
    for field in ("seconds", "cpu_seconds", "peak_mebibytes", "requests", "largest_backlog"):
        if any(getattr(run, field) for run in runs.values()):
            print(f"{field.replace('_', ' '):<18}" + "".join(f"{getattr(run, field):>14.0f}" for run in runs.values()))


def compare(one: Run, other: Run) -> bool:
    print("the labels are " + ("the same bytes" if one.labels == other.labels else "NOT the same"))
    return one.labels == other.labels


def soak(given: argparse.Namespace, out: pathlib.Path, settings: dict[str, str]) -> bool:
    s3, runs = DistantS3(out), {}
    tenth = generate(s3.bucket / "videos-tenth", given.frames // 10, given.clips // 10, given.size)
    whole = generate(s3.bucket / "videos", given.frames, given.clips, given.size)
    with s3.serve(given.delay):
        for name, videos, every in (("tenth", tenth, 0), ("undisturbed", whole, 0), ("disturbed", whole, given.every)):
            output, before = s3.bucket / name / "labels", s3.requests()
            request = {"inputs": [s3.uri(videos)], "output": s3.uri(output), "settings": settings}
            # A server of its own, which does not remember the workers of the run before.
            temporal = Temporal()
            with temporal.serve(out / f"temporal-{name}.log"):
                workers = Workers(temporal, s3.uri(s3.bucket / name / "store"), out / name)
                for _ in range(given.workers):
                    workers.start()
                run = label(temporal, workers, request, every)
            runs[name] = dataclasses.replace(run, requests=s3.requests() - before, labels=digest(output))
            # The next run may take hours, and fail.
            print(f"{name}: {runs[name]}", file=sys.stderr)
    show(runs)
    small, large, disturbed = runs.values()
    time_ratio, memory_ratio = large.seconds / small.seconds, large.peak_mebibytes / small.peak_mebibytes
    print(f"ten times the size takes {time_ratio:.1f} times the time and {memory_ratio:.2f} times the memory")
    aimed = [name for name in AIMED_AT if name in disturbed.kills]
    print(f"{len(disturbed.kills)} workers were killed; aimed at: {', '.join(aimed) or 'none'}")
    return compare(large, disturbed)


def one_and_two_workers(given: argparse.Namespace, out: pathlib.Path, settings: dict[str, str]) -> bool:
    videos, runs = generate(out / "videos", given.frames, given.clips, given.size), {}
    for name, count in (("one", 1), ("two", 2)):
        temporal, output = Temporal(), out / name / "labels"
        with temporal.serve(out / f"temporal-{name}.log"):
            workers = Workers(temporal, str(out / name / "store"), out / name)
            for core in sorted(os.sched_getaffinity(0))[-count:]:
                workers.start(core)
            run = label(temporal, workers, {"inputs": [str(videos)], "output": str(output), "settings": settings})
        runs[name] = dataclasses.replace(run, labels=digest(output))
    show(runs)
    steps = json.loads((out / "one/labels/run.json").read_text())["steps"]
    print("seconds of one worker: " + ", ".join(f"{step['step']} {step['seconds']:.0f}" for step in steps))
    print(f"two workers are {runs['one'].seconds / runs['two'].seconds:.2f} times as fast as one")
    return compare(runs["one"], runs["two"])


def label_in_both(s3: DistantS3, videos: pathlib.Path, pair: int, options: list[str]) -> dict[str, Run]:
    runs = {}
    for place, spell in (("disk", str), ("S3", s3.uri)):
        output, before = videos.with_name(f"{place}-{pair}") / "labels", s3.requests()
        scratch = f"--set=storage.scratch={s3.folder / f'scratch-{videos.parent.name}-{place}-{pair}'}"
        cost = flowcut("label", spell(videos), "--out", spell(output), "--quiet", scratch, *options)
        runs[place] = Run(*cost, requests=s3.requests() - before, labels=digest(output))
    return runs


def disk_and_s3(given: argparse.Namespace, out: pathlib.Path, settings: dict[str, str]) -> bool:
    s3, same = DistantS3(out), True
    options = [f"--set={key}={value}" for key, value in settings.items()]
    with s3.serve(given.delay):
        for name, frames, clips in (("frame", given.frames, 0), ("clip", 0, given.clips)):
            if not frames + clips:
                continue
            videos, ratios = generate(s3.bucket / name / "videos", frames, clips, given.size), []
            for pair in range(given.pairs):
                runs = label_in_both(s3, videos, pair, options)
                show(runs)
                ratios.append(runs["S3"].seconds / runs["disk"].seconds)
                each = runs["S3"].requests / (frames + clips)
                print(f"S3 takes {ratios[-1]:.2f} times as long, with {each:.2f} requests a {name}")
                same &= compare(runs["disk"], runs["S3"])
            print(f"the median is {statistics.median(ratios):.2f}, from {min(ratios):.2f} to {max(ratios):.2f}")
    return same


def append(given: argparse.Namespace, out: pathlib.Path, settings: dict[str, str]) -> bool:
    s3 = DistantS3(out)
    videos, collection = s3.bucket / "videos", s3.bucket / "collection"
    width, height = map(int, given.size.split("x"))
    # Copies share their stored steps, so the collection is made in minutes.
    first = generate(videos, 0, 1, given.size) / "1-clip.mp4"
    for clip in range(2, given.clips + 1):
        shutil.copyfile(first, videos / f"{clip}-clip.mp4")

    def run(inputs: pathlib.Path, output: pathlib.Path, *more: str) -> Run:
        before, scratch = s3.requests(), f"--set=storage.scratch={out / f'scratch-{output.name}'}"
        options = [f"--set={key}={value}" for key, value in settings.items()]
        cost = flowcut("label", s3.uri(inputs), "--out", s3.uri(output), "--quiet", scratch, *options, *more)
        return Run(*cost, requests=s3.requests() - before)

    with s3.serve(given.delay):
        print(f"the collection: {run(videos, collection)}", file=sys.stderr)
        for pair in range(given.pairs):
            day = videos / f"day-{pair}"
            day.mkdir()
            for clip in range(ADDED_CLIPS):
                seed = 2 + pair * ADDED_CLIPS + clip
                film(day / f"new-{seed}.mp4", CLIP_FRAMES, width, height, repeat=1, seed=seed)
            alone = run(day, s3.bucket / f"alone-{pair}")
            # In turn, the job is given the new clips, and the folder of all clips.
            name, inputs = ("all given", videos) if pair % 2 else ("new given", day)
            added = run(inputs, collection, "--append")
            show({"alone": alone, name: added})
            time_ratio, request_ratio = added.seconds / alone.seconds, added.requests / alone.requests
            print(f"adding takes {time_ratio:.2f} times the time and {request_ratio:.2f} times the requests")
    counts = json.loads((collection / "run.json").read_text())["counts"]
    return bool(counts["videos"] == given.clips + given.pairs * ADDED_CLIPS)


def main() -> None:
    benchmarks = {"soak": soak, "workers": one_and_two_workers, "s3": disk_and_s3, "append": append}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("benchmark", choices=benchmarks)
    parser.add_argument("out", type=pathlib.Path)
    parser.add_argument("settings", nargs="*")
    parser.add_argument("--frames", type=int, help="of the recording; 0 for none")
    parser.add_argument("--clips", type=int, help=f"of {CLIP_FRAMES} frames each")
    parser.add_argument("--size", help="of the frames")
    parser.add_argument("--workers", type=int, default=2, help="of the soak")
    parser.add_argument("--every", type=float, default=120, help="seconds from one kill to the next")
    parser.add_argument("--pairs", type=int, default=5, help="of runs that are compared")
    parser.add_argument("--delay", type=float, default=25, help="milliseconds that each request to S3 waits")
    frames, clips, size = SIZES[parser.parse_intermixed_args().benchmark]
    parser.set_defaults(frames=frames, clips=clips, size=size)
    given = parser.parse_intermixed_args()
    if not all("=" in setting for setting in given.settings):
        parser.error("a setting is KEY=VALUE")
    if given.out.exists():
        parser.error(f"{given.out} is there already")
    settings = {"dataset.layout": "packed", **dict(setting.split("=", 1) for setting in given.settings)}
    given.out.mkdir(parents=True)
    sys.exit(0 if benchmarks[given.benchmark](given, given.out.resolve(), settings) else 1)


if __name__ == "__main__":
    main()
