"""Runs FlowCut for the benchmarks, and says what the whole process cost. FLOWCUT names another program."""

import json
import os
import pathlib
import resource
import subprocess
import sys
import time
from typing import Any, NamedTuple

FLOWCUT = os.environ.get("FLOWCUT", str(pathlib.Path(__file__).resolve().parents[2] / "flowcut"))


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float
    # The peak of the resident memory.
    mebibytes: float


def flowcut(*arguments: object, program: str = FLOWCUT, environment: dict[str, str] | None = None) -> Cost:
    """Ends the benchmark when the command fails."""
    command = [program, *map(str, arguments)]
    start = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, env=environment) as process:
        _, status, used = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"failed: {' '.join(command)}")
    return Cost(time.monotonic() - start, used.ru_utime + used.ru_stime, mebibytes(used))


def mebibytes(used: resource.struct_rusage) -> float:
    """The peak of the resident memory. Linux counts kibibytes, and macOS bytes."""
    return used.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)


def result(*arguments: object) -> dict[str, Any]:
    """What a command prints with --json."""
    command = [FLOWCUT, *map(str, arguments), "--json"]
    process = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    if process.returncode != 0:
        sys.exit(f"failed: {' '.join(command)}")
    return json.loads(process.stdout.splitlines()[-1])
