"""Runs a user's trainer for FlowCut, which starts this file and talks to it through standard input and output.

Each request and each message is one line of JSON. The first request names the trainer, and the second one starts it.
FlowCut then gets a message for each call of run.log and run.save, and a last one that says how train has ended.
"""

from __future__ import annotations

import json
import math
import os
import shutil
import signal
import tempfile
import threading
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, BinaryIO

from flowcut_host import WORKING, Model, attempt, main, open_pipes, torch_cannot_use
from flowcut_results import ContractError

FORMATS = ("yolo", "yolo-boxes", "coco", "ytvis-frames")


class Run:
    """What a trainer knows of its job, and how it reports to it."""

    def __init__(self, request: dict[str, Any], tell: Callable[[dict[str, Any]], None]) -> None:
        use_cpu = request["mayUseCpu"] and torch_cannot_use(request["device"])
        self.device: str = "cpu" if use_cpu else request["device"]
        self.params: dict[str, Any] = json.loads(request["params"] or "{}")
        self.restored = Path(request["restored"]) if request["restored"] else None
        self.stopping = False
        self._copies: str = request["copies"]
        self._tell = tell

    def log(self, metrics: Mapping[str, Any], step: int) -> None:
        if not isinstance(metrics, Mapping):
            raise TypeError(f"run.log takes a dict of numbers, but got {type(metrics).__name__}")
        values = {str(name): float(value) for name, value in metrics.items()}
        finite = {name: value for name, value in values.items() if math.isfinite(value)}
        self._tell({"step": int(step), "metrics": finite, "notFinite": [name for name in values if name not in finite]})

    def save(self, folder: str | Path) -> None:
        """Returns after a local copy, which FlowCut uploads in the background. It ends a trainer that has to stop."""
        if not Path(folder).is_dir() or not any(file.is_file() for file in Path(folder).rglob("*")):
            raise ValueError(f"run.save takes a folder with files, but got {folder}")
        copy = tempfile.mkdtemp(dir=self._copies)
        shutil.copytree(folder, copy, dirs_exist_ok=True)
        self._tell({"saved": copy})
        if self.stopping:
            raise SystemExit


class Trainer(Model):
    def check(self) -> dict[str, Any]:
        # Libraries write into the working directory, which would change the digest of the trainer's own folder.
        module = self.execute(shutil.copytree(self.folder, WORKING))
        if not callable(getattr(module, "train", None)):
            raise ContractError("it has no function train(data, out, run)")
        declared = getattr(module, "FORMAT", None)
        if declared not in FORMATS:
            raise ContractError(f"FORMAT must be one of {', '.join(FORMATS)}, but is {declared!r:.80}")
        self.train: Callable[[Path, Path, Run], object] = module.train
        self.blame(self.train)
        return {"format": declared, "packages": self.packages()}

    def run(self, request: dict[str, Any], tell: Callable[[dict[str, Any]], None]) -> dict[str, Any]:
        run = Run(request, tell)
        # A trainer may replace this handler with its own. Its forked processes must still end on SIGTERM.
        signal.signal(signal.SIGTERM, lambda *_: setattr(run, "stopping", True))
        os.register_at_fork(after_in_child=lambda: signal.signal(signal.SIGTERM, signal.SIG_DFL))
        try:
            self.train(Path(request["data"]), Path(request["out"]), run)
        except SystemExit:
            if not run.stopping:
                raise
        return {"stopped": True} if run.stopping else {"packages": self.packages()}


def serve() -> None:
    requests, answers = open_pipes()
    trainer = Trainer(json.loads(requests.readline()))
    tell = teller(answers)
    tell(attempt(trainer, trainer.check))
    if start := requests.readline():
        tell(attempt(trainer, trainer.run, json.loads(start), tell))


def teller(answers: BinaryIO) -> Callable[[Any], None]:
    """A trainer may report from several threads, and from a signal handler that interrupts a report."""
    lock = threading.RLock()

    def tell(message: Any) -> None:
        # A buffered file would refuse the handler's call.
        with lock:
            os.write(answers.fileno(), json.dumps(message).encode() + b"\n")

    return tell


if __name__ == "__main__":
    main(serve, pass_on_sigterm=True)
