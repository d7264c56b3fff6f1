#!/usr/bin/env python3
"""Times FlowCut's features beside plain tools, and writes the table of docs/benchmarks.md.

    tools/benchmarks/speed.py SHARED OUT [ROW...] [--sizes SIZE...] [--record]

SHARED has the clips in data, the plain tools in reference, and busy_model.py and halves.py in tools. FLOWCUT names
another program than ./flowcut. It needs requirements.txt, ffmpeg, the program temporal or TEMPORAL_CLI, and the models
facebook/sam2.1-hiera-tiny and facebook/detr-resnet-50 in FlowCut's cache. Run it on an idle machine.

The inputs are kept in OUT/inputs. The output, the log and the cost of each row are kept in OUT/SIZE/ROW, and a second
call runs only what is missing there, so remove OUT/small and OUT/large after a change of the program. A row that fails
does not stop the others, and makes the exit code 1. A new row is a line in speed_rows.py.
"""

import argparse
import os
import platform
import re
import subprocess
import sys
from pathlib import Path

from measure import ROOT, Cost
from speed_case import Benchmark
from speed_inputs import SIZES
from speed_rows import BASELINES, ROWS

PAGE = ROOT / "docs/benchmarks.md"
TABLE = re.compile(r"(?<=<!-- speed.py writes this table -->\n).*(?=<!-- end of the table -->)", re.DOTALL)


def machine() -> str:
    processors = Path("/proc/cpuinfo")
    named = processors.exists() and re.search(r"model name\s*: (.*)", processors.read_text())
    return f"{os.cpu_count()} cores of an {platform.machine()} CPU" + (f" ({named[1]})" if named else "")


def cell(cost: Cost | None) -> str:
    return f"{cost.seconds:.1f} ({cost.cpu_seconds:.1f})" if cost else ""


def table(benchmark: Benchmark) -> str:
    lines = [["work", "frames", *SIZES, "MiB", "baseline", *SIZES, "ratio"], ["---"] * (5 + 2 * len(SIZES))]
    for name, row in ROWS.items():
        own, plain = ([benchmark.recorded(work, size) for size in SIZES] for work in (name, row.baseline))
        if any(own):
            frames = f"{' and '.join(f'{count:,}' for count in row.clip.frames)} of {row.clip.width}x{row.clip.height}"
            ratio = f"{own[-1].seconds / plain[-1].seconds:.1f}" if own[-1] and plain[-1] else ""
            memory = f"{own[-1].mebibytes:,.0f}" if own[-1] else ""
            baseline = [BASELINES[row.baseline].title, *map(cell, plain), ratio]
            lines.append([row.title, frames, *map(cell, own), memory, *baseline])
    return f"\nThe machine has {machine()}.\n\n" + "".join(f"| {' | '.join(line)} |\n" for line in lines) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("shared", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("rows", nargs="*", help=", ".join(ROWS))
    parser.add_argument("--sizes", nargs="+", default=SIZES, choices=SIZES)
    parser.add_argument("--record", action="store_true", help="write all times in OUT to docs/benchmarks.md")
    given = parser.parse_args()
    if unknown := [name for name in given.rows if name not in ROWS]:
        parser.error(f"{unknown[0]}: no such row; --help lists them")
    # Benchmarks must not register models on the user's own server.
    os.environ.pop("MLFLOW_TRACKING_URI", None)

    benchmark = Benchmark(BASELINES | ROWS, given.shared.resolve(), given.out.resolve())
    failed = []
    with benchmark.servers:
        for name in given.rows or ROWS:
            for size in given.sizes:
                for work in (name, ROWS[name].baseline):
                    try:
                        benchmark.cost(work, size)
                    except (SystemExit, OSError, subprocess.CalledProcessError) as failure:
                        failed.append(str(benchmark.case(work, size).folder / "log"))
                        print(f"{work}, {size}: {failure}", file=sys.stderr, flush=True)
    text = table(benchmark)
    print(text)
    if given.record:
        PAGE.write_text(TABLE.sub(lambda _: text, PAGE.read_text()))
    if failed:
        sys.exit(f"some rows failed; see {', '.join(failed)}")


if __name__ == "__main__":
    main()
