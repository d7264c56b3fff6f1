"""Writes a list of videos whose ranges are durations, once in each unit."""

import sys
from pathlib import Path

import pandas as pd

for unit in ("s", "ms", "us", "ns"):
    ranges = pd.DataFrame({"start": ["2s", "3s"], "end": ["90s", None]}).apply(pd.to_timedelta)
    table = ranges.astype(f"timedelta64[{unit}]").assign(path=["a.mp4", "b.mp4"])
    table.to_parquet(Path(sys.argv[1], f"{unit}.parquet"))

pd.DataFrame({"path": ["a.mp4"], "segment": [[1.5, 2.5]]}).to_parquet(Path(sys.argv[1], "segment.parquet"))
