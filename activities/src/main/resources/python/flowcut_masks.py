"""Reduces masks to their edges on the device that has them, so that only a few kilobytes of each are copied.

An edge is a pixel that differs from the pixel above it. Everything above the first row counts as outside the mask.
The functions take arrays of NumPy and tensors of PyTorch alike.
"""

from __future__ import annotations

import math
import os
import sys
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from numpy.typing import NDArray

# Each reduction waits for the GPU, so masks are gathered there until they have this many pixels: 256 masks of 1080p.
GATHERED_PIXELS = 1 << 29

# The model waits while its masks are read, and one core cannot read memory as fast as several.
READERS = ThreadPoolExecutor(min(4, os.cpu_count() or 1))


class MaskReducer:
    """Takes the masks of one batch, in stacks of booleans with the shape (count, height, width)."""

    def __init__(self) -> None:
        self.gathered: list[Any] = []
        self.gathered_pixels = 0
        self.reduced: list[Future[list[NDArray[Any]]] | list[NDArray[Any]]] = []

    def add(self, stack: Any) -> None:
        if self.gathered and (not is_on_gpu(stack) or stack.device != self.gathered[0].device):
            self.reduce_gathered()
        if is_on_gpu(stack):
            self.gathered.append(stack)
            self.gathered_pixels += stack.numel()
            if self.gathered_pixels >= GATHERED_PIXELS:
                self.reduce_gathered()
        else:
            # PyTorch has threads of its own.
            self.reduced.append(edges(stack) if is_tensor(stack) else READERS.submit(edges, stack))

    def reduce_gathered(self) -> None:
        stacks, self.gathered, self.gathered_pixels = self.gathered, [], 0
        self.reduced.append(edges(library(stacks[0]).cat(stacks)))

    def finish(self) -> list[NDArray[Any]]:
        """The edges of all masks, in the order in which they were added."""
        if self.gathered:
            self.reduce_gathered()
        return [mask for part in self.reduced for mask in (part.result() if isinstance(part, Future) else part)]


def edges(stack: Any) -> list[NDArray[Any]]:
    """For each mask, its edges as ascending numbers y * width + x. Up to eight pixels are compared at a time."""
    import numpy as np

    xp = library(stack)
    count, height, width = stack.shape
    size = math.gcd(width, 8)
    row = width // size
    words = contiguous(stack).view(getattr(xp, f"int{8 * size}"))
    total = count * height * row
    padded = total + -total % 8
    flags = stack.new_empty(padded) if is_tensor(stack) else np.empty(padded, bool)
    flags[total:] = False
    changed = flags[:total].reshape(words.shape)
    xp.not_equal(words[:, 0], 0, out=changed[:, 0])
    xp.not_equal(words[:, 1:], words[:, :-1], out=changed[:, 1:])
    at = where_sparse(flags)
    words = words.reshape(-1)
    above = words[at - row] * (at // row % height > 0)
    (pixel,) = xp.where((words[at].view(xp.uint8) != 0) != (above.view(xp.uint8) != 0))
    places = at[pixel // size] * size + pixel % size
    places = places.int().cpu().numpy() if is_tensor(stack) else places.astype(np.int32)
    bounds = np.searchsorted(places, np.arange(count + 1) * (height * width)).tolist()
    places %= height * width
    return [places[bounds[mask] : bounds[mask + 1]] for mask in range(count)]


def where_sparse(flags: Any) -> Any:
    """The indexes of the few flags that are set. It looks at eight of them at a time."""
    xp = library(flags)
    groups = flags.view(xp.int64)
    (group,) = xp.where(groups != 0)
    (flag,) = xp.where(groups[group].view(xp.uint8) != 0)
    return group[flag // 8] * 8 + flag % 8


def contiguous(stack: Any) -> Any:
    if not is_tensor(stack):
        return library(stack).ascontiguousarray(stack)
    # A tensor can be viewed as wider numbers only if it begins at a multiple of their size.
    flat = stack.reshape(-1).contiguous()
    return (flat.clone() if flat.storage_offset() % math.gcd(stack.shape[-1], 8) else flat).view(stack.shape)


def is_tensor(value: object) -> bool:
    return hasattr(value, "detach")


def is_on_gpu(stack: Any) -> bool:
    return is_tensor(stack) and stack.device.type != "cpu"


def library(array: object) -> Any:
    return sys.modules["torch" if is_tensor(array) else "numpy"]
