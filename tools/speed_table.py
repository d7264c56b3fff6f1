#!/usr/bin/env python3
"""Prints the speed table of docs/benchmarks.md, measured on this machine, beside SAM 2.1 in transformers.

    tools/speed_table.py DATA OUT [--against PROGRAM] [--runs 1] [--sam-frames 8]

DATA has davis17 and fixed, each with Videos/CLIP.mp4; davis17 also has Annotations/CLIP/00000.png. OUT must not be
there yet. It needs NumPy, OpenCV, Pillow, torch, torchvision and transformers, and fetches SAM's weights from the hub.

A time of FlowCut is that of the whole process, from its start to the report, with nothing stored beforehand. With
--against, another FlowCut runs in turn with this one. The last column is what flowcut plan makes of a run on half of
the clips. SAM in transformers is shown all objects of the first frame and follows them through the first frames of each
clip; loading it does not count. FLOWCUT names another program than ./flowcut.
"""

import argparse
import json
import pathlib
import shutil
import statistics
import subprocess
import time
from typing import NamedTuple

import cv2
import numpy as np
import torch
from PIL import Image
from transformers import Sam2VideoModel, Sam2VideoProcessor

from measure import FLOWCUT, Cost, flowcut

SAM = "facebook/sam2.1-hiera-tiny"
SAM_CLIPS = ("blackswan", "judo", "libby", "shooting")
# Frames in an hour of video, at 25 a second.
HOUR = 90_000


class Row(NamedTuple):
    name: str
    clips: list[pathlib.Path]
    options: tuple[str, ...] = ()


def label(program: str, row: Row, folder: pathlib.Path) -> tuple[Cost, int]:
    """What a run costs, and its frames. It leaves its labels in folder/labels."""
    (folder / "clips").mkdir(parents=True)
    for clip in row.clips:
        shutil.copy(clip, folder / "clips")
    options = ("--quiet", "--set", f"storage.scratch={folder}/scratch", *row.options)
    cost = flowcut("label", folder / "clips", "--out", folder / "labels", *options, program=program)
    shutil.rmtree(folder / "scratch")
    return cost, json.loads((folder / "labels/run.json").read_text())["counts"]["frames"]


def planned(row: Row, folder: pathlib.Path) -> float:
    """The CPU-hours for an hour of video that flowcut plan expects after every other clip."""
    label(FLOWCUT, row._replace(clips=row.clips[::2]), folder)
    command = [FLOWCUT, "plan", "--measured", str(folder / "labels"), "--frames", str(HOUR), "--json"]
    printed = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return float(json.loads(printed.splitlines()[-1])["cpuHours"])


def line(name: str, frames: int, seconds: float, cpu_seconds: float, *rest: str) -> None:
    hours = cpu_seconds / frames * HOUR / 3600
    print(f"| {name} | {frames} | {frames / seconds:.2f} | {hours:.1f} | {' | '.join(rest)} |", flush=True)


def measure(row: Row, out: pathlib.Path, against: str | None, runs: int) -> None:
    costs, ratios = [], []
    for run in range(runs):
        cost, frames = label(FLOWCUT, row, out / f"run-{run}")
        costs.append(cost)
        if against:
            ratios.append(label(against, row, out / f"other-{run}")[0].seconds / cost.seconds)
    seconds, cpu_seconds, mebibytes = map(statistics.median, zip(*costs, strict=True))
    ratio = f"{statistics.median(ratios):.2f}" if ratios else ""
    line(row.name, frames, seconds, cpu_seconds, f"{mebibytes:.0f}", ratio, f"{planned(row, out / 'sample'):.1f}")


def first_frames(clip: pathlib.Path, most: int) -> list[Image.Image]:
    video = cv2.VideoCapture(str(clip))
    read = (video.read() for _ in range(most))
    return [Image.fromarray(cv2.cvtColor(frame, cv2.COLOR_BGR2RGB)) for found, frame in read if found]


def measure_transformers(clips: list[pathlib.Path], most: int) -> None:
    processor = Sam2VideoProcessor.from_pretrained(SAM)
    model = Sam2VideoModel.from_pretrained(SAM).eval()
    count, start, cpu_start = 0, time.monotonic(), time.process_time()
    for clip in clips:
        truth = np.array(Image.open(clip.parents[1] / "Annotations" / clip.stem / "00000.png"))
        objects = [int(number) for number in np.unique(truth) if 0 < number < 255]
        frames = first_frames(clip, most)
        session = processor.init_video_session(video=frames, inference_device="cpu", dtype=torch.float32)
        processor.add_inputs_to_inference_session(
            inference_session=session, frame_idx=0, obj_ids=objects, input_masks=[truth == one for one in objects]
        )
        with torch.inference_mode():
            for output in model.propagate_in_video_iterator(session, start_frame_idx=0):
                processor.post_process_masks([output.pred_masks], original_sizes=[list(truth.shape)])
                count += 1
    line("SAM 2.1 in transformers", count, time.monotonic() - start, time.process_time() - cpu_start, "", "", "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=pathlib.Path)
    parser.add_argument("out", type=pathlib.Path)
    parser.add_argument("--against", metavar="PROGRAM", help="the launcher of another version")
    parser.add_argument("--runs", type=int, default=1, help="of each row; the table has the medians")
    parser.add_argument("--sam-frames", type=int, default=8, help="of each clip in transformers, at 10 s or more each")
    given = parser.parse_args()
    out = given.out.resolve()
    davis, fixed = (sorted((given.data / name / "Videos").glob("*.mp4")) for name in ("davis17", "fixed"))
    some = [clip for clip in davis if clip.stem in SAM_CLIPS]
    if not (some and fixed):
        parser.error(f"{given.data}: has no clips in davis17/Videos or in fixed/Videos")
    out.mkdir(parents=True)
    flowcut("models", "add", SAM, "--set", f"models.cache={out}/models")
    sam = ("--set", "outline.model=sam2.1-hiera-tiny", "--set", f"models.cache={out}/models")

    print("| | frames | frames/s | CPU-hours an hour | MiB | times as fast as the other | CPU-hours by plan |")
    print("|---|---|---|---|---|---|---|")
    rows = [Row("default, 854x480", davis), Row("default, 320x240", fixed), Row("with SAM 2.1, 854x480", some, sam)]
    for number, row in enumerate(rows):
        measure(row, out / f"row-{number}", given.against, given.runs)
    measure_transformers(some, given.sam_frames)


if __name__ == "__main__":
    main()
