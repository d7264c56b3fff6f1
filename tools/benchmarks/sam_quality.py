#!/usr/bin/env python3
"""Prints the J with which SAM 2.1 follows the first masks of three hard excerpts: in transformers, and in FlowCut.

tools/benchmarks/sam_quality.py DATA OUT        as for tools/benchmarks/benchmarks.py; SAM must be in the model cache
"""

import sys
from pathlib import Path

import cv2
import numpy as np
import torch
from PIL import Image

from measure import flowcut
from transformers_speed import follow, load_tracker

# The first frames of an occlusion, of a thin object, and of two people who look alike.
EXCERPTS = {"libby": 12, "bmx-trees": 24, "judo": 18}
# Enough to fill SAM's memory.
FRAMES = 9
SETTINGS = {"fast": [], "full": ["--set=outline.fullQuality=true"]}


def write_excerpt(clips: Path, clip: str, out: Path) -> None:
    capture = cv2.VideoCapture(str(clips / "Videos" / f"{clip}.mp4"))
    images = [capture.read()[1] for _ in range(EXCERPTS[clip] + FRAMES)][-FRAMES:]
    for kind in ("frames", "truth", "prompts"):
        (out / kind / clip).mkdir(parents=True, exist_ok=True)
    for frame, image in enumerate(images):
        name = f"{clip}/{frame:05}.png"
        cv2.imwrite(str(out / "frames" / name), image)
        truth = Image.open(clips / "Annotations" / clip / f"{EXCERPTS[clip] + frame:05}.png")
        truth.save(out / "truth" / name)
        if frame == 0:
            truth.save(out / "prompts" / name)


def read(folder: Path) -> list[np.ndarray]:
    return [np.array(Image.open(file)) for file in sorted(folder.glob("*.png"))]


def mean_j(truth: list[np.ndarray], found: list[np.ndarray]) -> float:
    """Without the first frame, which was given."""
    ious = []
    for number in set(np.unique(truth[0])) - {0, 255}:
        for true, labels in zip(truth[1:], found[1:], strict=True):
            either = ((true == number) | (labels == number)).sum()
            ious.append(((true == number) & (labels == number)).sum() / either if either else 1)
    return float(np.mean(ious))


def main(clips: Path, out: Path) -> None:
    for clip in EXCERPTS:
        write_excerpt(clips, clip, out)
    for name, settings in SETTINGS.items():
        cost = flowcut("label", out / "frames", "--prompts", out / "prompts", "--out", out / name, *settings, "-q")
        print(f"{name}: {cost.cpu_seconds / FRAMES / len(EXCERPTS):.1f} CPU-seconds a frame", flush=True)
    torch.set_num_threads(1)
    tracker = load_tracker()
    for clip in EXCERPTS:
        truth = read(out / "truth" / clip)
        found = {name: read(out / name / "masks" / clip) for name in SETTINGS}
        found["transformers"] = follow(tracker, read(out / "frames" / clip), truth[0])
        print(clip, *(f"{name} {mean_j(truth, labels):.3f}" for name, labels in found.items()), flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1], "davis17"), Path(sys.argv[2]))
