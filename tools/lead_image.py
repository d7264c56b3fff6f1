#!/usr/bin/env python3
"""Draws the first image of the README: the default's labels in the middle frames of four DAVIS-2017 clips.

    tools/lead_image.py VIDEOS LABELS docs/labels.jpg        needs OpenCV

LABELS is the output of flowcut label for VIDEOS, such as OUT/davis17/labels of tools/benchmarks.py.
"""

import sys
from pathlib import Path

import cv2

CLIPS = ("pigs", "parkour", "car-roundabout", "blackswan")


def draw(video: Path, masks: Path) -> cv2.typing.MatLike:
    capture = cv2.VideoCapture(str(video))
    middle = int(capture.get(cv2.CAP_PROP_FRAME_COUNT)) // 2
    capture.set(cv2.CAP_PROP_POS_FRAMES, middle)
    found, frame = capture.read()
    colours = cv2.imread(str(masks / f"{middle:05}.png"))
    if not found or colours is None:
        sys.exit(f"{video}: frame {middle} or its mask in {masks} is missing")
    inside = colours.any(axis=2)
    frame[inside] = cv2.addWeighted(frame, 0.55, colours, 0.8, 0)[inside]
    kernel = cv2.getStructuringElement(cv2.MORPH_RECT, (3, 3))
    frame[cv2.morphologyEx(colours, cv2.MORPH_GRADIENT, kernel).any(axis=2)] = 255
    return cv2.resize(frame, (400, 225), interpolation=cv2.INTER_AREA)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    videos, labels, target = map(Path, sys.argv[1:])
    image = cv2.hconcat([draw(videos / f"{clip}.mp4", labels / "masks" / clip) for clip in CLIPS])
    target.write_bytes(cv2.imencode(".jpg", image, [cv2.IMWRITE_JPEG_QUALITY, 85])[1].tobytes())
