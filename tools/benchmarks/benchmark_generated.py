"""Draws small sets with ground truth: one for each way in which the default finds objects, one of lorries before a
dash camera, and one in which only the camera moves."""

import shutil
from functools import partial
from pathlib import Path
from typing import NamedTuple

import cv2
import numpy as np
from numpy.typing import NDArray
from PIL import Image

import benchmark_road

FRAMES = 24


class Scene(NamedTuple):
    width: int
    height: int
    # The camera's speed, in pixels a frame.
    pan: int
    # The objects stand in a grid of this size, and never touch.
    columns: int
    rows: int
    # Half the width and half the height of an object.
    radii: tuple[int, int]


SCENES = {
    "generated-pan": Scene(432, 240, pan=3, columns=1, rows=1, radii=(60, 44)),
    "generated-small": Scene(1280, 720, pan=3, columns=4, rows=3, radii=(7, 14)),
    "generated-fixed": Scene(432, 240, pan=0, columns=2, rows=2, radii=(14, 8)),
}
PARALLAX = "generated-parallax"
ROAD = "generated-road"
GENERATED = (*SCENES, ROAD, PARALLAX)


def texture(random: np.random.RandomState, width: int, height: int, colour: tuple[int, ...]) -> NDArray[np.uint8]:
    """Has detail at several scales, which optical flow needs."""
    image = np.full((height, width, 3), colour, np.float64)
    for cell in (3, 12, 48):
        noise = random.normal(0, 8, (height // cell + 2, width // cell + 2))
        image += cv2.resize(noise, (width, height), interpolation=cv2.INTER_CUBIC)[..., None]
    return np.clip(image, 0, 255).astype(np.uint8)


def draw(scene: Scene, video: Path, masks: Path) -> None:
    # Unlike numpy's newer generators, this one gives the same numbers in every version.
    random = np.random.RandomState(0)
    ground = texture(random, scene.width + scene.pan * FRAMES, scene.height, (110, 150, 125))
    across, down = scene.radii
    y, x = np.mgrid[-down : down + 1, -across : across + 1]
    shape = (x / across) ** 2 + (y / down) ** 2 < 1
    colours = ((40, 40, 190), (170, 60, 30), (45, 35, 40))
    objects = [texture(random, 2 * across + 1, 2 * down + 1, colours[k % 3]) for k in range(scene.columns * scene.rows)]
    writer = cv2.VideoWriter(str(video), cv2.VideoWriter.fourcc(*"FFV1"), 24, (scene.width, scene.height))
    for frame in range(FRAMES):
        image = ground[:, scene.pan * frame :][:, : scene.width].copy()
        labels = np.zeros(image.shape[:2], np.uint8)
        time = frame - FRAMES // 2
        for k, pixels in enumerate(objects):
            row, column = divmod(k, scene.columns)
            left = round((column + 0.5) * scene.width / scene.columns) + (3 + k % 3) * time - across
            top = round((row + 0.5) * scene.height / scene.rows) + (-1) ** k * time - down
            box = np.s_[top : top + shape.shape[0], left : left + shape.shape[1]]
            image[box][shape] = pixels[shape]
            labels[box][shape] = k + 1
        writer.write(image)
        Image.fromarray(labels).convert("P").save(masks / f"{frame:05d}.png")
    writer.release()


def draw_road(lorry: benchmark_road.Lorry, video: Path, masks: Path) -> None:
    size = benchmark_road.WIDTH, benchmark_road.HEIGHT
    writer = cv2.VideoWriter(str(video), cv2.VideoWriter.fourcc(*"FFV1"), 24, size)
    for frame, (image, labels) in enumerate(benchmark_road.drive(lorry, partial(texture, np.random.RandomState(0)))):
        writer.write(image)
        Image.fromarray(labels).convert("P").save(masks / f"{frame:05d}.png")
    writer.release()


def draw_parallax(video: Path) -> None:
    """A camera slides past a far wall, a floor that comes nearer at the bottom, and a hedge that stands on it."""
    width, height, horizon, foot = 432, 240, 100, 215
    random = np.random.RandomState(0)
    wall, floor, hedge = (
        texture(random, 2 * width, height, colour) for colour in ((170, 150, 140), (110, 150, 125), (60, 100, 70))
    )
    rows, columns = np.mgrid[:height, :width].astype(np.float32)
    # A point's speed is inverse to its depth, which on a floor is inverse to its distance from the horizon.
    speed = 0.5 + np.maximum(rows - horizon, 0) / 25
    writer = cv2.VideoWriter(str(video), cv2.VideoWriter.fourcc(*"FFV1"), 24, (width, height))
    for frame in range(FRAMES):
        behind = np.where(rows[:, :1, None] < horizon, wall, floor)
        image = cv2.remap(behind, columns + speed * frame, rows, cv2.INTER_LINEAR)
        place = columns + speed[foot, 0] * frame
        on_hedge = (place > 350 + 10 * np.sin(rows / 9)) & (rows < foot)
        image[on_hedge] = cv2.remap(hedge, place, rows, cv2.INTER_LINEAR)[on_hedge]
        writer.write(image)
    writer.release()


def write_generated(name: str, to: Path) -> Path:
    """Writes one of the GENERATED as a set of clips, unless that was done before."""
    if to.exists():
        return to
    unfinished = to.with_suffix(".part")
    if unfinished.exists():
        shutil.rmtree(unfinished)
    (unfinished / "Videos").mkdir(parents=True)
    for clip in benchmark_road.LORRIES if name == ROAD else [name]:
        video, masks = unfinished / "Videos" / f"{clip}.mkv", unfinished / "Annotations" / clip
        masks.mkdir(parents=True)
        if name == ROAD:
            draw_road(benchmark_road.LORRIES[clip], video, masks)
        elif name == PARALLAX:
            draw_parallax(video)
        else:
            draw(SCENES[name], video, masks)
    return unfinished.rename(to)
