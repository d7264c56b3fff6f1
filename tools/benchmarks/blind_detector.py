"""Writes a detector for the recordings of long_recordings.py that is perfect, but blind to some of the events.

    blind_detector.py TOOLS RECORDINGS OUT --seed 0 --blind 0.2

TOOLS is the folder of long_recordings.py, and the seed is the one that the recordings were made with. OUT gets the
model, and events.csv with the events that it misses. So `long_recordings.py score OUT clips.csv` tells how many of
the selected clips show them.
"""

import argparse
import csv
import importlib
import sys
import tempfile
from pathlib import Path
from typing import Any

import cv2
import numpy as np

MODEL = """import cv2
import numpy as np

CLASSES = ["object"]


def load(device, classes):
    stored = dict(np.load("frames.npz"))
    thumbnails = stored["thumbnails"].astype(np.float32)
    lengths = (thumbnails**2).sum(1)
    masks = dict(zip(stored["frames"].tolist(), stored["masks"]))

    def detect(image):
        own = cv2.resize(image, (32, 18), interpolation=cv2.INTER_AREA).ravel().astype(np.float32) - 128
        frame = int((lengths - 2 * (thumbnails @ own)).argmin())
        if frame not in masks:
            return {"xyxy": [], "mask": [], "confidence": [], "class_id": []}
        mask = np.unpackbits(masks[frame]).reshape(image.shape[:2])
        x, y, width, height = cv2.boundingRect(mask)
        return {"xyxy": [[x, y, x + width, y + height]], "mask": [mask > 0], "confidence": [0.95], "class_id": [0]}

    return lambda images: [detect(image) for image in images]
"""


def events_by_file(recordings: Any, tools: Path, seed: int) -> dict[str, list[Any]]:
    """Runs the generator again without encoding, which leaves its random numbers as they were."""
    events: dict[str, list[Any]] = {}

    def film(file: Path, _ground: Any, own: list[Any], length: int, _codec: str, random: np.random.Generator) -> None:
        events[file.name] = own
        for _ in range(7):
            random.integers(0, 4, (recordings.HEIGHT, recordings.WIDTH, 3), np.uint8)
        random.uniform(0, 2 * np.pi, 2)
        for _ in range(length):
            random.integers(7)

    recordings.film = film
    with tempfile.TemporaryDirectory() as folder:
        recordings.make(Path(folder), tools.parent / "data", 4, seed)
    return events


def thumbnails_of(file: Path) -> list[np.ndarray]:
    reader = cv2.VideoCapture(str(file))
    thumbnails = []
    while (frame := reader.read()[1]) is not None:
        small = cv2.resize(frame, (32, 18), interpolation=cv2.INTER_AREA)[..., ::-1]
        thumbnails.append((small.ravel().astype(np.int16) - 128).astype(np.int8))
    return thumbnails


def mask_of(recordings: Any, event: Any, step: int) -> np.ndarray:
    white = [(np.full_like(pixels, 255), mask) for pixels, mask in event.sprites]
    canvas = np.zeros((recordings.HEIGHT, recordings.WIDTH, 3), np.uint8)
    recordings.paste(canvas, recordings.Event(**{**vars(event), "sprites": white}), step)
    return np.packbits(canvas[..., 0] > 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("tools", "recordings", "out"):
        parser.add_argument(name, type=Path)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--blind", type=float, default=0.2, help="the share of the events that it misses")
    given = parser.parse_args()
    sys.path.insert(0, str(given.tools))
    recordings = importlib.import_module("long_recordings")

    by_file = events_by_file(recordings, given.tools.resolve(), given.seed)
    count = sum(map(len, by_file.values()))
    blind = iter(np.random.default_rng(given.seed).permutation(count) < round(given.blind * count))
    rows: list[list[object]] = [["path", "start", "end", "kind"]]
    thumbnails: list[np.ndarray] = []
    masks: dict[int, np.ndarray] = {}
    for name, events in by_file.items():
        for event in events:
            if next(blind):
                end = event.first + recordings.EVENT
                rows.append([name, event.first / recordings.RATE, end / recordings.RATE, event.kind])
            else:
                for step in range(recordings.EVENT):
                    masks[len(thumbnails) + event.first + step] = mask_of(recordings, event, step)
        thumbnails += thumbnails_of(given.recordings / "Videos" / name)

    given.out.mkdir(parents=True, exist_ok=True)
    (given.out / "model.py").write_text(MODEL)
    np.savez_compressed(given.out / "frames.npz", thumbnails=thumbnails, frames=list(masks), masks=list(masks.values()))
    with (given.out / "events.csv").open("w", newline="") as file:
        csv.writer(file).writerows(rows)


if __name__ == "__main__":
    main()
