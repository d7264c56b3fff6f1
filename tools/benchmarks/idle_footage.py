#!/usr/bin/env python3
"""What idle footage costs: a noisy fixed camera that always sees an object, and one that does in 5% of its frames.

    tools/benchmarks/idle_footage.py OUT [--frames 2000] [--size 854x480] [--noise 4]

It needs NumPy and OpenCV. OUT must not be there yet. For each video it prints the CPU time and the IoU of all masks
with the ground truth. Then it labels 500 frames of the idle video with footage.skipIdle=false, and compares the
masks. FLOWCUT names another program than ./flowcut.
"""

import argparse
import itertools
import json
import pathlib
from collections.abc import Iterator

import cv2
import numpy as np
from numpy.typing import NDArray

from measure import flowcut

# The frames in which an object crosses the scene.
VISIT = 100

Image = NDArray[np.uint8]


def texture(seed: int, width: int, height: int, colour: tuple[int, int, int]) -> Image:
    random = np.random.default_rng(seed)
    levels = np.full((height, width, 3), colour, np.float32)
    for cell in (64, 16, 4):
        coarse = random.normal(0, 14, (height // cell + 2, width // cell + 2)).astype(np.float32)
        levels += cv2.resize(coarse, (width, height), interpolation=cv2.INTER_CUBIC)[..., None]
    return levels.clip(0, 255).astype(np.uint8)


def scene(frames: int, width: int, height: int, every: int) -> Iterator[tuple[Image, NDArray[np.bool_]]]:
    """Frames without noise, and their masks. An object crosses in one of so many periods of VISIT frames."""
    ground = texture(0, width, height, (110, 130, 120))
    skin = texture(1, width, height, (50, 70, 190))
    radius = width // 12
    for frame in range(frames):
        visit, phase = divmod(frame, VISIT)
        image, mask = ground.copy(), np.zeros((height, width), np.uint8)
        if visit % every == every // 2:
            x = round((width + 2 * radius) * (phase + 0.5) / VISIT) - radius
            cv2.ellipse(mask, (x, height * (1 + visit % 2) // 3), (radius, 2 * radius // 3), 0, 0, 360, (1,), -1)
            image[mask > 0] = np.roll(skin, x, axis=1)[mask > 0]
        yield image, mask > 0


def film(path: pathlib.Path, frames: int, width: int, height: int, every: int, noise: float) -> None:
    cv2.setRNGSeed(1)
    writer = cv2.VideoWriter(str(path), cv2.VideoWriter.fourcc(*"mp4v"), 25, (width, height))
    grain = np.zeros((height, width, 3), np.int16)
    for image, _ in scene(frames, width, height, every):
        cv2.randn(grain, np.zeros(3), np.full(3, noise))
        writer.write(cv2.add(image, grain, dtype=cv2.CV_8U))
    writer.release()


def label(video: pathlib.Path, out: pathlib.Path, *options: str) -> float:
    return flowcut("label", video, "--out", out, "--set", f"storage.scratch={out}-scratch", *options).cpu_seconds


def masks(out: pathlib.Path) -> Iterator[NDArray[np.bool_]]:
    return (np.asarray(cv2.imread(str(file), cv2.IMREAD_GRAYSCALE)) > 0 for file in sorted(out.glob("masks/*/*.png")))


def iou(some: Iterator[NDArray[np.bool_]], others: Iterator[NDArray[np.bool_]]) -> float:
    both, either = np.sum([((a & b).sum(), (a | b).sum()) for a, b in zip(some, others, strict=True)], axis=0)
    return float(both / either)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=pathlib.Path)
    parser.add_argument("--frames", type=int, default=20 * VISIT, help=f"a multiple of {20 * VISIT}")
    parser.add_argument("--size", default="854x480")
    parser.add_argument("--noise", type=float, default=4, help="standard deviation in levels of each channel")
    given = parser.parse_args()
    width, height = map(int, given.size.split("x"))
    out = given.out.resolve()
    out.mkdir(parents=True)

    for name, every in (("idle", 20), ("busy", 1)):
        film(out / f"{name}.mp4", given.frames, width, height, every, given.noise)
        seconds = label(out / f"{name}.mp4", out / name)
        run = json.loads((out / name / "run.json").read_text())
        truth = (mask for _, mask in scene(given.frames, width, height, every))
        print(
            f"{name}: {seconds:.0f} s of CPU time, {run['videos'][0]['footage']['idleFrames']} frames skipped,"
            f" {run['counts']['tracks']} tracks, IoU {iou(masks(out / name), truth):.3f}",
            flush=True,
        )

    first, end = 8 * VISIT, 13 * VISIT
    part = ("--start", f"{first}f", "--end", f"{end}f", "--set", "footage.skipIdle=false")
    seconds = label(out / "idle.mp4", out / "unskipped", *part)
    same = iou(itertools.islice(masks(out / "idle"), first, end), masks(out / "unskipped"))
    print(f"idle, frames {first} to {end - 1} without skipping: {seconds:.0f} s, IoU {same:.3f} with the masks above")


if __name__ == "__main__":
    main()
