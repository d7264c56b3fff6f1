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
from transformers import Sam2VideoModel, Sam2VideoProcessor

from benchmark_runs import SAM
from measure import flowcut

# The first frames of an occlusion, of a thin object, and of two people who look alike.
EXCERPTS = {"libby": 12, "bmx-trees": 24, "judo": 18}
# Enough to fill SAM's memory.
FRAMES = 9
SETTINGS = {"fast": [], "full": ["--set=outline.fullQuality=true"]}


def load_tracker() -> tuple[Sam2VideoProcessor, Sam2VideoModel]:
    return Sam2VideoProcessor.from_pretrained(SAM), Sam2VideoModel.from_pretrained(SAM)


@torch.inference_mode()
def follow(
    tracker: tuple[Sam2VideoProcessor, Sam2VideoModel], images: list[np.ndarray], first: np.ndarray
) -> list[np.ndarray]:
    """The label image of each frame, from that of the first. A pixel goes to the object that is surest of it."""
    processor, model = tracker
    objects = [int(number) for number in np.unique(first) if 0 < number < 255]
    numbers = np.array(objects)
    video = [Image.fromarray(image) for image in images]
    session = processor.init_video_session(video=video, inference_device="cpu", dtype=torch.float32)
    processor.add_inputs_to_inference_session(
        inference_session=session, frame_idx=0, obj_ids=objects, input_masks=[first == one for one in objects]
    )
    labels = []
    for output in model.propagate_in_video_iterator(session, start_frame_idx=0):
        masks = processor.post_process_masks([output.pred_masks], original_sizes=[list(first.shape)], binarize=False)
        logits = masks[0][:, 0].numpy()
        labels.append(np.where(logits.max(0) > 0, numbers[logits.argmax(0)], 0))
    return labels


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
