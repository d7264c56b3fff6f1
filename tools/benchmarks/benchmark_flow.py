"""Compares RAFT-small with OpenCV's DIS, for the cuts and for the default, on the first frames of each DAVIS clip."""

import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from benchmark_runs import CUTS, Runs
from benchmark_sets import evaluate
from measure import flowcut

FRAMES = 16
RAFT = "raft-small"
FLOWS = {
    "dis": "",
    "raft": f"--set flow.model={RAFT}",
    "raft-854": f"--set flow.model={RAFT} --set flow.maxSide=854",
}


def add_raft(runs: Runs) -> None:
    if not (runs.out / "models" / RAFT).exists():
        exporter = Path(__file__).resolve().parents[1] / "models/export_models.py"
        weights = runs.data / "raft" / f"{RAFT}.safetensors"
        options = ["--checkpoint", str(weights), "--updates", "12", "--out", str(runs.out / RAFT)]
        subprocess.run([sys.executable, exporter, RAFT, *options], check=True)
        flowcut("models", "add", runs.out / RAFT)


def first_truth(clips: Path, folder: Path) -> Path:
    for clip in (clips / "Annotations").iterdir():
        (folder / "Annotations" / clip.name).mkdir(parents=True, exist_ok=True)
        for mask in sorted(clip.glob("*.png"))[:FRAMES]:
            shutil.copyfile(mask, folder / "Annotations" / clip.name / mask.name)
    return folder


def compare_flow(flow: str, runs: Runs) -> Iterator[str]:
    """The default reuses the flow of the cuts, so only the cuts have a time."""
    add_raft(runs)
    folder, videos = runs.out / f"flow-{flow}", runs.data / "davis17/Videos"
    if folder.exists():
        shutil.rmtree(folder)
    truth = first_truth(videos.parent, folder / "truth")
    frames = len(list(truth.glob("Annotations/*/*.png")))
    common = ("--end", f"{FRAMES}f", f"--set=storage.scratch={folder}/scratch", *FLOWS[flow].split(), "-q")
    for method, options in (("cuts", CUTS), ("default", "")):
        cost = flowcut("label", videos, "--out", folder / method, *options.split(), *common)
        scores = evaluate("tracks", truth, folder / method / "masks")
        time = f", {cost.cpu_seconds / frames:.2f} CPU-seconds a frame" if method == "cuts" else ""
        yield f"{method}: J {scores['meanJ']:.3f}, track AP {scores['trackAp']:.3f}{time}"
