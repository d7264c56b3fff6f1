"""A network that a user defines in a Python file of their own: any that makes flow of two pictures, or features of one."""
import inspect
import runpy
import sys
from pathlib import Path

import torch

# Multiples of 32, which many networks ask for; and of 14, as DINOv2 does.
FLOW_SIZES = [(480, 864)]
FEATURES_SIZES = [(480, 480), (476, 476)]
# Class and register tokens before those of the picture, as NetworkFeatures.java allows them.
CLASS_TOKENS = 8


class BadNetwork(Exception):
    """A file that defines no such network; the message is one line."""


class OwnNetwork(torch.nn.Module):
    """Pictures (B, 3, H, W), red first, from 0 to 1 -> what the user's module makes of them, float32."""

    def __init__(self, path: Path, checkpoint: Path | None, size: tuple[int, int] | None):
        super().__init__()
        self.network = load(path, checkpoint)
        takes = [p for p in inspect.signature(self.network.forward).parameters.values() if p.default is p.empty]
        if len(takes) not in (1, 2):
            raise BadNetwork(f"{path}: forward takes {len(takes)} pictures; expected 1 for features, 2 for flow")
        self.pictures = len(takes)
        sizes = [size] if size else FLOW_SIZES if self.pictures == 2 else FEATURES_SIZES
        for self.size in sizes:
            try:
                self.patch, self.dimension = self.check(path)
                break
            except BadNetwork:
                if self.size == sizes[-1]:
                    raise

    def check(self, path: Path) -> tuple[int, int]:
        """Runs it on pictures of its size; side of a token and its features, for flow 0 and 0."""
        shape = "x".join(map(str, self.size))
        try:
            with torch.inference_mode():
                output = self(*self.random(1, *self.size))
        except Exception as error:
            reason = (str(error).strip() or type(error).__name__).splitlines()[-1]
            raise BadNetwork(f"{path}: fails on pictures of {shape} (--size chooses another): {reason}") from error
        if self.pictures == 1:
            return tokens(path, output, self.size)
        if output.shape != (1, 2, *self.size):
            raise BadNetwork(f"{path}: gives {tuple(output.shape)} for pictures of {shape}; expected flow (1, 2, H, W)")
        return 0, 0

    def compute_in(self, number: torch.dtype) -> "OwnNetwork":
        return self

    def forward(self, *pictures: torch.Tensor) -> torch.Tensor:
        return self.network(*pictures)

    def random(self, batch: int, height: int, width: int) -> list[torch.Tensor]:
        return [torch.rand(batch, 3, height, width) for _ in range(self.pictures)]

    def takes_any_size(self) -> bool:
        """Whether a trace made at one size computes the same as the module at another one, for two pictures at a time."""
        with torch.inference_mode():
            traced = torch.jit.trace(self, tuple(self.random(1, *self.size)), check_trace=False)
            other = self.random(2, *self.other_size())
            try:
                return torch.allclose(traced(*other), self(*other), rtol=1e-2, atol=1e-3)
            except (RuntimeError, AssertionError):
                return False

    def other_size(self) -> tuple[int, int]:
        height, width = self.size
        return height, width + (2 * self.patch or 32)


def load(path: Path, checkpoint: Path | None) -> torch.nn.Module:
    """The `network` of a file: a module, or what makes one of a checkpoint's path, which is None for random weights."""
    if not path.is_file():
        raise BadNetwork(f"{path}: no such file")
    sys.path.insert(0, str(path.parent))
    found = runpy.run_path(str(path), run_name=path.stem.replace("-", "_")).get("network")
    if not isinstance(found, torch.nn.Module) and callable(found):
        found = found(checkpoint)
    if not isinstance(found, torch.nn.Module):
        raise BadNetwork(f"{path}: defines no torch.nn.Module named network")
    return found.eval()


def tokens(path: Path, output: torch.Tensor, size: tuple[int, int]) -> tuple[int, int]:
    """Side of a token in pixels, and its features, from (1, tokens, features) or (1, features, rows, columns)."""
    height, width = size
    for patch in range(1, height + 1):
        rows, columns = height // patch, width // patch
        if height % patch or width % patch:
            continue
        if output.ndim == 4 and output.shape[2:] == (rows, columns):
            return patch, output.shape[1]
        if output.ndim == 3 and 0 <= output.shape[1] - rows * columns <= CLASS_TOKENS:
            return patch, output.shape[2]
    raise BadNetwork(f"{path}: gives {tuple(output.shape)} for a picture of {height}x{width}, which is not a grid of tokens; "
                     "both sides have to be multiples of the network's patch (--size chooses others)")
