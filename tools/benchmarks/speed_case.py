"""What a row of speed.py is, and the folders in which it runs."""

import contextlib
import json
import os
import shlex
import shutil
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from measure import FLOWCUT, ROOT, Cost, command
from speed_inputs import Clip, annotated_images


class Work(NamedTuple):
    """Something that is timed: a feature of FlowCut, or a plain tool."""

    title: str
    clip: Clip
    # A command with the placeholders of Case, or a function.
    run: "str | Callable[[Case], Cost]"
    # The name of the plain tool that it is compared with.
    baseline: str = ""


@dataclass
class Benchmark:
    """Runs each work once, and keeps its output and its cost in a folder of its name."""

    works: dict[str, Work]
    shared: Path
    out: Path
    # Servers that several works use.
    servers: contextlib.ExitStack = field(default_factory=contextlib.ExitStack)

    def case(self, name: str, size: str) -> "Case":
        return Case(self, self.works[name].clip, size, self.out / size / name)

    def recorded(self, name: str, size: str) -> Cost | None:
        file = self.case(name, size).folder / "cost.json"
        return Cost(*json.loads(file.read_text())) if file.exists() else None

    def cost(self, name: str, size: str) -> Cost:
        if known := self.recorded(name, size):
            return known
        run, case = self.works[name].run, self.case(name, size)
        shutil.rmtree(case.folder, ignore_errors=True)
        case.folder.mkdir(parents=True)
        cost = case.time(run) if isinstance(run, str) else run(case)
        shutil.rmtree(case.folder / "scratch", ignore_errors=True)
        (case.folder / "cost.json").write_text(json.dumps(cost))
        print(f"{name}, {size}: {cost.seconds:.1f} s, {cost.cpu_seconds:.1f} s of CPU time", flush=True)
        return cost


@dataclass
class Case:
    """A work on one size of its input."""

    benchmark: Benchmark
    clip: Clip
    size: str
    folder: Path

    def __getitem__(self, placeholder: str) -> object:
        """The name of another work stands for its output, which is made when it is first needed."""
        shared, inputs = self.benchmark.shared, self.benchmark.out / "inputs"
        if placeholder in self.benchmark.works:
            self.benchmark.cost(placeholder, self.size)
            return self.benchmark.case(placeholder, self.size)["out"]
        if placeholder == "video":
            return self.clip.video(self.size, shared / "data", inputs)
        if placeholder == "annotated":
            return annotated_images(self.size, shared, inputs)
        paths = {"out": self.folder / "out", "folder": self.folder, "shared": shared, "root": ROOT}
        return (paths | {"flowcut": FLOWCUT, "python": sys.executable})[placeholder]

    def words(self, template: str) -> list[str]:
        return [word.format_map(self) for word in shlex.split(template)]

    def environment(self) -> dict[str, str]:
        """With a scratch folder of its own, no work gains time from another. busy_model.py logs its calls to CALLS."""
        own = {"FLOWCUT_STORAGE_SCRATCH": self.folder / "scratch", "CALLS": self.folder / "calls"}
        return os.environ | {name: str(path) for name, path in own.items()} | {"FLOWCUT_MODELS_PYTHON": sys.executable}

    def time(self, template: str) -> Cost:
        with (self.folder / "log").open("a") as log:
            return command(self.words(template), self.environment(), log)
