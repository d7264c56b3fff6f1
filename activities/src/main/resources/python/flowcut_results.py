"""Checks the results of a detector, names the likely mistake in a faulty one, and encodes them for FlowCut."""

from __future__ import annotations

import math
import os
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from numpy.typing import NDArray

FIELDS = {"xyxy", "confidence", "class_id", "mask", "class_name", "data"}

# A faulty detection with a lower confidence is left out, since it is not worth a video.
WEAK = 0.2

# Only detections with this confidence are expected to lie in the image, and to have their masks inside their boxes.
CONFIDENT = 0.5

# A mask is misplaced if more than this share of it lies further outside its box than the margin, in pixels.
OUTSIDE_SHARE = 0.15
MARGIN = 2

# Good models misplace a mask now and then. A batch is faulty if most of its masks are misplaced, and at least so many.
MISPLACED_MASKS = 4

# The model waits while its masks are copied, and one core cannot read memory as fast as several.
COPIERS = ThreadPoolExecutor(min(4, os.cpu_count() or 1))


class ContractError(Exception):
    """The model does not give what FlowCut needs of it."""

    # The index in its batch of the image whose result is faulty.
    image: int | None = None


class Batch:
    """The results for some images of one size.

    A model may reuse its arrays, so `take` copies what is needed before its next call. The slower `encode` runs beside
    that call.
    """

    def __init__(self, size: tuple[int, ...], classes: list[str], floor: float) -> None:
        self.size = size
        self.classes = classes
        self.floor = floor
        # These hold no values of a result, so that FlowCut can show each of them once.
        self.warnings: set[str] = set()
        self.results: list[dict[str, Any]] = []
        self.compared_masks = 0
        self.misplaced_in: list[int] = []

    def take(self, results: Sequence[object]) -> None:
        for index, result in enumerate(results):
            try:
                self.results.append(self.take_result(result))
            except ContractError as error:
                error.image = index
                raise
        wait([found["bits"] for result in self.results for found in result["objects"] if found["bits"]])

    def encode(self) -> dict[str, Any]:
        for index, result in enumerate(self.results):
            for found in result["objects"]:
                bits = found.pop("bits")
                found["runs"] = self.encode_mask(index, bits.result(), found["box"], found["score"]) if bits else []
        self.check_placement()
        return {"results": self.results, "warnings": sorted(self.warnings)}

    def take_result(self, result: object) -> dict[str, Any]:
        """Keeps the objects whose confidence reaches the floor."""
        boxes = numbers(result, "xyxy", (-1, 4)).tolist()
        scores = numbers(result, "confidence", (len(boxes),)).tolist()
        ids = numbers(result, "class_id", (len(boxes),)).tolist()
        masks = field(result, "mask")
        if masks is not None and not (hasattr(masks, "__len__") and len(masks) == len(boxes)):
            raise ContractError(f"mask must have the shape {(len(boxes), *self.size)}, with one mask for each box")
        names = class_names(result, len(boxes))
        self.warnings.update(f"FlowCut ignores the field {name} of its results" for name in ignored_fields(result))
        objects = []
        for index, box in enumerate(boxes):
            score = scores[index]
            check_confidence(score)
            if score < self.floor:
                continue
            try:
                class_id = self.check_class(ids[index], names[index])
                mask = self.check_shape(box, None if masks is None else masks[index], score)
            except ContractError as error:
                if score >= WEAK:
                    raise
                self.warnings.add(f"weak detections with a faulty {str(error).split()[0]} are left out")
                continue
            bits = None if mask is None else COPIERS.submit(pack_rows, mask)
            objects.append({"box": box, "score": score, "classId": class_id, "bits": bits})
        return {"masks": masks is not None, "objects": objects}

    def check_class(self, class_id: float, name: str) -> int:
        if math.isnan(class_id):
            raise ContractError("class_id is None or NaN; leave out the detections that match no class")
        if not (class_id.is_integer() and 0 <= class_id < len(self.classes)):
            hint = "; does the model count from 1?" if class_id == len(self.classes) else ""
            last = len(self.classes) - 1
            raise ContractError(f"class_id must be a whole number from 0 to {last}, but is {class_id:g}{hint}")
        meant = self.classes[int(class_id)]
        # A name that is no class is no contradiction, since CLASSES may rename those of a library.
        if name != meant and name in self.classes:
            raise ContractError(
                f"class_id {class_id:g} is {meant!r} in the classes, but its class_name is {name!r};"
                " does the model count from 1, or in another order?"
            )
        return int(class_id)

    def check_shape(self, box: list[float], given_mask: object, score: float) -> NDArray[Any] | None:
        """The binary mask, or None for a box."""
        if not all(map(math.isfinite, box)):
            raise ContractError(f"xyxy has a value that is not finite: {box}; does half precision overflow?")
        left, top, right, bottom = box
        if right < left or bottom < top:
            raise ContractError(f"xyxy must be left, top, right and bottom, but is {box}; is it x, y, width, height?")
        if given_mask is None:
            if is_in_fractions(box):
                raise ContractError(f"xyxy must be in pixels, but is {box}; multiply it by the width and the height")
            if score >= CONFIDENT and (left >= self.size[1] or top >= self.size[0]):
                self.warnings.add("xyxy has boxes outside the image; are they in pixels of the network's input?")
            return None
        return self.binary(given_mask)

    def encode_mask(self, image: int, bits: NDArray[Any], box: list[float], score: float) -> list[int]:
        mask = CroppedMask(bits, self.size)
        # FlowCut takes the box from the mask, so the model's own box only serves as a check.
        if score >= CONFIDENT and not is_in_fractions(box):
            self.compared_masks += 1
            if mask.is_outside(box):
                self.misplaced_in.append(image)
        return mask.run_lengths()

    def binary(self, given: object) -> NDArray[Any]:
        import numpy as np

        mask = np.asarray(without_torch(given))
        if mask.shape != self.size or mask.dtype.kind not in "biuf":
            raise ContractError(f"mask must have the shape {self.size} of its image, but is {mask.shape} {mask.dtype}")
        if mask.dtype == bool:
            return mask
        lowest = float(mask.min())
        if math.isnan(lowest):
            raise ContractError("mask has a value that is NaN; does half precision overflow?")
        # Resizing can take a probability slightly below 0.
        if lowest < -1:
            self.warnings.add("mask has negative values, so it is read as logits, which are above 0 inside the object")
            return mask > 0
        return mask > 0.5

    def check_placement(self) -> None:
        if 2 * len(self.misplaced_in) <= self.compared_masks:
            return
        message = (
            "masks lie partly outside their boxes; do the masks still have the padding of the network's input,"
            " or is xyxy not left, top, right and bottom in pixels of the image?"
        )
        if len(self.misplaced_in) >= MISPLACED_MASKS:
            error = ContractError(message)
            error.image = self.misplaced_in[0]
            raise error
        self.warnings.add(message)


class CroppedMask:
    """The part of a mask that holds its pixels."""

    def __init__(self, bits: NDArray[Any], size: tuple[int, ...]) -> None:
        import numpy as np

        self.size = size
        rows = np.flatnonzero(bits.max(axis=1))
        self.top = int(rows[0]) if rows.size else 0
        band = bits[self.top : rows[-1] + 1 if rows.size else 1]
        columns = np.flatnonzero(band.max(axis=0))
        first, last = (int(columns[0]), int(columns[-1])) if columns.size else (0, 0)
        self.left = 8 * first
        self.pixels = np.unpackbits(band[:, first : last + 1], axis=1).view(bool)

    def is_outside(self, box: list[float]) -> bool:
        import numpy as np

        corner = (self.left, self.top)
        left, top = (max(0, math.floor(box[axis]) - MARGIN - corner[axis]) for axis in (0, 1))
        right, bottom = (max(0, math.ceil(box[2 + axis]) + MARGIN - corner[axis]) for axis in (0, 1))
        inside = np.count_nonzero(self.pixels[top:bottom, left:right])
        return bool(inside < (1 - OUTSIDE_SHARE) * np.count_nonzero(self.pixels))

    def run_lengths(self) -> list[int]:
        """COCO's form, which counts down the columns. Transposing the mask would take longer than all the rest."""
        import numpy as np

        height, width = self.size
        crop = self.pixels
        edges = np.empty((crop.shape[0] + 1, crop.shape[1]), dtype=bool)
        edges[0], edges[-1] = crop[0], crop[-1]
        np.not_equal(crop[1:], crop[:-1], out=edges[1:-1])
        y, x = np.divmod(np.flatnonzero(edges), crop.shape[1])
        changes = np.sort((x + self.left) * height + y + self.top)
        return np.diff(changes, prepend=0, append=height * width).tolist()


def pack_rows(mask: NDArray[Any]) -> NDArray[Any]:
    """A bit for each pixel. NumPy lets other threads run while it packs one long row, but not many short ones."""
    import numpy as np

    height, width = mask.shape
    return np.packbits(mask, axis=1) if width % 8 else np.packbits(mask).reshape(height, -1)


def check_confidence(score: float) -> None:
    if math.isnan(score):
        raise ContractError("confidence is None or NaN; does half precision overflow?")
    if not 0 <= score <= 1:
        raise ContractError(f"confidence must be from 0 to 1, but is {score:g}; is it in percent, or a logit?")


def is_in_fractions(box: list[float]) -> bool:
    left, top, right, bottom = box
    return left < right < 1.5 and top < bottom < 1.5 and min(left, top) > -0.5


def class_names(result: object, count: int) -> list[str]:
    """The names that a result gives beside its class ids, as supervision's do in their data. Otherwise empty ones."""
    for holder in (result, field(result, "data")):
        names = field(holder, "class_name")
        if hasattr(names, "__len__") and len(names) == count:
            return [str(name) for name in names]
    return [""] * count


def ignored_fields(result: object) -> list[str]:
    """Those that have a value. Supervision's results have a tracker_id of None and empty metadata by default."""
    members = dict(result if isinstance(result, Mapping) else getattr(result, "__dict__", {}))
    if isinstance(members.get("data"), Mapping):
        members.update(members["data"])
    return [
        str(name)
        for name, value in members.items()
        if name not in FIELDS and not str(name).startswith("_")
        if value is not None and (not isinstance(value, Mapping) or value)
    ]


def field(result: object, name: str) -> Any:
    return without_torch(result.get(name) if isinstance(result, Mapping) else getattr(result, name, None))


def without_torch(value: Any) -> Any:
    """A tensor of PyTorch may lie on a GPU, and NumPy lacks its bfloat16."""
    if not hasattr(value, "detach"):
        return value
    tensor = value.detach().cpu()
    return (tensor.float() if tensor.is_floating_point() else tensor).numpy()


def numbers(result: object, name: str, shape: tuple[int, ...]) -> NDArray[Any]:
    """A field as numbers, with NaN for None. A shape that begins with -1 allows any count."""
    import numpy as np

    value = field(result, name)
    if value is None:
        raise ContractError(f"a result of the type {type(result).__name__} has no {name}")
    try:
        array = np.asarray(value, dtype=np.float64)
    except (TypeError, ValueError) as error:
        raise ContractError(f"{name} is no array of numbers: {error}") from error
    if array.size == 0 and shape[0] <= 0:
        return array.reshape(0, *shape[1:])
    if array.ndim == 0 or array.shape[1:] != shape[1:] or shape[0] not in (-1, len(array)):
        raise ContractError(f"{name} has the shape {array.shape}, but must have {str(shape).replace('-1', 'N')}")
    return array
