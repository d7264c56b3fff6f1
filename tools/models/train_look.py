#!/usr/bin/env python3
"""Teaches FlowCut what looks like an object, and what tells one from the next, from its own labels.

  train_look.py out/labels... --out tools/models/weights/look.bin

Each FOLDER is the output of flowcut label for folders of pictures. The transformer whose features it judges is that of --backbone, which
stays as it is. --folds N also writes FILE.1 to FILE.N, each trained without every Nth subject, to measure by; FILE.1.txt names the subjects
that the first one did not see. What tells objects apart takes most of the time: --anchors FILE keeps that of earlier weights. Needs
requirements.txt.
"""
import sys
from pathlib import Path

import numpy as np
import torch

import anchors
import look
import poor_images
import train_objectness as transformer
from train_objectness import BLOCKS, GROUP, PATCH, PATCHES, WIDTH

LOOK_BYTES = 2 * (look.HIDDEN * (WIDTH + 1) + look.HIDDEN + 1)
ANCHOR_BYTES = 2 * (anchors.HIDDEN * (WIDTH + 1) + (anchors.PLACE + 1) * (anchors.HIDDEN + 1))
OBJECTNESS = Path(__file__).resolve().parent / "weights/objectness.bin"


class Stored(transformer.Backbone):
    """The transformer of a file that train_objectness.py wrote."""

    def __init__(self, file: Path):
        self.data = file.read_bytes()
        self.at = 0
        self.table = self.halves(16)
        self.matrices = [self.matrix(WIDTH, 3 * PATCH * PATCH)]
        self.shifts = [self.halves(WIDTH)]
        self.matrices.append(self.matrix(PATCHES ** 2, WIDTH) + self.matrix(PATCHES ** 2, WIDTH))
        self.shifts.append(self.halves(WIDTH))
        for _ in range(BLOCKS):
            for outputs, inputs in ((3 * WIDTH, WIDTH), (WIDTH, WIDTH), (4 * WIDTH, WIDTH), (WIDTH, 4 * WIDTH)):
                self.matrices.append(self.matrix(outputs, inputs))
                self.shifts.append(self.halves(outputs))

    def next(self, kind: str, count: int) -> np.ndarray:
        numbers = np.frombuffer(self.data, kind, count, self.at)
        self.at += numbers.nbytes
        return numbers

    def halves(self, count: int) -> torch.Tensor:
        return torch.from_numpy(self.next("<f2", count).astype(np.float32))

    def matrix(self, rows: int, columns: int) -> torch.Tensor:
        factors = self.halves(rows * -(-columns // GROUP)).reshape(rows, -1)
        pairs = torch.from_numpy(self.next("u1", rows * columns // 2).astype(np.int64))
        values = self.table[torch.stack([pairs & 15, pairs >> 4], 1)].reshape(rows, columns)
        return values * factors.repeat_interleave(GROUP, 1)[:, :columns]


def main(given: list[str]) -> int:
    parser = transformer.arguments(__doc__)
    parser.add_argument("--anchors", type=Path, metavar="FILE", help="weights whose anchors are kept")
    parser.add_argument("--backbone", type=Path, default=OBJECTNESS, metavar="FILE", help="what train_objectness.py wrote")
    options = parser.parse_args(given)
    if options.anchors and (not options.anchors.is_file() or options.anchors.stat().st_size != LOOK_BYTES + ANCHOR_BYTES):
        raise SystemExit(f"{options.anchors}: not a file that train_look.py wrote")
    kept = options.anchors.read_bytes()[LOOK_BYTES:] if options.anchors else b""
    found = transformer.videos(options.labels)
    with torch.no_grad():
        backbone = Stored(options.backbone)
        backbone.fast = torch.cpu._is_avx512_bf16_supported()
        seen = transformer.subjects(backbone, found)
        for name, frames in poor_images.subjects(backbone, found).items():
            seen[name].append(frames)
        scenes = [] if kept else anchors.scenes(backbone, found)
    for path, names in transformer.trainings(options.out, options.folds, sorted(seen)):
        layers = look.train([look.subject(seen[name]) for name in names if seen[name]], options.epochs)
        if not kept:
            layers += anchors.train([scene for scene in scenes if scene.subjects <= set(names)])
        path.write_bytes(b"".join(transformer.halves(layer) for layer in layers) + kept)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
