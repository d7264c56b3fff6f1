#!/usr/bin/env python3
"""What missing labels cost: AP50 of models that are trained on all true masks of generated clips, and on what is left of these.

    tools/missing_labels.py OUT [--clips 80] [--test 16] [--steps 700] [--seeds 3]

OUT must not be there yet. Of the tracks, 15% are taken away, and two frames in a row of half of the others. FLOWCUT names another
program than ./flowcut. Takes 7 minutes for each of the models.
"""

import argparse
import functools
import hashlib
import json
import pathlib
import random
import shutil
import sys

from preemptions import run

flowcut = functools.partial(run, None)


def take_away(truth, dataset):
    """Removes masks, as flowcut could miss them, from the training side of a dataset; returns their share."""
    chance = random.Random(5)
    names = {video["id"]: video["file_names"][0].split("/")[0] for video in truth["videos"]}
    masks, gone = 0, set()
    for track in truth["annotations"]:
        frames = range(track["length"])
        if chance.random() < 0.15:
            missed = frames
        elif chance.random() < 0.5:
            first = chance.randrange(track["length"] - 1)
            missed = frames[first:first + 2]
        else:
            missed = []
        shown = [mask["counts"] if mask else None for mask in track["segmentations"]]
        masks += sum(mask is not None for mask in shown)
        gone |= {(names[track["video_id"]], frame, shown[frame]) for frame in missed if shown[frame]}
    labels = dataset / "train.json"
    side = json.loads(labels.read_text())
    segments = {segment["id"]: segment for segment in side["videos"]}

    def is_left(track):
        segment = segments[track["video_id"]]
        seen = zip(segment["frames"], track["segmentations"])
        return not any(mask and (segment["source_video"], frame, mask["counts"]) in gone for frame, mask in seen)

    side["annotations"] = [track for track in side["annotations"] if is_left(track)]
    labels.write_text(json.dumps(side))
    # What a training keeps is found again by the digest of its data.
    description = dataset / "dataset.json"
    digest = hashlib.sha256(labels.read_bytes()).hexdigest()
    description.write_text(json.dumps(json.loads(description.read_text()) | {"digest": digest}))
    return len(gone) / masks


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=pathlib.Path)
    for name, value in (("clips", 80), ("test", 16), ("steps", 700), ("seeds", 3)):
        parser.add_argument(f"--{name}", type=int, default=value)
    options = parser.parse_args()
    out = options.out.resolve()
    if out.exists():
        sys.exit(f"{out} is there already")
    out.mkdir(parents=True)
    flowcut("generate", "--clips", options.clips, "--seed", 11, "--frames", 6, "--out", out / "train", "-q")
    flowcut("generate", "--clips", options.test, "--seed", 16, "--frames", 24, "--out", out / "test", "-q")
    flowcut("dataset", "assemble", out / "train", "--out", out / "all", "-q")
    shutil.copytree(out / "all", out / "fewer", ignore=shutil.ignore_patterns(".flowcut"))
    share = take_away(json.loads((out / "train" / "annotations.json").read_text()), out / "fewer")
    print(f"{share:.0%} of the masks are taken away")
    for data in ("all", "fewer"):
        figures = []
        for seed in range(options.seeds):
            model, predicted, figure = (out / f"{data}-{seed}-{name}" for name in ("model", "predicted", "figures.json"))
            flowcut("train", "--preset", "tiny", "--data", out / data, "--out", model, "-q",
                    "--set", f"training.steps={options.steps}", "--set", f"training.seed={seed}")
            flowcut("predict", out / "test" / "frames", "--model", model / "model", "--out", predicted, "-q")
            flowcut("evaluate", "ytvis", "--gt", out / "test" / "annotations.json", "--pred", predicted / "annotations.json",
                    "--json", figure)
            figures.append(100 * json.loads(figure.read_text())["AP50"])
        each = ", ".join(f"{figure:.1f}" for figure in figures)
        print(f"{data} masks: AP50 {sum(figures) / len(figures):.1f} ({each})", flush=True)


if __name__ == "__main__":
    main()
