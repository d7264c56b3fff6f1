#!/usr/bin/env python3
"""Trains what FlowCut knows of the look of objects on its own labels, and writes it as one small file.

    train_objectness.py out/labels --dinov2 model.safetensors --out objectness.bin

The features are those of DINOv2 ViT-S/14 (Apache-2.0), which learned from pictures without labels: model.safetensors of
https://huggingface.co/facebook/dinov2-small. Its last two blocks are left out, and 4 bits are kept of each weight. A small
network learns from the labels which patches belong to an object. Runs of flowcut label are given by their folders; the
pictures have to be where they were labelled. With --folds N further files are written beside, FILE.1 to FILE.N, each trained
without every Nth video, to measure by; FILE.1.txt names the videos that the first one did not see. Needs requirements.txt.
"""
import argparse
import json
import struct
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlparse

import numpy as np
import torch
from PIL import Image
from torch.nn import functional as F

import checkpoints
from model_folder import IMAGENET

WIDTH, HEADS, BLOCKS, PATCH = 384, 6, 10, 14
PATCHES = 37  # along the longer side; DINOv2 was trained with as many
EVERY = 8  # frames
GROUP = 128  # weights with a factor of their own
HIDDEN = 64
PICTURES = (".jpg", ".jpeg", ".png")

# Pictures of a video with their masks.
Video = list[tuple[Path, Path]]
# Features and label of each frame of a video.
Frames = list[tuple[torch.Tensor, torch.Tensor]]


def kept(numbers: torch.Tensor) -> torch.Tensor:
    """What is left of numbers that are written as half floats."""
    return numbers.half().float()


def halves(numbers: torch.Tensor) -> bytes:
    return numbers.half().numpy().astype("<f2").tobytes()


class Quantiser:
    """Keeps 4 bits of each weight: one of 16 values, times a factor for each group."""

    def __init__(self, matrices: list[torch.Tensor]):
        """The values are those that most weights are near to (Lloyd, 1982)."""
        values = torch.cat([matrix.reshape(-1, GROUP)[::37] for matrix in matrices])
        values = (values / values.abs().amax(1, keepdim=True).clamp(min=1e-12)).flatten()
        self.table = torch.linspace(-1, 1, 16)
        for _ in range(60):
            which = self.nearest(values)
            self.table = torch.bincount(which, values, 16).float() / torch.bincount(which, minlength=16).clamp(min=1)
        self.table = kept(self.table)

    def nearest(self, values: torch.Tensor) -> torch.Tensor:
        return torch.bucketize(values, (self.table[1:] + self.table[:-1]) / 2)

    def factors(self, group: torch.Tensor) -> torch.Tensor:
        """For each row the factor with the least error, as a half float."""
        most = group.abs().amax(1)
        tried = torch.stack([kept(most * share).clamp(min=1e-7) for share in (1, 0.95, 0.9, 0.85, 0.8, 0.75, 0.7)])
        near = self.table[self.nearest(group / tried[..., None])] * tried[..., None]
        return tried[((near - group) ** 2).sum(2).argmin(0), torch.arange(len(group))]

    def __call__(self, matrix: torch.Tensor, inputs: torch.Tensor) -> tuple[torch.Tensor, bytes]:
        """The matrix that is left, and its bytes: a half float for each group, then two weights a byte.

        Column by column, what is lost is made up for by the columns that follow, as far as the inputs have much in common
        (Frantar et al., GPTQ, ICLR 2023).
        """
        matrix = matrix.clone()
        rows, columns = matrix.shape
        common = inputs.T @ inputs / len(inputs)
        common += 0.01 * common.diagonal().mean() * torch.eye(columns)
        inverse = torch.linalg.cholesky(torch.cholesky_inverse(torch.linalg.cholesky(common)), upper=True)
        factors = torch.empty(rows, -(-columns // GROUP))
        codes = torch.empty(rows, columns, dtype=torch.uint8)
        for i in range(columns):
            if i % GROUP == 0:
                factors[:, i // GROUP] = self.factors(matrix[:, i:i + GROUP])
            factor = factors[:, i // GROUP]
            codes[:, i] = self.nearest(matrix[:, i] / factor)
            near = self.table[codes[:, i].int()] * factor
            lost = (matrix[:, i] - near) / inverse[i, i]
            matrix[:, i] = near
            matrix[:, i + 1:] -= lost[:, None] * inverse[i, i + 1:]
        pairs = codes.flatten()
        return matrix, halves(factors) + (pairs[::2] | pairs[1::2] << 4).numpy().tobytes()


def means(length: int, shorter: int) -> torch.Tensor:
    """The matrix that reduces a line of pixels to the means of equal parts."""
    borders = torch.arange(shorter + 1) * length / shorter
    pixels = torch.arange(length)
    overlap = torch.minimum(borders[1:, None], pixels + 1) - torch.maximum(borders[:-1, None], pixels)
    return overlap.clamp(min=0) * shorter / length


def grid(picture: Image.Image) -> tuple[int, int]:
    """The columns and rows of its patches."""
    columns, rows = (max(1, round(length * PATCHES / max(picture.size))) for length in picture.size)
    return columns, rows


class Backbone:
    """DINOv2's blocks. What normalises, scales and shifts between its matrices is made part of them."""

    # Training computes features in bfloat16 where the CPU has it, which takes less than half of the time.
    fast = False

    def __init__(self, checkpoint: Path, examples: list[Image.Image]):
        w = checkpoints.read(checkpoint)
        mean, deviation = (torch.tensor(part) for part in IMAGENET)
        embedding = w["embeddings.patch_embeddings.projection.weight"] / deviation[:, None, None]
        shift = w["embeddings.patch_embeddings.projection.bias"] - (embedding.sum((2, 3)) * mean).sum(1)
        positions = w["embeddings.position_embeddings"][0]
        # A patch comes as rows of pixels, red, green and blue.
        self.matrices = [embedding.permute(0, 2, 3, 1).flatten(1), positions[1:]]
        self.shifts = [shift, w["embeddings.cls_token"][0, 0] + positions[0]]
        for number in range(BLOCKS):
            block = f"encoder.layer.{number}."
            attention = block + "attention."
            qkv = [attention + f"attention.{name}." for name in ("query", "key", "value")]
            self.add(w, torch.cat([w[name + "weight"] for name in qkv]), torch.cat([w[name + "bias"] for name in qkv]),
                     norm=block + "norm1.")
            self.add(w, w[attention + "output.dense.weight"], w[attention + "output.dense.bias"], scale=block + "layer_scale1.")
            self.add(w, w[block + "mlp.fc1.weight"], w[block + "mlp.fc1.bias"], norm=block + "norm2.")
            self.add(w, w[block + "mlp.fc2.weight"], w[block + "mlp.fc2.bias"], scale=block + "layer_scale2.")
        self.shifts = [kept(shift) for shift in self.shifts]
        self.quantiser = Quantiser(self.matrices[2:])
        self.bytes = [b""] * len(self.matrices)
        patches = [self.patches(picture) for picture in examples]
        self.quantise(0, torch.cat([shown for shown, _, _ in patches]))
        # Places need 8 bits: 4, and 4 of what these leave.
        exact = self.matrices[1]
        self.quantise(1, torch.eye(WIDTH))
        rest, more = self.quantiser(exact - self.matrices[1], torch.eye(WIDTH))
        self.matrices[1] += rest
        self.bytes[1] += more
        tokens = [self.embed(*picture) for picture in patches]
        for block in range(BLOCKS):
            for number in range(2 + 4 * block, 6 + 4 * block):
                seen: dict[int, list[torch.Tensor]] = {}
                for x in tokens:
                    self.block(x, block, seen)
                self.quantise(number, torch.cat(seen[number]))
            tokens = [self.block(x, block) for x in tokens]

    def quantise(self, number: int, inputs: torch.Tensor) -> None:
        self.matrices[number], self.bytes[number] = self.quantiser(self.matrices[number], inputs)

    def add(self, w: dict, matrix: torch.Tensor, shift: torch.Tensor, norm: str = "", scale: str = "") -> None:
        if norm:
            shift = shift + matrix @ w[norm + "bias"]
            matrix = matrix * w[norm + "weight"]
        if scale:
            factor = w[scale + "lambda1"]
            matrix, shift = matrix * factor[:, None], shift * factor
        self.matrices.append(matrix)
        self.shifts.append(shift)

    @staticmethod
    def patches(picture: Image.Image) -> tuple[torch.Tensor, int, int]:
        """The pixels of each patch, with the numbers of rows and columns."""
        columns, rows = grid(picture)
        pixels = torch.from_numpy(np.array(picture, dtype=np.float32) / 255)
        pixels = torch.einsum("yh,hwc->ywc", means(len(pixels), rows * PATCH), pixels)
        pixels = torch.einsum("xw,ywc->yxc", means(pixels.shape[1], columns * PATCH), pixels)
        return pixels.reshape(rows, PATCH, columns, PATCH, 3).transpose(1, 2).reshape(rows * columns, -1), rows, columns

    def embed(self, patches: torch.Tensor, rows: int, columns: int) -> torch.Tensor:
        """A token for the whole picture, then one for each patch."""
        down, across = ((2 * torch.arange(count) + 1) * PATCHES // (2 * count) for count in (rows, columns))
        places = self.matrices[1].reshape(PATCHES, PATCHES, WIDTH)[down][:, across].flatten(0, 1)
        return torch.cat([self.shifts[1][None], F.linear(patches, self.matrices[0], self.shifts[0]) + places])

    def block(self, x: torch.Tensor, block: int, seen: dict[int, list[torch.Tensor]] | None = None) -> torch.Tensor:
        """What a block makes of tokens; what its matrices are given is added to seen."""
        def linear(number: int, inputs: torch.Tensor) -> torch.Tensor:
            number += 2 + 4 * block
            if seen is not None:
                seen.setdefault(number, []).append(inputs)
            return F.linear(inputs, self.matrices[number], self.shifts[number])

        # Torch has a fast way for batches only.
        q, k, v = linear(0, F.layer_norm(x, (WIDTH,), eps=1e-6)).reshape(1, len(x), 3, HEADS, -1).permute(2, 0, 3, 1, 4)
        x = x + linear(1, F.scaled_dot_product_attention(q, k, v)[0].transpose(0, 1).flatten(1))
        return x + linear(3, F.gelu(linear(2, F.layer_norm(x, (WIDTH,), eps=1e-6)), approximate="tanh"))

    def features(self, picture: Image.Image) -> torch.Tensor:
        """Features of each patch, (rows, columns, WIDTH)."""
        patches, rows, columns = self.patches(picture)
        x = self.embed(patches, rows, columns)
        with torch.autocast("cpu", torch.bfloat16, enabled=self.fast):
            for block in range(BLOCKS):
                x = self.block(x, block)
        return x[1:].reshape(rows, columns, WIDTH)


def videos(runs: list[Path], every: int = EVERY) -> dict[str, list[Video]]:
    """What is labelled, by subject: videos of one name in several runs show the same."""
    found: dict[str, list[Video]] = {}
    for run in runs:
        for name, frames in labelled(run, every):
            found.setdefault(name, []).append(frames)
    return found


def subjects(backbone: Backbone, found: dict[str, list[Video]]) -> dict[str, list[Frames]]:
    """The features and labels of the frames of each video, by subject."""
    seen: dict[str, list[Frames]] = {}
    for name in sorted(found):
        seen[name] = []
        for frames in filter(None, found[name]):
            features = [backbone.features(opened(picture)) for picture, _ in frames]
            labels = [label(mask, *shown.shape[:2]) for (_, mask), shown in zip(frames, features)]
            seen[name].append(list(zip(features, labels)))
    return seen


def labelled(run: Path, every: int) -> list[tuple[str, Video]]:
    """The videos of a run, with every so many pictures and their masks."""
    videos = []
    for video in json.loads((run / "run.json").read_text())["videos"]:
        folder = Path(unquote(urlparse(video["uri"]).path))
        pictures = sorted(path for path in folder.iterdir() if path.suffix.lower() in PICTURES)
        masks = sorted((run / "masks" / video["videoId"]).glob("*.png"))
        if len(pictures) != len(masks):
            raise SystemExit(f"{folder}: has {len(pictures)} pictures, but {len(masks)} are labelled")
        videos.append((video["videoId"], list(zip(pictures, masks))[every // 2::every]))
    return videos


def opened(picture: Path) -> Image.Image:
    with Image.open(picture) as image:
        return image.convert("RGB")


def tracks(mask: Path) -> np.ndarray:
    """The number of the track at each pixel; 0 for none."""
    with Image.open(mask) as image:
        return np.array(image)


def examples(found: dict[str, list[Video]]) -> list[Image.Image]:
    """A picture of every other video, to see what the transformer's matrices are given."""
    return [opened(found[name][0][0][0]) for name in sorted(found)[::2] if found[name][0]]


def label(mask: Path, rows: int, columns: int) -> torch.Tensor:
    """The share of each patch that is object."""
    inside = torch.from_numpy((tracks(mask) > 0).astype(np.float32))
    return F.interpolate(inside[None, None], (rows, columns), mode="area")[0, 0]


def train(videos: list[Frames], epochs: int) -> list[torch.Tensor]:
    """A hidden layer and one number a patch; each epoch sees one frame of each video."""
    torch.manual_seed(0)
    seen = torch.cat([features.flatten(0, 1) for video in videos for features, _ in video])
    mean, deviation = seen.mean(0), seen.std(0)
    network = torch.nn.Sequential(torch.nn.Linear(WIDTH, HIDDEN), torch.nn.ReLU(), torch.nn.Linear(HIDDEN, 1))
    optimiser = torch.optim.AdamW(network.parameters(), weight_decay=0.05)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, 3e-3, total_steps=epochs * -(-len(videos) // 2))
    for _ in range(epochs):
        for pair in torch.randperm(len(videos)).split(2):
            loss = torch.zeros(())
            for number in pair.tolist():
                features, label = videos[number][torch.randint(len(videos[number]), ()).item()]
                # Whole features are left out, so that no few of them decide.
                present = F.dropout(torch.ones(WIDTH), 0.5)
                guess = network((features - mean) / deviation * present)[..., 0]
                sure = guess.sigmoid()
                loss = loss + F.binary_cross_entropy_with_logits(guess, label)
                loss = loss + 0.5 * (1 - (2 * (sure * label).sum() + 1) / (sure.sum() + label.sum() + 1))
            optimiser.zero_grad()
            loss.backward()
            optimiser.step()
            schedule.step()
    return layers(network, mean, deviation)


def layers(network: torch.nn.Sequential, mean: torch.Tensor, deviation: torch.Tensor) -> list[torch.Tensor]:
    """The weights and shifts of two layers, for features as they are: the network was given ones of mean 0 and deviation 1."""
    with torch.no_grad():
        first = network[0].weight / deviation
        return [kept(part) for part in (first, network[0].bias - first @ mean, network[2].weight, network[2].bias)]


def write(path: Path, backbone: Backbone, head: list[torch.Tensor]) -> None:
    with path.open("wb") as out:
        out.write(halves(backbone.quantiser.table))
        for matrix, shift in zip(backbone.bytes, backbone.shifts):
            out.write(matrix + halves(shift))
        for part in head:
            out.write(halves(part))


def arguments(about: str | None) -> argparse.ArgumentParser:
    """What every training from labels is asked for."""
    parser = argparse.ArgumentParser(description=about, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labels", type=Path, nargs="+", metavar="FOLDER", help="output of flowcut label")
    parser.add_argument("--out", type=Path, required=True, metavar="FILE")
    parser.add_argument("--folds", type=int, default=0, metavar="N", help="further files to measure by")
    parser.add_argument("--epochs", type=int, default=40)
    return parser


def trainings(out: Path, folds: int, names: list[str]) -> Iterator[tuple[Path, list[str]]]:
    """The files to write, each with the subjects to train on. Beside the file of a fold stand those that it does not see."""
    yield out, names
    for fold in range(folds):
        unseen = names[fold::folds]
        path = Path(f"{out}.{fold + 1}")
        yield path, [name for name in names if name not in unseen]
        Path(f"{path}.txt").write_text("".join(name + "\n" for name in unseen))


def main(given: list[str]) -> int:
    parser = arguments(__doc__)
    parser.add_argument("--dinov2", type=Path, required=True, metavar="FILE", help="model.safetensors of DINOv2 ViT-S/14")
    options = parser.parse_args(given)
    found = videos(options.labels)
    with torch.no_grad():
        try:
            backbone = Backbone(options.dinov2, examples(found))
        except (checkpoints.BadCheckpoint, KeyError) as error:
            print(f"train_objectness: {options.dinov2}: not DINOv2 ViT-S/14: {error}", file=sys.stderr)
            return 1
        backbone.fast = torch.cpu._is_avx512_bf16_supported()
        seen = subjects(backbone, found)
    for path, names in trainings(options.out, options.folds, sorted(seen)):
        write(path, backbone, train([video for name in names for video in seen[name]], options.epochs))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
