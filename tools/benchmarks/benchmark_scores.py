"""Keeps the recorded scores, and tells whether new ones are worse."""

import csv
import math
import re
import statistics
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from benchmark_copies import COPIES
from benchmark_sets import ALL, SETS

RECORDED = Path(__file__).with_name("scores.csv")
PAGE = Path(__file__).resolve().parents[2] / "docs/benchmarks.md"
DEFAULT = "default"
ORIGINAL = "original"
COLUMNS = (ORIGINAL, *COPIES)
# Another CPU rounds differently, which can move a score by this much even where all copies agree.
LEAST_TOLERANCE = 0.01
SHOWN_CLIPS = 3


class Row(NamedTuple):
    method: str
    set: str
    metric: str
    clip: str = ALL


# A row has a score for some of the COLUMNS.
Scores = dict[Row, dict[str, float]]


def read(file: Path = RECORDED) -> Scores:
    with file.open(newline="") as lines:
        return {
            Row(*(line[field] for field in Row._fields)): {copy: float(line[copy]) for copy in COLUMNS if line[copy]}
            for line in csv.DictReader(lines)
        }


def cells(values: dict[str, float], columns: tuple[str, ...]) -> list[str]:
    return [f"{values[copy]:.3f}" if copy in values else "" for copy in columns]


def record(measured: Scores, file: Path = RECORDED, page: Path = PAGE) -> None:
    """Replaces all that was recorded of these methods on these sets, so that no row mixes two programs."""
    replaced = {(row.method, row.set) for row in measured}
    scores = {row: values for row, values in read(file).items() if (row.method, row.set) not in replaced} | measured
    with file.open("w", newline="") as lines:
        writer = csv.writer(lines, lineterminator="\n")
        writer.writerow([*Row._fields, *COLUMNS])
        for row in sorted(scores, key=lambda row: (row.method != DEFAULT, row.method, list(SETS).index(row.set))):
            writer.writerow([*row, *cells(scores[row], COLUMNS)])
    page.write_text(re.sub(r"(?m)^\| set \| metric .*\n(\|.*\n)*", table(read(file)), page.read_text()))


def table(scores: Scores) -> str:
    """The scores of whole sets in Markdown, with a column for each method and for each copy of the default's clips."""
    whole = {row: values for row, values in scores.items() if row.clip == ALL}
    methods = dict.fromkeys(row.method for row in whole)
    copies = [copy for copy in COPIES if any(copy in whole[row] for row in whole if row.method == DEFAULT)]
    head = ["set", "metric", DEFAULT, *copies, *(method for method in methods if method != DEFAULT)]
    rows = []
    for clips, metric in dict.fromkeys((row.set, row.metric) for row in whole):
        rows.append([clips, metric])
        for method in methods:
            columns = (ORIGINAL, *copies) if method == DEFAULT else (ORIGINAL,)
            rows[-1] += cells(whole.get(Row(method, clips, metric), {}), columns)
    return "".join(f"| {' | '.join(row)} |\n" for row in (head, ["---"] * len(head), *rows))


class Comparison(NamedTuple):
    measured: Scores
    recorded: Scores
    # What another version has scored on this machine. It takes the place of the record, which still gives the noise.
    against: Scores | None = None

    def changes(self, row: Row, method: str = "") -> list[float]:
        """For each copy that was measured both now and before. A method names another one to compare with."""
        earlier = self.recorded if self.against is None else self.against
        before = earlier.get(row._replace(method=method or row.method), {})
        return [value - before[copy] for copy, value in self.measured[row].items() if copy in before]

    def tolerance(self, row: Row) -> float:
        """The standard error of the mean that is compared. A method without recorded copies has the default's noise."""
        for method in (row.method, DEFAULT):
            copies = self.recorded.get(row._replace(method=method), {}).values()
            if len(copies) > 1:
                return max(statistics.stdev(copies) / math.sqrt(len(self.changes(row))), LEAST_TOLERANCE)
        return LEAST_TOLERANCE

    def failures(self) -> list[Row]:
        """A score that cannot be compared fails too, or a missing record would pass for ever."""
        return [
            row
            for row in self.measured
            if row.clip == ALL and (not self.changes(row) or statistics.fmean(self.changes(row)) < -self.tolerance(row))
        ]

    def lines(self) -> Iterator[str]:
        for row, values in self.measured.items():
            if row.clip == ALL:
                each = ", ".join(f"{copy} {value:.3f}" for copy, value in values.items())
                yield f"{row.method} on {row.set}, {row.metric}: {each}; {self.verdict(row)}"
                if row.method != DEFAULT and (gains := self.changes(row, DEFAULT)):
                    yield f"  {statistics.fmean(gains):+.3f} against the recorded default"
                yield from self.changed_clips(row)

    def verdict(self, row: Row) -> str:
        if not self.changes(row):
            return "NOT RECORDED"
        change, tolerance = statistics.fmean(self.changes(row)), self.tolerance(row)
        word = "WORSE" if change < -tolerance else "better" if change > tolerance else "holds"
        return f"{word} ({change:+.3f}, tolerance {tolerance:.3f})"

    def changed_clips(self, whole: Row) -> Iterator[str]:
        clips = [row for row in self.measured if row != whole and row._replace(clip=ALL) == whole]
        changes = {row.clip: statistics.fmean(self.changes(row)) for row in clips if self.changes(row)}
        for clip in sorted(changes, key=lambda clip: -abs(changes[clip]))[:SHOWN_CLIPS]:
            if round(changes[clip], 3):
                yield f"  {changes[clip]:+.3f} in {clip}"
