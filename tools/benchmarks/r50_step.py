#!/usr/bin/env python3
"""Compares a training step of the preset r50 with one of transformers' Mask2Former, on one thread.

    r50_step.py OUT [BATCH]

A clip has two frames of 640x384. It needs torch, transformers and scipy, and `flowcut models add
microsoft/resnet-50`. The memory is the peak of each whole process.
"""

import csv
import resource
import statistics
import sys
import time
from pathlib import Path

from measure import flowcut, mebibytes

STEPS = 5
OBJECTS = 3


def of_flowcut(out: Path, batch: int) -> tuple[float, float]:
    flowcut("generate", "--clips", 1, "--frames", 4, "--objects", OBJECTS, "--size", "640x384", "--out", out / "clips")
    flowcut("dataset", "assemble", out / "clips", "--out", out / "dataset", "--set=assembly.valShare=0")
    settings = ["network.published=true", "network.weights=microsoft/resnet-50", "models.threads=1"]
    settings += [f"training.steps={STEPS}", f"training.batch={batch}", "training.accumulation=1"]
    cost = flowcut(
        "train",
        "--preset",
        "r50",
        "--data",
        out / "dataset",
        "--out",
        out / "training",
        *(f"--set={one}" for one in settings),
    )
    last = list(csv.DictReader((out / "training/curves/round-1.csv").read_text().splitlines()))[-1]
    return float(last["train/stepSeconds"]), cost.mebibytes


def of_transformers(batch: int) -> tuple[float, float]:
    # Only now, since a child process begins with the memory of its parent.
    import torch
    import transformers

    torch.set_num_threads(1)
    resnet = transformers.ResNetConfig(out_features=[f"stage{i}" for i in range(1, 5)])
    # As in FlowCut, the backbone keeps the statistics of its normalisation.
    model = transformers.Mask2FormerForUniversalSegmentation(
        transformers.Mask2FormerConfig(backbone_config=resnet, num_labels=1)
    ).eval()
    optimizer = torch.optim.AdamW(model.parameters(), 1e-4)
    frames = 2 * batch
    masks = [(torch.rand(OBJECTS, 384, 640)).round()] * frames
    classes = [torch.zeros(OBJECTS, dtype=torch.long)] * frames
    seconds = []
    for _ in range(STEPS):
        start = time.monotonic()
        model(torch.randn(frames, 3, 384, 640), mask_labels=masks, class_labels=classes).loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 0.01)
        optimizer.step()
        optimizer.zero_grad()
        seconds.append(time.monotonic() - start)
    return statistics.median(seconds), mebibytes(resource.getrusage(resource.RUSAGE_SELF))


def main(out: str, batch: str = "1") -> None:
    line = "{}: {:.1f} s a step, {:.0f} MiB"
    print(line.format("FlowCut", *of_flowcut(Path(out), int(batch))), flush=True)
    print(line.format("transformers", *of_transformers(int(batch))))


if __name__ == "__main__":
    main(*sys.argv[1:])
