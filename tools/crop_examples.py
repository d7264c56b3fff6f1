#!/usr/bin/env python3
"""Cuts one example of each class out of annotated clips, to measure `flowcut label --examples` (docs/classes.md).

    tools/crop_examples.py SET OUT [--masks]        needs OpenCV and Pillow

SET holds Videos/CLIP.*, Annotations/CLIP/FRAME.png and classes.json. Each example is the box around the first object of
its class, in the first frame of its clip: a JPEG without a mask, as a user would cut it. With --masks it is a PNG
whose alpha channel is the mask, as of a track that a person named.
"""

import json
import sys
from pathlib import Path

import cv2
import numpy as np
from PIL import Image


def main(data: Path, out: Path, masks: bool) -> None:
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


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), "--masks" in sys.argv)
