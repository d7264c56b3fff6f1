"""Reads a packed output from S3 with pyarrow and DuckDB, and decodes its masks with pycocotools."""

import sys
from pathlib import Path

import duckdb
import pyarrow.parquet as pq
from fsspec.implementations.arrow import ArrowFSWrapper
from pyarrow.fs import S3FileSystem
from pycocotools import mask

folder, endpoint, access_key, secret_key, out = sys.argv[1:]
s3 = S3FileSystem(endpoint_override=endpoint, access_key=access_key, secret_key=secret_key, region="us-east-1")

rows = pq.read_table(f"{out}/masks.parquet", filesystem=s3).to_pylist()
for row in rows:
    rle = {"size": [row["height"], row["width"]], "counts": row["counts"]}
    assert mask.decode(rle).sum() == row["area"]
    assert list(mask.toBbox(rle)) == [row["box_x"], row["box_y"], row["box_width"], row["box_height"]]
segments = pq.read_table(f"{out}/segments.parquet", filesystem=s3)
assert set(segments["counts"].to_pylist()) == {row["counts"] for row in rows}

# DuckDB's own client for S3 is an extension, which it would download.
db = duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False})
db.register_filesystem(ArrowFSWrapper(s3))
tracks = db.sql(f"""
    SELECT video, track, class, count(*)
    FROM 's3://{out}/masks.parquet/*.parquet' JOIN 's3://{out}/frames.parquet/*.parquet' USING (video, frame)
    WHERE labelled GROUP BY ALL
""")
Path(folder, "tracks.txt").write_text(str(tracks.fetchall()))
