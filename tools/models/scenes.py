"""Generated clips whose truth is known, made of FlowCut's own labels.

Objects that FlowCut cut out, and creatures of their textures, move over other real video. The clips have what misleads motion: shadows,
reflections, dust, things in front, things near the camera, parked things, and objects that pause or have the ground's colour.
"""
from pathlib import Path

import cv2
import numpy as np
from PIL import Image

import figures
import footage
import poor_images
from figures import Sprite
from footage import HEIGHT, WIDTH, Footage

SIZE = np.array([WIDTH, HEIGHT])


class Scene:
    """A clip in the making. Things are added from the back to the front."""

    def __init__(self, videos: list[Footage], grounds: list[Footage], seed: int):
        self.videos = videos
        self.choice = np.random.default_rng(seed)
        # Some clips have no other object than their own, and some show objects from close by that hardly move.
        whole = self.happens(0.2)
        close = not whole and self.happens(0.2)
        self.frames = int(self.choice.integers(12, 34 if whole else 24))
        self.place = grounds[self.choice.integers(len(grounds))]
        ground = footage.ground(self.place, self.frames, whole, self.choice)
        self.pictures = [picture.astype(np.float32) for picture in ground.pictures]
        self.truth = ground.truth
        self.cameras = ground.cameras
        self.shifts = (ground.cameras @ [*SIZE / 2, 1])[:, :2] - SIZE / 2
        self.softness = self.choice.uniform(0.35, 0.9)
        self.speed = self.between(0.05, 1) if close else self.between(0.4, 9)
        if not close and self.happens(0.15):
            self.add_slope()
        for _ in range(self.choice.choice((0, 0, 0, 1, 2))):
            self.add_scenery()
        for _ in range(0 if close else self.choice.choice((0, 1, 2, 3))):
            self.add_parked()
        for _ in range(0 if whole else self.choice.choice((1, 2) if close else (1, 1, 2, 2, 3))):
            self.add_object(self.between(90, 190) if close or self.happens(0.15) else self.between(20, 120))
        for _ in range(self.choice.choice((0, 0, 0, 0, 1, 2))):
            self.add_scenery()

    def any_video(self) -> Footage:
        return self.videos[self.choice.integers(len(self.videos))]

    def happens(self, chance: float) -> bool:
        return self.choice.random() < chance

    def between(self, low: float, high: float) -> float:
        """As often twice as large as half as large."""
        return float(np.exp(self.choice.uniform(np.log(low), np.log(high))))

    def add_scenery(self) -> None:
        sprite = figures.scenery(self.place if self.happens(0.7) else self.any_video(), self.choice)
        nearness = self.choice.uniform(1.1, 2.2)
        start = SIZE * (self.choice.random(), self.choice.uniform(0.5, 1.1))
        for t, shift in enumerate(self.shifts):
            self.put(t, self.placed(sprite, start + nearness * shift), 0)

    def add_slope(self) -> None:
        """Ground close to a camera that walks: it moves by itself, whatever the far ground does."""
        sprite = figures.slope(self.any_video(), self.choice)
        start = SIZE * (0.5, self.choice.uniform(1, 1.35))
        step = self.choice.choice((-1, 1)) * self.between(0.4, 4) * np.array([1, self.choice.normal(0, 0.15)])
        for t, shift in enumerate(self.shifts):
            self.put(t, self.placed(sprite, start + shift + (t - self.frames // 2) * step), 0)

    def add_parked(self) -> None:
        """What looks like an object and never moves is ground."""
        place = SIZE * self.choice.uniform((0, 0.25), (1, 0.9))
        sprites = figures.cut_out(self.any_video(), self.between(25, 100), np.zeros(1), self.choice)
        for sprite in sprites and self.recoloured(sprites, place):
            layer = self.placed(sprite, place)
            for t, camera in enumerate(self.cameras):
                self.put(t, cv2.warpAffine(layer, camera[:2], (WIDTH, HEIGHT)), 0)

    def add_object(self, size: float) -> None:
        time = np.arange(self.frames)
        pace = np.ones(self.frames)
        if self.happens(0.25):
            pace = (0.4 + np.sin(time * self.choice.uniform(0.1, 0.25) + self.choice.uniform(-0.5, 3))).clip(0, 1)
        direction = self.choice.normal(0, 0.35) + np.pi * self.choice.integers(2)
        own = np.cumsum(pace)[:, None] * self.speed * self.between(0.5, 2) * np.array([np.cos(direction), np.sin(direction)])
        # Where the ground runs through the picture, the camera follows the object.
        path = own + self.shifts * (np.ptp(self.shifts, axis=0).max() < 100)
        path += SIZE * self.choice.uniform((0.15, 0.3), (0.85, 0.75)) - path[self.frames // 2]
        sprites = figures.cut_out(self.any_video(), size, pace, self.choice) if self.happens(0.65) else []
        if not sprites:
            textures = [footage.texture(self.any_video(), self.happens(0.8), self.choice) for _ in range(self.choice.integers(1, 5))]
            sprites = figures.creature(textures, 0.75 * size, (path - self.shifts)[:, 0], self.choice)
        sprites = self.recoloured(sprites, path[self.frames // 2])
        turn = self.choice.normal(0, 8) + self.choice.normal(0, 2) * np.cumsum(pace) * self.happens(0.2)
        growth = np.exp(self.choice.normal(0, 0.015) * min(1, self.speed) * (np.cumsum(pace) - pace.sum() / 2))
        blur = self.choice.uniform(0, 0.6) * np.gradient(path, axis=0)
        layers = [self.placed(*each) for each in zip(sprites, path, turn, growth, blur)]
        if self.happens(0.2):
            self.add_reflection(layers)
        elif self.happens(0.65):
            self.add_shadow(layers)
        if self.happens(0.2):
            self.add_dust(path + (0, 0.4 * size), size)
        for t, layer in enumerate(layers):
            self.put(t, layer, 1)

    def recoloured(self, sprites: list[Sprite], place: np.ndarray) -> list[Sprite]:
        """In other colours and another light; some come close to the ground's."""
        order = self.choice.permutation(3) if self.happens(0.3) else np.arange(3)
        gain = self.choice.uniform(0.65, 1.25) * self.choice.uniform(0.9, 1.1, 3)
        own = gain * np.average(sprites[0].colours, (0, 1), np.broadcast_to(sprites[0].cover[..., None] + 1e-6, sprites[0].colours.shape))[order]
        behind = cv2.getRectSubPix(self.pictures[self.frames // 2].astype(np.uint8), (60, 60), tuple(place)).mean((0, 1))
        shift = (behind - own) * self.choice.uniform(0.3, 0.9) * self.happens(0.3)
        return [sprite._replace(colours=(sprite.colours[..., order] * gain + shift).astype(np.float32)) for sprite in sprites]

    def placed(self, sprite: Sprite, place: np.ndarray, turn: float = 0, scale: float = 1, blur: np.ndarray = np.zeros(2)) -> np.ndarray:
        """A layer of the picture's size: colours times cover, and cover."""
        move = cv2.getRotationMatrix2D(tuple(map(float, sprite.middle)), turn, scale)
        move[:, 2] += place - sprite.middle
        own = np.dstack([sprite.colours * sprite.cover[..., None], sprite.cover]).astype(np.float32)
        layer = cv2.warpAffine(own, move, (WIDTH, HEIGHT))
        across, down = np.hypot(self.softness, 0.3 * blur)
        return cv2.GaussianBlur(layer, (0, 0), sigmaX=across, sigmaY=down)

    def put(self, t: int, layer: np.ndarray, label: int | None = None) -> None:
        self.pictures[t] = self.pictures[t] * (1 - layer[..., 3:]) + layer[..., :3]
        if label is not None:
            self.truth[t][layer[..., 3] > 0.5] = label

    @staticmethod
    def soles(layers: list[np.ndarray]) -> np.ndarray:
        """The lowest row of an object in each frame, without its jitter."""
        rows = [np.flatnonzero((layer[..., 3] > 0.5).sum(1) > 2) for layer in layers]
        lowest = np.array([found[-1] if len(found) else HEIGHT for found in rows], np.float32)
        return cv2.medianBlur(lowest[:, None], 3)[:, 0]

    def add_shadow(self, layers: list[np.ndarray]) -> None:
        flat = self.choice.choice((-1, 1)) * self.between(0.06, 0.45)
        slant = self.choice.normal(0, 0.6)
        dark = self.choice.uniform(0.3, 0.88) * np.array([1, self.choice.uniform(0.94, 1), self.choice.uniform(0.82, 1)], np.float32)
        soft, raised = self.between(0.6, 4), self.choice.uniform(0, 4)
        for t, (layer, sole) in enumerate(zip(layers, self.soles(layers))):
            cast = np.array([[1, slant, -slant * sole], [0, flat, sole * (1 - flat) - raised]])
            shadow = cv2.GaussianBlur(cv2.warpAffine(np.ascontiguousarray(layer[..., 3]), cast, (WIDTH, HEIGHT)), (0, 0), soft)
            self.pictures[t] *= 1 - dark * shadow[..., None]

    def add_reflection(self, layers: list[np.ndarray]) -> None:
        """The object lies in the water, which hides its lowest part."""
        strength, light = self.choice.uniform(0.3, 0.85), self.choice.uniform(0.4, 0.9)
        rough, depth = self.between(0.7, 5), self.choice.uniform(0, 0.3)
        rows = np.median([(layer[..., 3].max(1) > 0.5).sum() for layer in layers])
        y, x = np.mgrid[:HEIGHT, :WIDTH].astype(np.float32)
        waves = [figures.noise((HEIGHT, WIDTH), (3, 18), self.choice) for _ in range(2)]
        for t, (layer, line) in enumerate(zip(layers, self.soles(layers) - np.float32(depth * rows))):
            layer *= (line - y).clip(0, 1)[..., None]
            wave = np.float32(rough * np.cos(t / 2)) * waves[0] + np.float32(rough * np.sin(t / 2)) * waves[1]
            mirrored = cv2.remap(layer, x + wave, 2 * line - y + wave - 2, cv2.INTER_LINEAR) * (y > line - 2)[..., None]
            self.put(t, cv2.GaussianBlur(mirrored, (0, 0), 1) * np.float32(strength) * np.array([light] * 3 + [1], np.float32))

    def add_dust(self, path: np.ndarray, size: float) -> None:
        """Smoke or spray, which stays behind where the object was."""
        colour = np.array([*(self.choice.uniform(150, 255) * self.choice.uniform(0.92, 1, 3)), 1], np.float32)
        grain, thick = self.between(3, 20), self.choice.uniform(0.5, 1.3)
        eddies = [figures.noise((HEIGHT, WIDTH), (grain, 1.5 * grain), self.choice) for _ in range(2)]
        drift = self.choice.normal(0, 2.5, 2) * (1, 0.3)
        cloud = np.zeros((HEIGHT, WIDTH), np.float32)
        for t in range(-8, self.frames):
            now = max(0, t)
            step = drift + self.shifts[now] - self.shifts[max(0, now - 1)]
            cloud = 0.93 * cv2.GaussianBlur(cv2.warpAffine(cloud, np.column_stack([np.eye(2), step]), (WIDTH, HEIGHT)), (0, 0), 2.5)
            cv2.ellipse(cloud, (tuple(path[now]), (size, 0.45 * size), 0), 1, -1)
            if t >= 0:
                eddy = np.float32(np.cos(t / 3)) * eddies[0] + np.float32(np.sin(t / 3)) * eddies[1]
                self.put(t, (thick * cv2.GaussianBlur(cloud, (0, 0), 4) * (0.7 + 0.35 * eddy)).clip(0, 0.95)[..., None] * colour)

    def write(self, pictures: Path, truth: Path) -> None:
        """As a camera would: in its own light, with noise, and compressed."""
        gain = (self.choice.uniform(0.35, 0.7) if self.happens(0.15) else self.choice.uniform(0.8, 1.15)) * self.choice.uniform(0.9, 1.1, 3)
        grain, quality = self.choice.uniform(0, 2), int(self.choice.integers(75, 98))
        camera = poor_images.Camera.random(self.choice) if self.happens(0.3) else None
        for folder in pictures, truth:
            folder.mkdir(parents=True)
        for t, picture in enumerate(self.pictures):
            picture = picture * gain.astype(np.float32)
            seen = (camera.record(picture) if camera else picture) + grain * self.choice.standard_normal((HEIGHT, WIDTH, 1), np.float32)
            Image.fromarray(seen.clip(0, 255).astype(np.uint8)).save(pictures / f"{t:05d}.jpg", quality=quality)
            Image.fromarray(self.truth[t]).save(truth / f"{t:05d}.png")
