#!/usr/bin/env python3
"""Measures FlowCut on a GPU beside plain scripts, and prints a table that you can send us.

    tools/benchmarks/gpu.py SHARED OUT [ROW...] [--tiny]

SHARED has the clips in data and the plain scripts in reference. FLOWCUT names another program than ./flowcut. It needs
requirements.txt, ffmpeg, and a FlowCut that is set up for the GPU as docs/models.md says. It downloads three models.

Each row runs on a short and on a long input, and the difference gives its speed without the start. --tiny runs only the
short one, which checks the setup, also on a CPU. A row that fails does not stop the others, and makes the exit code 1.
"""

import argparse
import contextlib
import os
import shlex
import shutil
import statistics
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from benchmark_inputs import write_prompts
from benchmark_runs import CUTS, DETR, DINOV2, SAM
from benchmark_sets import BOX_HOTA, J, evaluate
from measure import FLOWCUT, command, flowcut
from speed import machine
from speed_inputs import ffmpeg

SHORT = 4
# The frames of the street's clip, which a longer input repeats, and those of all clips of davis17.
STREET, DAVIS = 300, 874


@dataclass(frozen=True)
class Row:
    title: str
    # The set street or davis17.
    clips: str
    # The frames of the long input, or the steps of a training run.
    count: int
    command: str
    # The models that FlowCut needs in its cache.
    models: tuple[str, ...] = ()
    # Whether it writes labels that can be scored.
    scored: bool = True


LABEL = "{flowcut} label {set}/Videos --out {out}"
PLAIN = "{python} {shared}/reference/plain_gpu.py MODE {set}/Videos/street.mp4"
FAST = f"{LABEL} --detector {{shared}}/reference/fast_masks.py"
DINO_CUTS = f"{CUTS} --set features.model=dinov2-small --set features.size=auto --set ncut.tau=0.2"
ROWS = {
    "python": Row("a model in Python, `--layout packed`", "street", 12_000, f"{FAST} --layout packed"),
    "plain": Row("`plain_gpu.py plain`", "street", 1_800, PLAIN.replace("MODE", "plain"), scored=False),
    "tuned": Row("`plain_gpu.py tuned`", "street", 6_000, PLAIN.replace("MODE", "tuned"), scored=False),
    "detector": Row(
        "`--detector detr-resnet-50`", "street", 900, f"{LABEL} --detector detr-resnet-50 --classes person", (SAM, DETR)
    ),
    "prompts": Row("`--prompts`", "davis17", DAVIS, f"{LABEL} --prompts {{set}}/first", (SAM,)),
    "plain-sam": Row(
        "`plain_sam.py`",
        "davis17",
        DAVIS,
        "{python} {shared}/reference/plain_sam.py {sam} {set}/Videos {set}/first {out}",
    ),
    "best": Row("`--preset best`", "davis17", DAVIS, f"{LABEL} --preset best", (SAM,)),
    "cuts": Row("the paper's cuts, with DINOv2", "davis17", DAVIS, f"{LABEL} {DINO_CUTS}", (DINOV2,)),
    "train": Row(
        "`train`, in steps",
        "generated",
        600,
        "{flowcut} train --data {set}/dataset --out {out} --set training.steps={count}",
        scored=False,
    ),
}


@dataclass(frozen=True)
class Result:
    count: int
    seconds: float
    cpu_seconds: float
    # The GPU's load in percent, five times a second.
    loads: list[int]


def write_street(data: Path, frames: int, folder: Path) -> None:
    """One video of 1080p that repeats MOT17-09, and its true boxes."""
    once = folder.with_name("street.mp4")
    if not once.exists():
        clip = data / "street/Videos/MOT17-09.mp4"
        ffmpeg("-i", clip, "-vf", "scale=1920:1080", "-preset", "veryfast", "-g", 60, once)
    ffmpeg(
        "-stream_loop", frames // STREET, "-i", once, "-c", "copy", "-frames:v", frames, folder / "Videos/street.mp4"
    )
    boxes = [line.split(",") for line in (data / "street/gt/MOT17-09.txt").read_text().splitlines()]
    (folder / "gt").mkdir()
    with (folder / "gt/street.txt").open("w") as truth:
        for first in range(0, frames, STREET):
            for frame, track, *box in boxes:
                if first + int(frame) <= frames:
                    doubled = [2 * float(number) for number in box[:4]]
                    print(first + int(frame), first + int(track), *doubled, *box[4:], sep=",", file=truth)


def write_davis(data: Path, frames: int, folder: Path) -> None:
    """All clips, or the first frames of one, with the true masks of their first frames as prompts."""
    videos = sorted((data / "davis17/Videos").iterdir())
    for video in videos if frames == DAVIS else videos[:1]:
        masks = sorted((data / "davis17/Annotations" / video.stem).iterdir())[:frames]
        ffmpeg("-i", video, "-c", "copy", "-frames:v", len(masks), folder / "Videos" / video.name)
        (folder / "Annotations" / video.stem).mkdir(parents=True)
        for mask in masks:
            shutil.copyfile(mask, folder / "Annotations" / video.stem / mask.name)
    write_prompts(folder, sorted((folder / "Videos").iterdir()), folder / "first")


def clips_of(row: Row, count: int, shared: Path, out: Path) -> Path:
    folder = out / "inputs" / f"{row.clips}-{count}"
    if not (folder / "ready").exists():
        shutil.rmtree(folder, ignore_errors=True)
        (folder / "Videos").mkdir(parents=True)
        if row.clips == "generated":
            flowcut("generate", "--clips", 1 + count // 60, "--out", folder / "labels", "-q")
            flowcut("dataset", "assemble", folder / "labels", "--out", folder / "dataset", "-q")
        else:
            (write_street if row.clips == "street" else write_davis)(shared / "data", count, folder)
        (folder / "ready").touch()
    return folder


def gpu_query(field: str, *more: str) -> list[str]:
    return ["nvidia-smi", "--id=0", f"--query-gpu={field}", "--format=csv,noheader,nounits", *more]


@contextlib.contextmanager
def gpu_loads(file: Path) -> Iterator[list[int]]:
    """The list is filled when the block ends, and stays empty without a GPU."""
    loads: list[int] = []
    if not shutil.which("nvidia-smi"):
        yield loads
        return
    with file.open("w") as log, subprocess.Popen(gpu_query("utilization.gpu", "--loop-ms=200"), stdout=log) as sampler:
        try:
            yield loads
        finally:
            sampler.terminate()
    loads += [int(line) for line in file.read_text().split() if line.isdigit()]


def run(row: Row, count: int, shared: Path, out: Path, folder: Path) -> Result:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    places = {"flowcut": FLOWCUT, "python": sys.executable, "shared": shared, "out": folder / "out", "count": count}
    places |= {"set": clips_of(row, count, shared, out), "sam": SAM}
    environment = os.environ | {
        "FLOWCUT_STORAGE_SCRATCH": str(folder / "scratch"),
        "FLOWCUT_MODELS_PYTHON": sys.executable,
        "DETR": DETR,
    }
    with (folder / "log").open("w") as log, gpu_loads(folder / "loads") as loads:
        cost = command([word.format_map(places) for word in shlex.split(row.command)], environment, log)
    return Result(count, cost.seconds, cost.cpu_seconds, loads)


def cells(name: str, tiny: bool, shared: Path, out: Path) -> list[str]:
    row = ROWS[name]
    for model in row.models:
        flowcut("models", "add", model)
    # The first run may build FlowCut or download weights, so its time does not count.
    counts = [SHORT] if tiny else [SHORT, SHORT, row.count]
    results = [run(row, count, shared, out, out / f"{name}-{count}") for count in counts]
    last = results[-1]
    speed = cpu = load = score = ""
    if not tiny:
        short = results[1]
        more = last.count - short.count
        speed = f"{more / (last.seconds - short.seconds):.0f}"
        cpu = f"{1000 * (last.cpu_seconds - short.cpu_seconds) / more:.1f}"
    if working := [index for index, percent in enumerate(last.loads) if percent]:
        load = f"{statistics.fmean(last.loads[working[0] : working[-1] + 1]):.0f}%"
    if row.scored:
        metric, labels = BOX_HOTA if row.clips == "street" else J, out / f"{name}-{last.count}/out"
        truth = clips_of(row, last.count, shared, out)
        value = evaluate(metric.evaluation, truth, labels / "masks" if metric == J else labels)[metric.key]
        score = f"{metric.title} {value:.3f}"
    return [row.title, f"{last.count:,}", f"{last.seconds:.1f}", speed, cpu, load, score]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("shared", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("rows", nargs="*", help=", ".join(ROWS))
    parser.add_argument("--tiny", action="store_true", help="run only the short inputs")
    given = parser.parse_args()
    if unknown := [name for name in given.rows if name not in ROWS]:
        parser.error(f"{unknown[0]}: no such row; --help lists them")
    # Benchmarks must not register models on the user's own server.
    os.environ.pop("MLFLOW_TRACKING_URI", None)

    gpu = subprocess.check_output(gpu_query("name"), text=True).strip() if shutil.which("nvidia-smi") else "no GPU"
    print(f"The machine has {machine()}, and {gpu}.\n")
    print("| work | frames | seconds | frames a second | CPU ms a frame | GPU load | score |\n|" + " --- |" * 7)
    failed = []
    for name in given.rows or ROWS:
        try:
            print(f"| {' | '.join(cells(name, given.tiny, given.shared.resolve(), given.out.resolve()))} |", flush=True)
        except (SystemExit, OSError, subprocess.CalledProcessError) as failure:
            failed.append(name)
            print(f"{name}: {failure}", file=sys.stderr, flush=True)
    if failed:
        sys.exit(f"some rows failed: {', '.join(failed)}; their logs are in {given.out}")


if __name__ == "__main__":
    main()
