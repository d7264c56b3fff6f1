"""Runs FlowCut for the benchmarks, and says what the whole process cost. FLOWCUT names another program."""

import json
import os
import pathlib
import resource
import subprocess
import sys
import time
from typing import IO, Any, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
FLOWCUT = os.environ.get("FLOWCUT", str(ROOT / "flowcut"))
MODEL_FAILED_CHECK = 5


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float
    # The peak of the resident memory.
    mebibytes: float


def flowcut(*arguments: object, program: str = FLOWCUT, environment: dict[str, str] | None = None) -> Cost:
    return command([program, *map(str, arguments)], environment)


def command(words: list[str], environment: dict[str, str] | None = None, log: IO[str] | None = None) -> Cost:
    """Ends the benchmark when the command fails. A model that fails its check is a result, and no failure."""
    start = time.monotonic()
    with subprocess.Popen(words, stdout=log or subprocess.DEVNULL, stderr=log, env=environment) as process:
        _, status, used = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, MODEL_FAILED_CHECK):
        sys.exit(f"failed: {' '.join(words)}")
    return Cost(time.monotonic() - start, used.ru_utime + used.ru_stime, mebibytes(used))


def mebibytes(used: resource.struct_rusage) -> float:
    """The peak of the resident memory. Linux counts kibibytes, and macOS bytes."""
    return used.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)


def result(*arguments: object) -> dict[str, Any]:
    """What a command prints with --json."""
    words = [FLOWCUT, *map(str, arguments), "--json"]
    process = subprocess.run(words, stdout=subprocess.PIPE, text=True)
    if process.returncode != 0:
        sys.exit(f"failed: {' '.join(words)}")
    return json.loads(process.stdout.splitlines()[-1])
