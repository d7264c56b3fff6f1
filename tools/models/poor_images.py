"""Augmentation for self-training: the training clips are sharp and colourful, and much of users' footage is not."""

from typing import NamedTuple

import cv2
import numpy as np
import torch
from PIL import Image

import figures
import train_objectness as transformer

GREY = np.array([0.299, 0.587, 0.114], np.float32)


class Camera(NamedTuple):
    """A poor camera, with few pixels and low contrast, that mostly records no colour."""

    grey: bool
    contrast: float
    width: int

    @staticmethod
    def random(choice: np.random.Generator) -> "Camera":
        return Camera(choice.random() < 0.8, choice.uniform(0.3, 1), int(choice.integers(220, 432)))

    def record(self, image: np.ndarray, enlarge: int = cv2.INTER_LINEAR) -> np.ndarray:
        """What it makes of a float RGB image, at the size of that image."""
        height, width = image.shape[:2]
        small = cv2.resize(image, (self.width, max(1, self.width * height // width)), interpolation=cv2.INTER_AREA)
        if self.grey:
            small = np.dstack([small @ GREY] * 3)
        mean = small.mean()
        return cv2.resize(mean + np.float32(self.contrast) * (small - mean), (width, height), interpolation=enlarge)


def smoke(height: int, width: int, choice: np.random.Generator) -> np.ndarray:
    """The opacity of a cloud of smoke or spray at each pixel."""
    grains = [width / 3, width / 8, width / 20, width / 50]
    cloud = sum(figures.noise((height, width), (grain, grain), choice) / 2**i for i, grain in enumerate(grains))
    opacity: np.ndarray = np.clip(choice.uniform(0.8, 2) * (cloud - choice.uniform(0, 0.8)), 0, 1)
    return opacity.astype(np.float32)


def subjects(
    backbone: transformer.Backbone, found: dict[str, list[transformer.Video]]
) -> dict[str, transformer.Frames]:
    """Features and labels of every second frame of each subject, as a poor camera records it, half of them in smoke."""
    choice = np.random.default_rng(0)
    seen: dict[str, transformer.Frames] = {}
    for name in sorted(found):
        for file, mask in [frame for video in found[name] for frame in video][::2]:
            image = np.array(transformer.opened(file), np.float32)
            height, width = image.shape[:2]
            opacity = smoke(height, width, choice) * (choice.random() < 0.5)
            shade = np.float32(choice.uniform(150, 250)) * (1 - 0.15 * smoke(height, width, choice))
            image += opacity[..., None] * (shade[..., None] - image)
            # The program enlarges small frames without interpolation.
            image = Camera.random(choice).record(image, cv2.INTER_NEAREST)
            features = backbone.features(Image.fromarray(image.clip(0, 255).astype(np.uint8)))
            visible = (transformer.tracks(mask) > 0) & (opacity < 0.7)
            label = cv2.resize(visible.astype(np.float32), features.shape[1::-1], interpolation=cv2.INTER_AREA)
            seen.setdefault(name, []).append((features, torch.from_numpy(label)))
    return seen
