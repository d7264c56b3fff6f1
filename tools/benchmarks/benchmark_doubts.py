"""Counts how often FlowCut doubts good and bad labels of the default method."""

import json
from collections.abc import Iterator

from benchmark_runs import Runs
from benchmark_sets import ALL, SETS, scores

JUDGED = ("davis17", "third", "street", "subjects", "animals", "robots")
# Each band has its name, and the scores from which it begins and at which it ends.
BANDS = (("below 0.5", 0, 0.5), ("0.5 to 0.8", 0.5, 0.8), ("above 0.8", 0.8, 2))


def doubted_clips(name: str, runs: Runs) -> Iterator[tuple[float, bool]]:
    """For each clip of a set, its score by the set's first metric, and whether it has a doubt."""
    labels = runs.labels(name)
    doubted = {
        video["videoId"] for video in json.loads((labels / "run.json").read_text())["videos"] if video.get("doubts")
    }
    for (metric, clip), score in scores(name, runs.clips(name), labels).items():
        if metric == SETS[name][0].title and clip != ALL:
            yield score, clip in doubted


def doubts(runs: Runs) -> Iterator[str]:
    clips = [clip for name in JUDGED for clip in doubted_clips(name, runs)]
    for band, low, high in BANDS:
        warned = [doubted for score, doubted in clips if low <= score < high]
        yield f"{band}: {sum(warned)} of {len(warned)} clips have a warning"
