"""Teaches FlowCut what tells objects from each other that look alike, from its own labels.

Labels show most objects alone. So objects are cut out by their labels and put beside each other, in front and behind:
then it is known which parts of a picture belong together. A small network learns to say of each patch where the anchor
of its object is, as all patches of an object should, and how sharply (Neven et al., Instance Segmentation by Jointly
Optimizing Spatial Embeddings and Clustering Bandwidth, CVPR 2019).
"""
import random
from typing import NamedTuple

import numpy as np
import torch
from PIL import Image, ImageEnhance, ImageFilter
from torch.nn import functional as F

import train_objectness as transformer
from train_objectness import PATCH, WIDTH

SCENES = 800
HIDDEN = 128
PLACE = 4  # numbers of an anchor, of which the first two are its row and column; a fifth says how sharp it is
FAR = 8  # patches between two that are compared, at most
PAIRS = 600  # compared in a scene
CLEAR = 0.6  # share of a patch that an object has to cover
EPOCHS = 20
BATCH = 8
SAME = 3  # how surely two patches with the same anchor are one object, as a logit


class Scene(NamedTuple):
    """What a picture that was put together shows: features of its patches, and the object of each, 0 for none."""

    subjects: set[str]
    features: torch.Tensor
    objects: np.ndarray


class Stage:
    """A picture to which objects are added, and the number of the object at each pixel."""

    def __init__(self, picture: Image.Image, objects: np.ndarray):
        columns, rows = transformer.grid(picture)
        self.size = columns * PATCH, rows * PATCH
        self.picture = picture.resize(self.size, Image.Resampling.BILINEAR)
        self.objects = np.asarray(Image.fromarray(objects).resize(self.size, Image.Resampling.NEAREST)).astype(int)
        self.last = box(self.objects == largest(self.objects))

    def add(self, picture: Image.Image, inside: np.ndarray, choice: random.Random) -> None:
        """Puts an object beside the last one, about as large as that."""
        left, top, right, bottom = box(inside)
        height = int((self.last[3] - self.last[1]) * choice.uniform(0.6, 1.3))
        width = (right - left) * height // (bottom - top)
        if min(width, height) < 8 or width > self.size[0] or height > 1.5 * self.size[1]:
            return
        shape = width, height
        cut = picture.crop((left, top, right, bottom)).resize(shape, Image.Resampling.BILINEAR)
        mask = Image.fromarray(inside[top:bottom, left:right].astype(np.uint8) * 255)
        mask = mask.resize(shape, Image.Resampling.BILINEAR).filter(ImageFilter.GaussianBlur(0.7))
        if choice.random() < 0.5:
            cut, mask = (image.transpose(Image.Transpose.FLIP_LEFT_RIGHT) for image in (cut, mask))
        cut = ImageEnhance.Brightness(cut).enhance(choice.uniform(0.7, 1.3))
        apart = choice.choice((-1, 1)) * (self.last[2] - self.last[0] + width) / 2 * choice.uniform(0.5, 1.15)
        place = (int((self.last[0] + self.last[2] - width) / 2 + apart), int(self.last[3] - height * choice.uniform(0.9, 1.1)))
        cover = Image.new("L", self.size)
        cover.paste(mask, place)
        if choice.random() < 0.4:
            cover = Image.fromarray(np.where(self.objects == 0, np.asarray(cover), 0).astype(np.uint8))
        shown = np.asarray(cover) > 127
        if shown.sum() < PATCH ** 2:
            return
        layer = Image.new("RGB", self.size)
        layer.paste(cut, place)
        self.picture = Image.composite(layer, self.picture, cover)
        self.objects[shown] = self.objects.max() + 1
        self.last = box(shown)

    def patches(self) -> np.ndarray:
        """The object that covers most of each patch; 0 where none does clearly."""
        columns, rows = (length // PATCH for length in self.size)
        parts = self.objects.reshape(rows, PATCH, columns, PATCH).transpose(0, 2, 1, 3).reshape(rows, columns, -1)
        result = np.zeros((rows, columns), int)
        for number in range(1, self.objects.max() + 1):
            result[(parts == number).mean(2) > CLEAR] = number
        return result


def largest(objects: np.ndarray) -> int:
    """The number of the object that covers most."""
    return int(np.bincount(objects.ravel(), minlength=2)[1:].argmax()) + 1


def box(inside: np.ndarray) -> tuple[int, int, int, int]:
    """Left, top, right and bottom of what is inside."""
    rows, columns = np.nonzero(inside)
    return int(columns.min()), int(rows.min()), int(columns.max()) + 1, int(rows.max()) + 1


def scenes(backbone: transformer.Backbone, found: dict[str, list[transformer.Video]]) -> list[Scene]:
    """Pictures of labelled videos, most with further objects: of other videos, or the same one again."""
    choice = random.Random(0)
    names = [name for name in sorted(found) if any(found[name])]
    if not any(transformer.tracks(mask).any() for name in names for video in found[name] for _, mask in video):
        raise SystemExit("the labels show no object")
    made: list[Scene] = []
    while len(made) < SCENES:
        chosen = choice.choice(names)
        picture, objects = pick(found[chosen], choice)
        if not objects.any():
            continue
        stage = Stage(picture, objects)
        subjects = {chosen}
        for _ in range(choice.choice((0, 1, 1, 2, 2, 3))):
            other = chosen if choice.random() < 0.4 else choice.choice(names)
            picture, objects = pick(found[other], choice)
            if objects.any():
                stage.add(picture, objects == largest(objects), choice)
                subjects.add(other)
        made.append(Scene(subjects, backbone.features(stage.picture).half(), stage.patches()))
    return made


def pick(videos: list[transformer.Video], choice: random.Random) -> tuple[Image.Image, np.ndarray]:
    """A picture and its tracks."""
    picture, mask = choice.choice(choice.choice([video for video in videos if video]))
    return transformer.opened(picture), transformer.tracks(mask)


def train(shown: list[Scene]) -> list[torch.Tensor]:
    """A hidden layer, and the five numbers of each patch."""
    torch.manual_seed(0)
    choice = np.random.default_rng(0)
    seen = torch.cat([scene.features.float().flatten(0, 1) for scene in shown])
    mean, deviation = seen.mean(0), seen.std(0)
    network = torch.nn.Sequential(torch.nn.Linear(WIDTH, HIDDEN), torch.nn.ReLU(), torch.nn.Linear(HIDDEN, PLACE + 1))
    optimiser = torch.optim.AdamW(network.parameters(), weight_decay=0.05)
    steps = EPOCHS * -(-len(shown) // BATCH)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, 3e-3, total_steps=steps)
    for _ in range(steps):
        loss = torch.zeros(())
        for number in choice.integers(len(shown), size=BATCH):
            scene = shown[number]
            places = np.argwhere(scene.objects)
            one, other, same = pairs(scene.objects[tuple(places.T)], places, choice)
            if len(same) == 0:
                continue
            present = F.dropout(torch.ones(WIDTH), 0.4)
            guess = network((scene.features.float()[tuple(places.T)] - mean) / deviation * present)
            sure = together(guess, torch.from_numpy(places), one, other)
            # Pairs of one object and of two weigh the same.
            weight = torch.where(same, 1 / same.sum().clamp(min=1), 1 / (~same).sum().clamp(min=1))
            loss = loss + (F.binary_cross_entropy_with_logits(sure, same.float(), reduction="none") * weight).sum()
        optimiser.zero_grad()
        loss.backward()
        optimiser.step()
        schedule.step()
    return transformer.layers(network, mean, deviation)


def pairs(objects: np.ndarray, places: np.ndarray, choice: np.random.Generator) -> tuple[torch.Tensor, ...]:
    """Patches near each other, and whether both are of one object: half of each kind, if there are as many."""
    apart = np.linalg.norm(places[:, None] - places, axis=2)
    one, other = np.nonzero(np.triu(apart <= FAR, 1))
    same = objects[one] == objects[other]
    chosen = [choice.permutation(np.nonzero(kind)[0])[:PAIRS // 2] for kind in (same, ~same)]
    few = np.concatenate(chosen)
    return torch.from_numpy(one[few]), torch.from_numpy(other[few]), torch.from_numpy(same[few])


def together(guess: torch.Tensor, places: torch.Tensor, one: torch.Tensor, other: torch.Tensor) -> torch.Tensor:
    """How surely two patches are one object, as a logit; Anchors.java goes by the same distance."""
    anchors = guess[:, :PLACE] + F.pad(places.float(), (0, PLACE - 2))
    sharpness = guess[:, PLACE]
    apart = (anchors[one] - anchors[other]).square().sum(1).add(1e-4).sqrt()
    return SAME - apart * ((sharpness[one] + sharpness[other]) / 2).exp()
