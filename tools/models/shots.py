"""The footage that the shipped networks learn from, and FlowCut's pseudo-labels of it."""

import csv
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import cv2
import numpy as np
from PIL import Image

SOURCES = Path(__file__).with_name("sources.csv")
# The words with which sources.csv describes objects in a background.
STILL_OBJECTS = ("parked", "toy")


class Frame(NamedTuple):
    """An RGB image, and the number of the track at each of its pixels, 0 for none."""

    image: np.ndarray
    tracks: np.ndarray


class Shot(NamedTuple):
    video: Path
    # Whether it shows nothing that moves by itself. Such a shot is never labelled, and all of it is a negative example.
    is_background: bool
    # Whether it is a background without parked cars or toys, which look like the objects of other shots.
    is_empty: bool = False

    @property
    def name(self) -> str:
        return self.video.stem

    @property
    def subject(self) -> str:
        """Shots of one recording or one set-up begin with the same word."""
        return self.name.partition("-")[0]

    def images(self) -> Iterator[np.ndarray]:
        video = cv2.VideoCapture(str(self.video))
        while (image := video.read()[1]) is not None:
            yield cv2.cvtColor(image, cv2.COLOR_BGR2RGB)

    def frames(self, labels: Path) -> list[Frame]:
        """Its frames with their tracks in an output of flowcut label."""
        images = list(self.images())
        if self.is_background:
            return [Frame(image, np.zeros(image.shape[:2], np.uint8)) for image in images]
        masks = sorted((labels / "masks" / self.name).glob("*.png"))
        if len(masks) != len(images):
            raise SystemExit(f"{self.video}: has {len(images)} frames, but {labels} has {len(masks)} masks of it")
        return [Frame(image, read_tracks(mask)) for image, mask in zip(images, masks, strict=True)]


def read_tracks(mask: Path) -> np.ndarray:
    with Image.open(mask) as image:
        return np.array(image)


def described(video: Path, subject: str) -> Shot:
    is_background = subject.startswith("background")
    return Shot(video, is_background, is_background and not any(word in subject for word in STILL_OBJECTS))


def listed(videos: Path, sources: Path = SOURCES) -> list[Shot]:
    """The shots that sources.csv credits. Other files of the folder are not used, since their licence is unknown."""
    with sources.open(newline="", encoding="utf-8") as lines:
        rows = list(csv.DictReader(lines))
    shots = [described(videos / f"{row['name']}.mp4", row["subject"]) for row in rows]
    for shot in shots:
        if not shot.video.is_file():
            raise SystemExit(f"{shot.video}: no such file; {sources} says where it comes from")
    return shots


def spread(frames: list[Frame], count: int) -> list[Frame]:
    """So many frames, evenly spaced."""
    return [frames[(2 * i + 1) * len(frames) // (2 * count)] for i in range(count)]
