"""Checks the results of a detector, names the likely mistake in a faulty one, and encodes them for FlowCut."""

from __future__ import annotations

import base64
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from flowcut_masks import MaskReducer, is_tensor, library

if TYPE_CHECKING:
    from numpy.typing import NDArray

FIELDS = {"xyxy", "confidence", "class_id", "mask", "class_name", "data"}

# A faulty detection with a lower confidence is left out, since it is not worth a video.
WEAK = 0.2

# Only detections with this confidence are expected to lie in the image.
CONFIDENT = 0.5

# Masks are made binary in stacks of at most this many pixels, which bounds the memory: 32 masks of 1080p.
STACK_PIXELS = 1 << 26


class ContractError(Exception):
    """The model does not give what FlowCut needs of it."""

    # The index in its batch of the image whose result is faulty.
    image: int | None = None


class Batch:
    """The results for some images of one size. A model may reuse its arrays, so they are read before its next call."""

    def __init__(self, size: tuple[int, ...], classes: list[str], floor: float, tracks: bool = False) -> None:
        self.size = size
        self.classes = classes
        self.floor = floor
        self.tracks = tracks
        # These hold no values of a result, so that FlowCut can show each of them once.
        self.warnings: set[str] = set()
        self.taken = 0
        self.reducer = MaskReducer()
        # The object of each mask that the reducer has got.
        self.masked: list[dict[str, Any]] = []

    def encode(self, results: Sequence[object]) -> list[dict[str, Any]]:
        """Takes the next results."""
        encoded = []
        for result in results:
            try:
                encoded.append(self.take_result(result))
            except ContractError as error:
                error.image = self.taken
                raise
            self.taken += 1
        for index, edges in enumerate(self.reducer.finish()):
            self.masked[index]["edges"] = base64.b64encode(edges.tobytes()).decode()
        self.reducer, self.masked = MaskReducer(), []
        return encoded

    def take_result(self, result: object) -> dict[str, Any]:
        """Keeps the objects whose confidence reaches the floor."""
        boxes = numbers(result, "xyxy", (-1, 4)).tolist()
        scores = numbers(result, "confidence", (len(boxes),)).tolist()
        ids = numbers(result, "class_id", (len(boxes),)).tolist()
        masks = field(result, "mask")
        if masks is not None and not (hasattr(masks, "__len__") and len(masks) == len(boxes)):
            raise ContractError(f"mask must have the shape {(len(boxes), *self.size)}, with one mask for each box")
        names = class_names(result, len(boxes))
        identities = tracker_ids(result, len(boxes)) if self.tracks else None
        if identities and masks is None:
            raise ContractError("a model that tracks must give masks; for boxes, define load instead of load_tracker")
        for name in set(ignored_fields(result)) - ({"tracker_id"} if self.tracks else set()):
            hint = "; define load_tracker to use it" if name == "tracker_id" else ""
            self.warnings.add(f"FlowCut ignores the field {name} of its results{hint}")
        objects: dict[int, dict[str, Any]] = {}
        for index, box in enumerate(boxes):
            score = scores[index]
            check_confidence(score)
            # A model that tracks decides itself which weak masks belong to an object.
            if identities[index] < 0 if identities else score < self.floor:
                continue
            try:
                class_id = self.check_class(ids[index], names[index])
                self.check_box(box, score, has_mask=masks is not None)
                objects[index] = {"box": box, "score": score, "classId": class_id}
                if identities:
                    objects[index]["trackerId"] = identities[index]
            except ContractError as error:
                self.tolerate(error, score)
        if masks is not None:
            for indexes, stack in self.stacks(masks, list(objects)):
                self.take_masks(stack, indexes, objects)
        return {"masks": masks is not None, "objects": list(objects.values())}

    def tolerate(self, error: ContractError, score: float) -> None:
        if score >= WEAK:
            raise error
        self.warnings.add(f"weak detections with a faulty {str(error).split()[0]} are left out")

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

    def check_box(self, box: list[float], score: float, has_mask: bool) -> None:
        if not all(map(math.isfinite, box)):
            raise ContractError(f"xyxy has a value that is not finite: {box}; does half precision overflow?")
        left, top, right, bottom = box
        if right < left or bottom < top:
            raise ContractError(f"xyxy must be left, top, right and bottom, but is {box}; is it x, y, width, height?")
        # FlowCut takes the box from the mask, if there is one.
        if has_mask:
            return
        if is_in_fractions(box):
            raise ContractError(f"xyxy must be in pixels, but is {box}; multiply it by the width and the height")
        if score >= CONFIDENT and (left >= self.size[1] or top >= self.size[0]):
            self.warnings.add("xyxy has boxes outside the image; are they in pixels of the network's input?")

    def stacks(self, masks: Any, wanted: list[int]) -> Iterator[tuple[range, Any]]:
        """The wanted masks with their indexes. Neighbours in an array form one stack, which is not copied."""
        if len(getattr(masks, "shape", ())) < 3:
            yield from ((range(index, index + 1), as_array(masks[index])[None]) for index in wanted)
            return
        most = max(1, STACK_PIXELS // math.prod(self.size))
        runs: list[range] = []
        for index in wanted:
            extends = runs and runs[-1].stop == index and len(runs[-1]) < most
            runs.append(range(runs.pop().start if extends else index, index + 1))
        yield from ((run, as_array(masks[run.start : run.stop])) for run in runs)

    def take_masks(self, stack: Any, indexes: range, objects: dict[int, dict[str, Any]]) -> None:
        """Passes a stack on to the reducer, and removes the weak objects whose masks are faulty."""
        shape = tuple(stack.shape[1:])
        if squeezed(shape) != squeezed(self.size) or not (is_tensor(stack) or stack.dtype.kind in "biuf"):
            error = ContractError(f"mask must have the shape {self.size} of its image, but is {shape} {stack.dtype}")
            self.tolerate(error, max(objects.pop(index)["score"] for index in indexes))
            return
        self.masked += [objects[index] for index in indexes]
        stack = stack.reshape(len(indexes), *self.size)
        if "float" not in str(stack.dtype):
            self.reducer.add(stack if "bool" in str(stack.dtype) else stack > 0)
            return
        xp = library(stack)
        lowest = xp.amin(stack, (1, 2))
        # Resizing can take a probability slightly below 0, so only lower values show logits.
        self.reducer.add(stack > (xp.full_like(lowest, 0.5) * (lowest >= -1))[:, None, None])
        for index, value in enumerate(lowest.tolist(), indexes.start):
            if math.isnan(value):
                error = ContractError("mask has a value that is NaN; does half precision overflow?")
                self.tolerate(error, objects.pop(index)["score"])
            elif value < -1:
                self.warnings.add(
                    "mask has negative values, so it is read as logits, which are above 0 inside the object"
                )


def check_confidence(score: float) -> None:
    if math.isnan(score):
        raise ContractError("confidence is None or NaN; does half precision overflow?")
    if not 0 <= score <= 1:
        raise ContractError(f"confidence must be from 0 to 1, but is {score:g}; is it in percent, or a logit?")


def is_in_fractions(box: list[float]) -> bool:
    left, top, right, bottom = box
    return left < right < 1.5 and top < bottom < 1.5 and min(left, top) > -0.5


def tracker_ids(result: object, count: int) -> list[int]:
    """Trackers give -1 to a detection that is no track yet."""
    values = numbers(result, "tracker_id", (count,)).tolist() if count else []
    if not all(value.is_integer() and abs(value) < 2**31 for value in values):
        raise ContractError(f"tracker_id must be whole numbers below 2**31, but is {values!s:.80}")
    tracked = [value for value in values if value >= 0]
    if len(set(tracked)) < len(tracked):
        raise ContractError("tracker_id has one number twice; are the objects of each class numbered separately?")
    return [int(value) for value in values]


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
    return result.get(name) if isinstance(result, Mapping) else getattr(result, name, None)


def as_array(value: Any) -> Any:
    """A tensor of PyTorch stays on its device."""
    import numpy as np

    return value.detach() if is_tensor(value) else np.asarray(value)


def squeezed(shape: Sequence[int]) -> list[int]:
    """Libraries differ in the axes of length 1 that they add, such as a channel."""
    return [length for length in shape if length != 1]


def without_torch(value: Any) -> Any:
    """A tensor of PyTorch may be on a GPU, and NumPy lacks its bfloat16."""
    if isinstance(value, (list, tuple)):
        return [without_torch(item) for item in value]
    if not is_tensor(value):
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
        array = np.asarray(without_torch(value), dtype=np.float64)
    except (TypeError, ValueError) as error:
        raise ContractError(f"{name} is no array of numbers: {error}") from error
    if array.size == 0 and shape[0] <= 0:
        return array.reshape(0, *shape[1:])
    if array.ndim == 0 or squeezed(array.shape[1:]) != list(shape[1:]) or shape[0] not in (-1, len(array)):
        raise ContractError(f"{name} has the shape {array.shape}, but must have {str(shape).replace('-1', 'N')}")
    return array.reshape(len(array), *shape[1:])
