"""The network that decides of each pixel whether it is an object, by the cues of Cues.java, and how it learns."""
import io
from pathlib import Path
from typing import NamedTuple

import cv2
import numpy as np
import onnx
import torch
from onnx import numpy_helper
from PIL import Image
from torch import nn
from torch.nn import functional as F

from footage import UNKNOWN

CUES = ("found", "graph", "behind", "moving", "speed", "followed", "found beside", "look", "colour", "less change", "more change",
        "less change in 3 frames", "more change in 3 frames", "L", "a", "b")
WIDTHS = 16, 32, 48, 48  # numbers a pixel, at the full size and at a half, a quarter and an eighth of it
SIDE = 80  # of the pieces that it learns from
BATCH = 12
# The shares of the crops whose objectness is right, weak, absent and too high, each with the least and the greatest change of its log-odds.
UNFAMILIAR = (0.78, 0, 0), (0.13, -1, -3), (0.05, -5, -8), (0.04, 1, 2)


def layer(inputs: int, outputs: int, side: int = 3, stride: int = 1, apart: int = 1) -> nn.Sequential:
    return nn.Sequential(nn.Conv2d(inputs, outputs, side, stride, apart * (side // 2), apart, bias=False), nn.BatchNorm2d(outputs),
                         nn.ReLU(inplace=True))


class Fusion(nn.Module):
    """A U-Net (Ronneberger, Fischer and Brox, MICCAI 2015) that adds where the paper's joins. It gives logits."""

    def __init__(self) -> None:
        super().__init__()
        full, half, quarter, eighth = WIDTHS
        self.down = nn.ModuleList([
            nn.Sequential(layer(len(CUES), full), layer(full, full)),
            nn.Sequential(layer(full, half, stride=2), layer(half, half)),
            nn.Sequential(layer(half, quarter, stride=2), layer(quarter, quarter)),
            nn.Sequential(layer(quarter, eighth, stride=2), layer(eighth, eighth), layer(eighth, eighth, apart=2))])
        self.narrow = nn.ModuleList(nn.Conv2d(coarse, fine, 1) for coarse, fine in zip(WIDTHS[::-1], WIDTHS[-2::-1]))
        self.up = nn.ModuleList(layer(width, width) for width in WIDTHS[-2::-1])
        self.last = nn.Conv2d(full, 1, 3, padding=1)

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        sizes = []
        for down in self.down:
            x = down(x)
            sizes.append(x)
        for narrow, up, finer in zip(self.narrow, self.up, sizes[-2::-1]):
            x = up(finer + F.interpolate(narrow(x), scale_factor=2.0))
        return self.last(x)


class Clip(NamedTuple):
    """By frame, row and column: the cues in 127 steps, and in 255 steps how much of a pixel is object, and how much of it is known."""

    cues: np.ndarray
    truth: np.ndarray

    @staticmethod
    def read(cues: Path, truth: Path) -> "Clip":
        """Every other frame: those between are much the same."""
        frames, planes, rows, columns = np.fromfile(cues, ">i4", 4)
        if planes != len(CUES):
            raise SystemExit(f"{cues}: has {planes} cues, not {len(CUES)}")
        values = np.fromfile(cues, np.int8, offset=16).reshape(frames, planes, rows, columns)[::2]
        masks = [np.array(Image.open(mask)) for mask in sorted(truth.iterdir())[::2]]
        shares = [cv2.resize(np.dstack([mask == 1, mask != UNKNOWN]) * np.uint8(255), (columns, rows), interpolation=cv2.INTER_AREA)
                  for mask in masks]
        return Clip(np.ascontiguousarray(values.transpose(0, 2, 3, 1)), np.array(shares))

    def piece(self, choice: np.random.Generator) -> tuple[np.ndarray, np.ndarray]:
        """Most often around an object, else around what is wrongly taken for one, or looks like one."""
        t = choice.integers(len(self.cues))
        cues, truth = self.cues[t], self.truth[t]
        wanted = truth[::4, ::4, 0] > 0
        if choice.random() < 0.35:
            misled = cues[::4, ::4, CUES.index("found" if choice.random() < 0.6 else "look")] > 0
            wanted = misled & ~wanted & (truth[::4, ::4, 1] > 0)
        places = 4 * np.argwhere(wanted)
        middle = places[choice.integers(len(places))] + choice.integers(-20, 21, 2) if len(places) else choice.integers(cues.shape[:2])
        top, left = np.clip(middle - SIDE // 2, 0, np.array(cues.shape[:2]) - SIDE)
        side = choice.choice((-1, 1))
        return cues[top:top + SIDE, left:left + SIDE][:, ::side], truth[top:top + SIDE, left:left + SIDE][:, ::side]


def unfamiliar(look: torch.Tensor) -> torch.Tensor:
    """Lowers the log-odds of objectness in a whole crop or in parts of it, and raises them in a few crops.

    The objectness head has learned from the objects of the generated clips. It gives far less to a kind that it has not seen,
    and sometimes nothing, but seldom as little as to the background.
    """
    count = len(look)
    kind = torch.multinomial(torch.tensor([share for share, _, _ in UNFAMILIAR]), count, replacement=True)
    _, least, most = torch.tensor(UNFAMILIAR)[kind].T
    parts = F.interpolate(torch.randn(count, 1, 3, 3), look.shape[1:], mode="bicubic")[:, 0]
    where = (0.5 + parts + 9 * (torch.rand(count, 1, 1) < 0.5)).clamp(0, 1)
    change = (least + (most - least) * torch.rand(count))[:, None, None] * where
    changed = 2 * (((look + 1) / 2).clamp(0.002, 0.95).logit() + change).sigmoid() - 1
    # An objectness of 0 means that the flow has brought none.
    return torch.where((change == 0) | (look == 0), look, changed)


def varied(cues: torch.Tensor) -> torch.Tensor:
    """In other colours, and with the objectness of unknown kinds."""
    count = len(cues)
    angle = 2 * torch.pi * torch.rand(count) * (torch.rand(count) < 0.5)
    light, a, b, look = (CUES.index(name) for name in ("L", "a", "b", "look"))
    mix, shift = torch.eye(len(CUES)).repeat(count, 1, 1), torch.zeros(count, 1, len(CUES))
    mix[:, a, a], mix[:, a, b], mix[:, b, a], mix[:, b, b] = angle.cos(), angle.sin(), -angle.sin(), angle.cos()
    mix[:, :, light:] *= 0.7 + 0.6 * torch.rand(count, 1, 3)
    shift[:, :, light:] = 0.08 * torch.randn(count, 1, 3)
    shown = torch.baddbmm(shift, cues.flatten(1, 2).float(), mix / 127).reshape(cues.shape)
    shown[..., look] = unfamiliar(shown[..., look])
    return shown


def loss(logits: torch.Tensor, objects: torch.Tensor, known: torch.Tensor) -> torch.Tensor:
    """Cross entropy, and what the IoU lacks: by that a small object counts as much as a large one."""
    sure = logits.sigmoid() * known
    both, sums = (sure * objects).sum((1, 2)), (sure + objects).sum((1, 2))
    return 3 * F.binary_cross_entropy_with_logits(logits, objects, known) + (1 - (both + 50) / (sums - both + 50)).mean()


def train(clips: list[Clip], steps: int) -> Fusion:
    torch.manual_seed(0)
    choice = np.random.default_rng(0)
    network = Fusion().to(memory_format=torch.channels_last)
    optimiser = torch.optim.AdamW(network.parameters(), weight_decay=0.05, fused=True)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, 6e-3, total_steps=steps, pct_start=0.1)
    for _ in range(steps):
        pieces = [clips[number].piece(choice) for number in choice.integers(len(clips), size=BATCH)]
        cues, truth = (torch.from_numpy(np.stack(parts)) for parts in zip(*pieces))
        shown = varied(cues).permute(0, 3, 1, 2)
        # Short floats are three times as fast where the processor has them, and much slower elsewhere.
        with torch.autocast("cpu", torch.bfloat16, enabled=torch.cpu._is_avx512_bf16_supported()):
            logits = network(shown)[:, 0]
        optimiser.zero_grad()
        loss(logits.float(), *(truth / 255).unbind(3)).backward()
        optimiser.step()
        schedule.step()
    return network.eval()


def exported(network: Fusion) -> bytes:
    """As ONNX with weights of 16 bits, from cues to probabilities. OpenCV runs it on any size that 8 divides."""
    written = io.BytesIO()
    torch.onnx.export(nn.Sequential(network, nn.Sigmoid()).eval(), torch.zeros(1, len(CUES), SIDE, SIDE), written, opset_version=13,
                      input_names=["cues"], output_names=["objects"],
                      dynamic_axes={name: {2: "rows", 3: "columns"} for name in ("cues", "objects")})
    model = onnx.load_from_string(written.getvalue())
    for weights in model.graph.initializer:
        name, weights.name = weights.name, weights.name + ".half"
        weights.CopyFrom(numpy_helper.from_array(numpy_helper.to_array(weights).astype(np.float16), weights.name))
        model.graph.node.insert(0, onnx.helper.make_node("Cast", [weights.name], [name], to=onnx.TensorProto.FLOAT))
    return model.SerializeToString()
