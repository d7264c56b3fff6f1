"""Makes prompts and examples of classes from the ground truth, in the place of a user."""

import json
import shutil
from pathlib import Path

import cv2
import numpy as np
from PIL import Image


def write_prompts(clips: Path, videos: list[Path], folder: Path) -> Path:
    """The true boxes of every tenth frame, or where there are none, the true masks of the first frame."""
    folder.mkdir(parents=True, exist_ok=True)
    for video in videos:
        boxes = clips / "gt" / f"{video.stem}.txt"
        if boxes.exists():
            lines = boxes.read_text().splitlines(keepends=True)
            (folder / boxes.name).write_text("".join(line for line in lines if int(line.split(",")[0]) % 10 == 1))
        else:
            first = min((clips / "Annotations" / video.stem).glob("*.png"))
            (folder / video.stem).mkdir(exist_ok=True)
            shutil.copyfile(first, folder / video.stem / first.name)
    return folder


def write_examples(data: Path, out: Path, masks: bool) -> Path:
    """The first object of each class in its first frame: a cropped JPEG, or a PNG whose alpha channel is the mask."""
    for clip, names in sorted(json.loads((data / "classes.json").read_text()).items()):
        _, frame = cv2.VideoCapture(str(next((data / "Videos").glob(f"{clip}.*")))).read()
        truth = Image.open(min((data / "Annotations" / clip).glob("*.png")))
        labels = np.array(truth.resize((frame.shape[1], frame.shape[0]), Image.Resampling.NEAREST))
        for label, name in enumerate(names, 1):
            rows, columns = np.nonzero(labels == label)
            if not rows.size or (out / name).exists():
                continue
            (out / name).mkdir(parents=True)
            if masks:
                alpha = np.where(labels == label, 255, 0).astype(np.uint8)
                cv2.imwrite(str(out / name / f"{clip}.png"), np.dstack([frame, alpha]))
            else:
                box = frame[rows.min() : rows.max() + 1, columns.min() : columns.max() + 1]
                cv2.imwrite(str(out / name / f"{clip}.jpg"), box)
    return out
