"""Draws what a dash camera sees of one lorry on a straight road. The lorry stays on its epipolar lines, as the scene
does, and is too plain for its objectness alone to keep its track."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

import cv2
import numpy as np
from numpy.typing import NDArray

WIDTH, HEIGHT, FRAMES = 480, 270, 32
# Images are drawn this many times as large, so that distant textures do not flicker.
OVERSAMPLING = 2
FOCAL_LENGTH = 340
# All other lengths are in metres, and speeds in metres a frame.
CAMERA_HEIGHT, CAMERA_SPEED = 1.6, 0.2
HALF_STREET, END_OF_STREET, WALL_HEIGHT = 9, 150, 5
SKY = (230, 205, 175)
LORRY_WIDTH, LORRY_HEIGHT, LORRY_LENGTH = 2.5, 3, 7

Pixels = NDArray[np.uint8]
# Makes an image of a width and a height, around a colour.
Texture = Callable[[int, int, tuple[int, ...]], Pixels]


class Lorry(NamedTuple):
    # How far its left side is to the right of the camera, and how far its nearer end is ahead in the first frame.
    left: float
    distance: float
    speed: float


LORRIES = {
    "oncoming": Lorry(left=-3.4, distance=26, speed=-0.35),
    "leaving": Lorry(left=0.8, distance=8, speed=0.4),
}


def drive(lorry: Lorry, texture: Texture) -> Iterator[tuple[Pixels, Pixels]]:
    """The image of each frame, and the mask of the lorry."""
    road, wall = texture(360, 1600, (105, 105, 105)), texture(1600, 600, (120, 145, 160))
    end, side = (
        texture(round(40 * metres), 40 * LORRY_HEIGHT, (175, 185, 190)) for metres in (LORRY_WIDTH, LORRY_LENGTH)
    )
    if lorry.speed < 0:
        # A windscreen and two wheels, without which the default would find only patches of an approaching lorry.
        end[14:54, 8:-8] //= 3
        end[-16:, :18] = end[-16:, -18:] = 25
    rows, columns = np.mgrid[: OVERSAMPLING * HEIGHT, : OVERSAMPLING * WIDTH]
    # How far the ray of each pixel goes to the right and down in a metre. Neither is ever 0.
    right = ((columns + 0.5) / OVERSAMPLING - WIDTH / 2) / FOCAL_LENGTH
    down = ((rows + 0.5) / OVERSAMPLING - HEIGHT / 2) / FOCAL_LENGTH
    for frame in range(FRAMES):
        driven = CAMERA_SPEED * frame
        to_road = np.where(down > 0, CAMERA_HEIGHT / down, np.inf)
        to_wall = np.minimum(HALF_STREET / abs(right), END_OF_STREET - driven)
        depth = np.minimum(to_road, to_wall)
        image = np.where(
            (to_road < to_wall)[..., None],
            sample(road, 20 * (right * depth + HALF_STREET), 20 * (depth + driven)),
            sample(wall, 20 * (depth + driven - abs(right * depth)), 20 * (CAMERA_HEIGHT - down * depth)),
        )
        image[CAMERA_HEIGHT - down * depth > WALL_HEIGHT] = SKY
        ahead = lorry.distance + lorry.speed * frame - driven
        to_side = (lorry.left if lorry.left > 0 else lorry.left + LORRY_WIDTH) / right
        mask = np.zeros(depth.shape, bool)
        for face, distance, along in ((side, to_side, to_side - ahead), (end, ahead, right * ahead - lorry.left)):
            x, y = 40 * along, 40 * (down * distance + LORRY_HEIGHT - CAMERA_HEIGHT)
            on_face = (x >= 0) & (x < face.shape[1]) & (y >= 0) & (y < face.shape[0])
            image[on_face] = sample(face, x, y)[on_face]
            mask |= on_face
        yield reduced(image), (reduced(mask * np.uint8(255)) > 127).astype(np.uint8)


def sample(surface: Pixels, x: NDArray[np.float64], y: NDArray[np.float64]) -> Pixels:
    places = x.astype(np.float32), y.astype(np.float32)
    return np.asarray(cv2.remap(surface, *places, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT), np.uint8)


def reduced(image: Pixels) -> Pixels:
    return np.asarray(cv2.resize(image, (WIDTH, HEIGHT), interpolation=cv2.INTER_AREA), np.uint8)
