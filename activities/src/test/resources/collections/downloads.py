"""Writes animations with Pillow, lists with pyarrow and pandas, and badly exposed time-lapses with tifffile.

    downloads.py FOLDER

Frame t of each video is dark, with a bright square whose corner is at x = 4 + 2t, y = 20.
"""

import os
import sys
from decimal import Decimal
from pathlib import Path

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import tifffile
from PIL import Image

os.chdir(sys.argv[1])
squares = np.zeros((20, 64, 64), np.uint8)
for t, frame in enumerate(squares):
    frame[20:32, 4 + 2 * t : 16 + 2 * t] = 250

first, *others = (Image.fromarray(frame).convert("RGB") for frame in squares)
for ending in ("webp", "png", "gif", "avif"):
    Path(ending).mkdir()
    for number in (1, 2):
        first.save(f"{ending}/clip_{number}.{ending}", save_all=True, append_images=others, duration=100)

table = pd.DataFrame(
    {
        "url": ["https://example.org/1.gif", "https://example.org/2.gif"],
        "file_name": ["gif/clip_1.gif", "gif/clip_2.gif"],
        "video_id": [7, 8],
        "start": [0.5, None],
        "tags": [["square"], []],
    }
)
for codec in ("snappy", "zstd", "gzip", "lz4", "none", "brotli"):
    table.to_parquet(f"{codec}.parquet", compression=codec, row_group_size=1)
table.to_csv("table.csv")
table.to_json("table.jsonl", orient="records", lines=True)
video = pa.array([{"path": path} for path in table.file_name], pa.struct({"bytes": pa.binary(), "path": pa.string()}))
pq.write_table(pa.table({"video": video, "video_id": table.video_id, "start": [0.5, np.nan]}), "hub.parquet")

noise = np.random.default_rng(0).normal(0, 5, squares.shape)
for name, level, odd, change in (("flash", 100, 0, 24000), ("faint-flash", 100, 19, 9000), ("dark", 30000, 9, -29000)):
    stack = level + noise + squares
    stack[odd] += change
    tifffile.imwrite(f"{name}.tif", stack.astype(np.uint16))
    Path(name).mkdir()
    for t, frame in enumerate(stack.astype(np.uint16)):
        Image.fromarray(frame).save(f"{name}/{t}.png")

for name, start in (
    ("decimal", pa.array([Decimal("0.50")], pa.decimal128(6, 2))),
    ("time", pa.array([500], pa.time32("ms"))),
    ("bytes", pa.array([b"0.5"])),
    ("date", pa.array([5], pa.date32())),
):
    pq.write_table(pa.table({"path": ["gif/clip_1.gif"], "start": start, "region": [[0, 0, 8, 4]]}), f"{name}.parquet")
