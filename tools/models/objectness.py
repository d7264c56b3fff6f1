"""Trains the objectness head on pseudo-labels, without teaching it their faults.

Motion labels shadows and parallax, and misses whatever stands still. A head that has seen a shot repeats those
faults. So the labels of each subject are first checked by a head that has learned from other subjects alone.
"""

import math
from typing import NamedTuple

import cv2
import numpy as np
import torch
from torch import Tensor
from torch.nn import functional as F

from dinov2 import Dinov2
from patch_head import PatchHead, normalise

# The patches of a frame, as in ObjectnessNetwork.java.
PATCHES = 640
# Each of so many heads checks every third subject.
CHECKERS = 3
# The IoU with its checker below which an image is not learned from.
LEAST_AGREEMENT = 0.3
# A checker's prediction is averaged over the patches that look alike, with this temperature of their cosines.
LIKENESS = 0.1
# The share of the channels that a patch is shown without, so that no few of them decide.
DROPOUT = 0.6
# The share of the labels that are taken to be wrong whatever the head says.
WRONG = 0.01
BATCH = 512
CHECKER_STEPS = 300
# The shares of an image that a usual object covers, and below which a smaller one gets no more weight.
USUAL_SIZE, LEAST_SIZE = 0.1, 0.03


class Example(NamedTuple):
    """The patches of an image. The label is the share of a patch that objects cover."""

    subject: str
    is_background: bool
    tokens: Tensor
    label: Tensor
    weight: Tensor

    def chances(self) -> Tensor:
        """How often each patch is shown: small objects more often than their share."""
        boost = USUAL_SIZE / self.label.mean().clamp(min=LEAST_SIZE)
        return self.weight * (1 + boost * self.label) / len(self.label)


def grid(image: np.ndarray, patches: int = PATCHES) -> tuple[int, int]:
    """The rows and columns that divide an image into about so many square patches."""
    height, width = image.shape[:2]
    side = math.sqrt(height * width / patches)
    return max(1, round(height / side)), max(1, round(width / side))


def coverage(mask: np.ndarray, rows: int, columns: int) -> Tensor:
    """The share of each patch that a mask covers."""
    shares = cv2.resize(mask.astype(np.float32), (columns, rows), interpolation=cv2.INTER_AREA)
    return torch.from_numpy(shares).clamp(0, 1)


def example(subject: str, is_background: bool, tokens: Tensor, objects: np.ndarray) -> Example:
    label = coverage(objects, *tokens.shape[:2]).flatten()
    return Example(subject, is_background, tokens.flatten(0, 1), label, torch.ones_like(label))


def predict(head: PatchHead, tokens: Tensor) -> Tensor:
    return head(tokens)[..., 0].sigmoid()


def of_image(backbone: Dinov2, head: PatchHead, image: np.ndarray, patches: int = PATCHES) -> np.ndarray:
    """The objectness of each pixel."""
    predicted = predict(head, backbone.tokens(image, *grid(image, patches)))
    return cv2.resize(predicted.numpy(), image.shape[1::-1])


def checked(examples: list[Example]) -> list[Example]:
    """The examples, weighted by what heads that never saw their subject make of them."""
    subjects = sorted({one.subject for one in examples})
    folds = [subjects.index(one.subject) % CHECKERS for one in examples]
    checkers = [
        train([one for one, fold in zip(examples, folds, strict=True) if fold != left_out], CHECKER_STEPS)
        for left_out in range(CHECKERS)
    ]
    return [weighted(one, opinion(checkers[fold], one.tokens)) for one, fold in zip(examples, folds, strict=True)]


def opinion(checker: PatchHead, tokens: Tensor) -> Tensor:
    directions = F.normalize(normalise(tokens, tokens.shape[1]), dim=1)
    return (directions @ directions.T / LIKENESS).softmax(1) @ predict(checker, tokens)


def weighted(one: Example, expected: Tensor) -> Example:
    """An image counts if both agree on it. What looks like an object but has no label may only be standing still."""
    sure = (2 * expected).clamp(max=1).square()
    agreement = torch.minimum(one.label, sure).sum() / torch.maximum(one.label, sure).sum()
    counts = one.is_background or bool(agreement > LEAST_AGREEMENT)
    return one._replace(weight=counts * (1 - (1 - one.label) * (1.5 * expected).clamp(max=1)))


def train(examples: list[Example], steps: int, dropout: float = DROPOUT) -> PatchHead:
    torch.manual_seed(0)
    tokens = torch.cat([one.tokens for one in examples])
    labels = torch.cat([one.label for one in examples])
    head = PatchHead(tokens.shape[1], 1)
    head.standardise_for(tokens[::7])
    chances = torch.cat([one.chances() for one in examples])
    batches = torch.multinomial(chances, steps * BATCH, replacement=True).split(BATCH)
    # Drawing the dropout anew would take most of the time of a step.
    dropouts = F.dropout(torch.ones(8 * BATCH, tokens.shape[1]), dropout)

    def loss(step: int) -> Tensor:
        first = int(torch.randint(len(dropouts) - BATCH, ()))
        sure = head(tokens[batches[step]], dropouts[first : first + BATCH])[:, 0].sigmoid()
        return F.binary_cross_entropy(WRONG + (1 - 2 * WRONG) * sure, labels[batches[step]])

    head.fit(steps, loss)
    return head
