"""Chooses the pseudo-labels that are whole, single objects, and marks what is doubtful in their frames."""

import math
from typing import NamedTuple

import cv2
import numpy as np

import objectness
from dinov2 import Dinov2
from patch_head import PatchHead
from shots import Frame, Shot

# In the labels of a CheckedFrame: something may be there, but it has no usable mask.
DOUBTFUL = 255
# The pixels below which a mask is too coarse to be judged.
LEAST_AREA = 250
# A mask is judged in a crop with this margin, relative to the root of its area, and with so many patches.
MARGIN = 0.45
CROP_PATCHES = 200
# The IoU with the objectness around it from which a mask is a whole object without its neighbours.
WHOLE = 0.65
# The share of a mask's box perimeter along which it may touch the border of the frame.
MOST_AT_BORDER = 0.035
# The share of a mask that its largest connected region must have.
CONNECTED = 0.9
# The objectness from which a pixel without a whole mask is no certain background.
SUSPECT = 0.5
# The ratio of height to width from which an object is upright, as a person is who stands or walks.
UPRIGHT = 1.7


class CutOut(NamedTuple):
    """A box of a frame with its pixels, the mask of an object in it, and how well objectness agrees with that mask."""

    shot: Shot
    track: int
    box: tuple[slice, slice]
    image: np.ndarray
    mask: np.ndarray
    agreement: float

    @property
    def is_upright(self) -> bool:
        return self.mask.shape[0] > UPRIGHT * self.mask.shape[1]


class CheckedFrame(NamedTuple):
    """A frame whose labels are 0 for certain background, the number of a whole object, or DOUBTFUL."""

    shot: Shot
    image: np.ndarray
    labels: np.ndarray

    @property
    def instances(self) -> np.ndarray:
        """The number of the whole object at each pixel, 0 for none."""
        return np.where(self.labels == DOUBTFUL, 0, self.labels)


def whole_objects(shot: Shot, frame: Frame, backbone: Dinov2, head: PatchHead) -> list[CutOut]:
    objects = []
    for track in np.unique(frame.tracks[frame.tracks > 0]):
        mask = (frame.tracks == track).astype(np.uint8)
        if is_compact(mask) and (agreement := agreement_of(mask, frame.image, backbone, head)) > WHOLE:
            left, top, width, height = cv2.boundingRect(mask)
            box = np.s_[top : top + height, left : left + width]
            objects.append(CutOut(shot, int(track), box, frame.image[box].copy(), mask[box].copy(), agreement))
    return objects


def checked(
    shot: Shot, frame: Frame, objects: list[CutOut], predicted: np.ndarray, least_suspect: float = SUSPECT
) -> CheckedFrame:
    """objects are the whole ones of the frame, and predicted is its objectness at any size."""
    whole = np.zeros_like(frame.tracks)
    for number, one in enumerate(objects, 1):
        whole[one.box][one.mask > 0] = number
    # Objectness is coarse, so it reaches about one patch beyond an object.
    patch = math.ceil(math.sqrt(whole.size / objectness.PATCHES))
    explained = cv2.dilate(whole, np.ones((2 * patch + 1, 2 * patch + 1), np.uint8)) > 0
    suspect = cv2.resize(predicted, whole.shape[::-1]) > least_suspect
    doubtful = (whole == 0) & ((frame.tracks > 0) | (suspect & ~explained))
    return CheckedFrame(shot, frame.image, np.where(doubtful, DOUBTFUL, whole).astype(np.uint8))


def is_compact(mask: np.ndarray) -> bool:
    """Whether it is large enough, in one piece, and not cut off by the frame."""
    area = int(mask.sum())
    if area < LEAST_AREA:
        return False
    _, _, width, height = cv2.boundingRect(mask)
    at_border = int(mask[[0, -1]].sum()) + int(mask[:, [0, -1]].sum())
    largest = cv2.connectedComponentsWithStats(mask)[2][1:, cv2.CC_STAT_AREA].max()
    return bool(at_border <= MOST_AT_BORDER * 2 * (width + height) and largest >= CONNECTED * area)


def agreement_of(mask: np.ndarray, image: np.ndarray, backbone: Dinov2, head: PatchHead) -> float:
    """A part of an object has objectness beside it, and a mask with a shadow has none in that shadow."""
    left, top, width, height = cv2.boundingRect(mask)
    margin = int(MARGIN * math.sqrt(mask.sum()))
    crop = np.s_[max(0, top - margin) : top + height + margin, max(0, left - margin) : left + width + margin]
    found = objectness.of_image(backbone, head, image[crop], CROP_PATCHES) > 0.5
    inside = mask[crop] > 0
    return float((found & inside).sum() / (found | inside).sum())
