"""What is put into generated clips. Each thing is a list of sprites, one a frame."""
from typing import NamedTuple

import cv2
import numpy as np

from footage import Footage, texture

FINE = 4  # bits of the places that OpenCV draws at which are a fraction of a pixel


class Sprite(NamedTuple):
    """Colours, how much of each pixel they cover, and the place in them by which the sprite is put somewhere."""

    colours: np.ndarray
    cover: np.ndarray
    middle: np.ndarray


def noise(shape: tuple[int, int], grain: tuple[float, float], choice: np.random.Generator) -> np.ndarray:
    """Smooth, with a deviation of about 1."""
    coarse = choice.standard_normal([int(length / size) + 2 for length, size in zip(shape, grain)], np.float32)
    return cv2.resize(coarse, shape[::-1], interpolation=cv2.INTER_CUBIC)


def painted(pattern: np.ndarray, shape: tuple[int, int], place: np.ndarray, angle: float = 0) -> np.ndarray:
    """A texture all over a plane, fixed to a place and turned round it."""
    turn = cv2.getRotationMatrix2D((0, 0), np.degrees(angle), 1)
    turn[:, 2] = place
    return cv2.warpAffine(pattern, turn, shape[::-1], borderMode=cv2.BORDER_REFLECT)


def cut_out(video: Footage, size: float, pace: np.ndarray, choice: np.random.Generator) -> list[Sprite]:
    """The first track of a video, with an area of size squared; it pauses where the pace is low. Empty if it is not seen throughout."""
    times = video.moments(len(pace), 1, choice)[np.cumsum(pace > 0.2).clip(max=len(pace) - 1)]
    masks = [(video.tracks[t] == 1).astype(np.uint8) for t in times]
    sums = np.array([[moments[name] for name in ("m00", "m10", "m01")] for moments in map(cv2.moments, masks)])
    if sums[:, 0].min() < max(200, 0.4 * sums[:, 0].max()):
        return []
    # A middle that went with each step of the legs would shake the body.
    steps = np.cumsum(pace > 0.2)
    middles = np.stack([np.polyval(np.polyfit(steps, sums[:, k] / sums[:, 0], min(3, len(set(steps)) - 1)), steps) for k in (1, 2)], 1)
    scale = min(2.5, size / np.sqrt(sums[:, 0].mean()))
    side = choice.choice((-1, 1))
    sprites = []
    for t, mask, middle in zip(times, masks, middles):
        left, top, width, height = cv2.boundingRect(mask)
        shape = int(scale * height) + 6, int(scale * width) + 6
        view = np.array([[scale, 0, 3 - scale * left], [0, scale, 3 - scale * top]])
        if side < 0:
            view[0] = np.array([0, 0, shape[1] - 1]) - view[0]
        picture = cv2.GaussianBlur(video.pictures[t], (0, 0), 0.35 / scale) if scale < 0.7 else video.pictures[t]
        # Labels reach a little beyond their objects.
        cover = cv2.warpAffine(cv2.blur(255 * mask, (3, 3)), view, shape[::-1]) / np.float32(255)
        sprites.append(Sprite(cv2.warpAffine(picture, view, shape[::-1]).astype(np.float32), ((cover - 0.4) / 0.6).clip(0, 1),
                              view @ [*middle, 1]))
    return sprites


def creature(textures: list[np.ndarray], size: float, way: np.ndarray, choice: np.random.Generator) -> list[Sprite]:
    """A body with a head, limbs, and legs or wheels. Labels lack such thin parts too often to teach them.

    way: how far it has come over the ground in each frame. A foot on the ground stands still.
    """
    long = choice.uniform(0.55, 1.6)
    body = 0.5 * size * np.array([long, 1 / long])
    outline = np.linspace(0, 2 * np.pi, 40, endpoint=False)
    bumps = 1 + sum(choice.uniform(0, 0.25 / k) * np.cos(k * outline + choice.uniform(0, 7)) for k in range(2, 8))
    trunk = body * bumps[:, None] * np.stack([np.cos(outline), np.sin(outline)], 1)
    leg, thick = size * choice.uniform(0.3, 1.0), size * choice.uniform(0.07, 0.25)
    wheels, hollow = choice.random() < 0.3, choice.random() < 0.5
    hips = body[0] * np.array([-0.7, 0.7] if wheels else [-0.3, 0.3] if long < 1 else [-0.7, -0.5, 0.5, 0.7])
    limbs = [(choice.uniform(-3.6, 0.5), size * choice.uniform(0.2, 0.8), size * choice.uniform(0.04, 0.22), choice.uniform(0, 0.9),
              choice.uniform(0.05, 0.5), size * choice.uniform(0.1, 0.22) * (k == 0)) for k in range(choice.integers(1, 5))]
    reach = int(1.3 * body.max() + 1.1 * size)
    shape, middle = (2 * reach, 2 * reach), np.array([reach, reach], float)
    parts = choice.integers(len(textures), size=12)
    sprites = []
    for t, gone in enumerate(way):
        sprite = Sprite(np.zeros((*shape, 3), np.float32), np.zeros(shape, np.float32), middle)

        def draw(part: int, points: list[np.ndarray], width: float, angle: float = 0) -> None:
            """A line through points, or with a width of 0 the area within them."""
            mask = np.zeros(shape, np.uint8)
            corners = [np.round((middle + points) * 2 ** FINE).astype(np.int32)]
            if width:
                cv2.polylines(mask, corners, False, 255, max(1, round(width)), cv2.LINE_AA, FINE)
            else:
                cv2.fillPoly(mask, corners, 255, cv2.LINE_AA, FINE)
            left, top, across, down = cv2.boundingRect(mask)
            if across:
                box = np.s_[top:top + down, left:left + across]
                cover = mask[box] / np.float32(255)
                colours = painted(textures[parts[part]], cover.shape, middle + points[-1] - (left, top), angle)
                sprite.colours[box] = np.where((cover >= sprite.cover[box] - 0.5)[..., None] & (cover > 0)[..., None], colours,
                                               sprite.colours[box])
                sprite.cover[box] = np.maximum(sprite.cover[box], cover)

        for k, x in enumerate(hips):
            if wheels:
                radius = 0.2 * size + 0.15 * leg
                rim = [x, 0.9 * body[1]] + radius * np.stack([np.cos(outline + gone / radius), np.sin(outline + gone / radius)], 1)
                draw(0, [*rim, rim[0]], 0.4 * thick if hollow else 0, -gone / radius)
            else:
                phase = (gone / (1.6 * leg) + k / 2) % 1
                hip = np.array([x, 0.4 * body[1]])
                lifted = 0.2 * leg * max(0, -np.sin(2 * np.pi * phase))
                foot = np.array([x + 1.6 * leg * (abs(phase - 0.5) - 0.25), body[1] + leg - lifted])
                knee = (hip + foot) / 2 + (lifted, 0)
                draw(1, [hip, knee], 1.4 * thick)
                draw(1 + k % 2 * (long > 1), [knee, foot], thick)
        draw(3, list(trunk), 0)
        draw(4, list(trunk * [0.8, 0.45] + [0, 0.35 * body[1]]), 0)
        for k, (direction, length, width, swing, speed, head) in enumerate(limbs):
            root = 0.7 * body * [np.cos(direction), np.sin(direction)]
            angles = direction + swing * np.sin(speed * t + k) * np.array([0.6, 1.3])
            joints = root + np.cumsum(0.6 * length * np.stack([np.cos(angles), np.sin(angles)], 1), 0)
            draw(5 + k, [root, *joints], width, -angles[1])
            if head:
                draw(10, [joints[1], joints[1]], 2 * head)
        sprites.append(sprite)
    return sprites


def scenery(video: Footage, choice: np.random.Generator) -> Sprite:
    """What is no object, and lies nearer to the camera than the ground does: posts, a trunk, a rock, or a bush."""
    kind = choice.integers(4)
    if kind < 2:
        shape = 520, 420
        mask = np.zeros(shape, np.uint8)
        apart, slant, width = choice.uniform(25, 120), choice.normal(0, 25), int(choice.uniform(*((2, 9), (8, 40))[kind]))
        for x in 210 + apart * (np.arange(choice.integers(1, 4) if kind == 0 else 1) - (kind == 0)):
            cv2.line(mask, (int(x - slant), 0), (int(x + slant), shape[0]), 255, width, cv2.LINE_AA)
        cover = mask / np.float32(255)
    else:
        shape = int(choice.uniform(70, 220)), int(choice.uniform(120, 420))
        y, x = np.meshgrid(*(np.linspace(-1, 1, length, dtype=np.float32) for length in shape), indexing="ij")
        leaves = noise(shape, (choice.uniform(4, 25), choice.uniform(3, 6)), choice) * 0.3 * (kind == 3)
        depth = 0.65 - np.hypot(x, y) + 0.1 * noise(shape, (35, 35), choice) + leaves
        cover = (12 * np.minimum(depth, 1 - np.maximum(abs(x), abs(y)))).clip(0, 1)
    light = choice.uniform(0.6, 1.25) + 0.1 * noise(shape, (12, 12), choice)
    return Sprite(painted(texture(video, False, choice), shape, np.zeros(2)) * light[..., None], cover, np.array(shape[::-1]) / 2)


def slope(video: Footage, choice: np.random.Generator) -> Sprite:
    """A wide piece of ground with a rough upper border."""
    shape = 360, 1100
    border = 40 + 25 * noise((1, shape[1]), (1, 90), choice) + 5 * noise((1, shape[1]), (1, 12), choice)
    cover = (np.arange(shape[0], dtype=np.float32)[:, None] - border.clip(1)).clip(0, 1)
    return Sprite(painted(texture(video, False, choice), shape, np.zeros(2)), cover, np.array(shape[::-1]) / 2)
