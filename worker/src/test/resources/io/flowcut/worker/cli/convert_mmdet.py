"""Runs MMDetection's own converter on FOLDER/frames. Of its dependencies, it needs only to read and write JSON."""

import importlib.util
import json
import runpy
import sys
from pathlib import Path
from types import SimpleNamespace

folder = Path(sys.argv[1])
sys.modules["mmengine"] = SimpleNamespace(
    load=lambda file: json.loads(Path(file).read_text()),
    dump=lambda content, file: Path(file).write_text(json.dumps(content)),
)
sys.modules["tqdm"] = SimpleNamespace(tqdm=iter)
tools = Path(importlib.util.find_spec("mmdet").origin).with_name(".mim") / "tools/dataset_converters"
sys.argv[1:] = ["-i", str(folder / "frames"), "-o", str(folder / "converted"), "--version", "2021"]
runpy.run_path(str(tools / "youtubevis2coco.py"), run_name="__main__")
