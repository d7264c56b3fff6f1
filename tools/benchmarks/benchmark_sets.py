"""The sets of clips, and the metrics by which each is scored."""

import json
import statistics
import tempfile
from collections import defaultdict
from pathlib import Path
from typing import Any, NamedTuple

from benchmark_generated import PARALLAX, ROAD, SCENES
from measure import flowcut, result

# In place of a clip's name: the whole set.
ALL = "all"
# For sets in which only one object of each clip is annotated, which `flowcut evaluate` does not score.
BEST_TRACK = "best track"
# For sets in which nothing moves, and which therefore need no ground truth.
NO_OBJECTS = "no objects"


class Metric(NamedTuple):
    title: str
    # The arguments of `flowcut evaluate`, BEST_TRACK or NO_OBJECTS.
    evaluation: str
    key: str


J = Metric("J", "tracks", "meanJ")
TRACK_AP = Metric("track AP", "tracks", "trackAp")
UNION = Metric("IoU of the union", "tracks", "unionIou")
BOX_HOTA = Metric("HOTA of boxes", "mot", "HOTA")
MASK_HOTA = Metric("HOTA of masks", "mot --masks", "HOTA")
CENTRE_HOTA = Metric("HOTA of centres", "mot --centres", "HOTA")
EMPTY_FRAMES = Metric("share of frames without a mask", NO_OBJECTS, "emptyFrames")

SETS = {
    "davis17": (J, TRACK_AP),
    "third": (J, TRACK_AP),
    "street": (BOX_HOTA, MASK_HOTA),
    "subjects": (Metric("IoU of the best track", BEST_TRACK, "IoU"),),
    **dict.fromkeys(("football", "campus"), (BOX_HOTA,)),
    **dict.fromkeys(("scenes", "fixed", "grey"), (UNION,)),
    **dict.fromkeys(("animals", "robots", "nuclei"), (CENTRE_HOTA,)),
    "cells": (MASK_HOTA,),
    **dict.fromkeys((*SCENES, ROAD), (J,)),
    **dict.fromkeys(("still", PARALLAX), (EMPTY_FRAMES,)),
}


class Box(NamedTuple):
    """A line of the MOTChallenge format."""

    frame: float
    track: float
    left: float
    top: float
    width: float
    height: float
    confidence: float

    def iou(self, other: "Box") -> float:
        across = min(self.left + self.width, other.left + other.width) - max(self.left, other.left)
        down = min(self.top + self.height, other.top + other.height) - max(self.top, other.top)
        shared = max(across, 0) * max(down, 0)
        return shared / (self.width * self.height + other.width * other.height - shared)


def read_boxes(file: Path) -> list[Box]:
    return [Box(*map(float, line.split(",")[:7])) for line in file.read_text().splitlines()]


def best_track_iou(truth: list[Box], found: list[Box]) -> float:
    """The mean IoU of one object with its best track, over the frames that show the object."""
    visible = {box.frame: box for box in truth if box.confidence != 0}
    sums: dict[float, float] = defaultdict(float)
    for box in found:
        if box.frame in visible:
            sums[box.track] += box.iou(visible[box.frame])
    return max(sums.values(), default=0) / len(visible)


def empty_frames(predicted: Path) -> dict[str, Any]:
    labels, clips = json.loads((predicted / "annotations.json").read_text()), {}
    for video in labels["videos"]:
        tracks = [track["areas"] for track in labels["annotations"] if track["video_id"] == video["id"]]
        empty = [not any(areas[frame] for areas in tracks) for frame in range(video["length"])]
        clips[video["file_names"][0].partition("/")[0]] = {"emptyFrames": statistics.fmean(empty)}
    mean = statistics.fmean(clip["emptyFrames"] for clip in clips.values())
    return {"emptyFrames": mean, "tracks": len(labels["annotations"]), "clips": clips}


def evaluate(evaluation: str, truth: Path, predicted: Path) -> dict[str, Any]:
    if evaluation == NO_OBJECTS:
        return empty_frames(predicted)
    if evaluation != BEST_TRACK:
        return result("evaluate", *evaluation.split(), "--gt", truth, "--pred", predicted)
    with tempfile.TemporaryDirectory() as folder:
        flowcut("export", predicted, "--format", "mot", "--out", folder)
        clips = {
            file.stem: {"IoU": best_track_iou(read_boxes(file), read_boxes(Path(folder, file.name)))}
            for file in sorted((truth / "gt").glob("*.txt"))
        }
    return {"IoU": statistics.fmean(clip["IoU"] for clip in clips.values()), "clips": clips}


def evaluations(name: str, truth: Path, labels: Path) -> dict[str, dict[str, Any]]:
    """All that the evaluations of a set say of some labels."""
    kinds = dict.fromkeys(metric.evaluation for metric in SETS[name])
    return {kind: evaluate(kind, truth, labels / "masks" if kind == "tracks" else labels) for kind in kinds}


def scores(name: str, truth: Path, labels: Path) -> dict[tuple[str, str], float]:
    """By metric and clip. Track AP has no value for a single clip."""
    evaluated, found = evaluations(name, truth, labels), {}
    for metric in SETS[name]:
        whole = evaluated[metric.evaluation]
        clips = whole.get("clips") or whole["sequences"]
        found[metric.title, ALL] = whole[metric.key]
        if len(clips) > 1:
            found |= {(metric.title, clip): own[metric.key] for clip, own in clips.items() if metric.key in own}
    return found
