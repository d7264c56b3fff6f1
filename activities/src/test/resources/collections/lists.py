"""Writes each file NAME.json of a folder, which is an array of rows, in the other formats of lists."""

import json
import sys
from pathlib import Path

import pandas as pd

for file in Path(sys.argv[1]).glob("*.json"):
    table = pd.DataFrame(json.loads(file.read_text()))
    table.to_csv(file.with_suffix(".csv"), index=False, na_rep="NaN")
    table.to_csv(file.with_suffix(".tsv"), index=False, sep="\t")
    table.to_csv(file.with_suffix(".txt"), index=False, sep="\t", encoding="utf-16")
    table.to_json(file.with_suffix(".jsonl"), orient="records", lines=True)
    table.to_parquet(file.with_suffix(".parquet"))
