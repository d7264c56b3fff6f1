"""Runs FlowCut for the benchmarks, and says what the whole process cost. FLOWCUT names another program."""

import os
import pathlib
import subprocess
import sys
import time
from typing import NamedTuple

FLOWCUT = os.environ.get("FLOWCUT", str(pathlib.Path(__file__).resolve().parent.parent / "flowcut"))


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float
    # The peak of the resident memory.
    mebibytes: float


def flowcut(*arguments: object, program: str = FLOWCUT) -> Cost:
    """Ends the benchmark when the command fails."""
    command = [program, *map(str, arguments)]
    start = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        _, status, used = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"failed: {' '.join(command)}")
    # Linux counts kibibytes, and macOS bytes.
    peak = used.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)
    return Cost(time.monotonic() - start, used.ru_utime + used.ru_stime, peak)
