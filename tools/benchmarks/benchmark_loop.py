"""Labels the first half of each DAVIS clip with SAM, trains on these labels, and predicts the second halves."""

import json
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import cv2

from benchmark_runs import SAM, Runs
from benchmark_sets import evaluate
from measure import flowcut


def write_halves(clips: Path, folder: Path) -> None:
    """Writes the sets first and second, whose videos are folders of frames."""
    for video in sorted((clips / "Videos").iterdir()):
        masks = sorted((clips / "Annotations" / video.stem).glob("*.png"))
        capture = cv2.VideoCapture(str(video))
        for index, mask in enumerate(masks):
            half = folder / ("first" if index < len(masks) // 2 else "second")
            frames, truth = half / "Videos" / video.stem, half / "Annotations" / video.stem
            frames.mkdir(parents=True, exist_ok=True)
            truth.mkdir(parents=True, exist_ok=True)
            (frames / f"{mask.stem}.jpg").write_bytes(cv2.imencode(".jpg", capture.read()[1])[1].tobytes())
            shutil.copyfile(mask, truth / mask.name)
        capture.release()


def cpu_seconds(out: Path, *command: object) -> float:
    """Runs a command unless it has finished before. One that was stopped begins anew, so that all its time counts."""
    kept = out.with_suffix(".json")
    if not kept.exists():
        if out.exists():
            shutil.rmtree(out)
        # A shared scratch folder would hold the flow and the samples of earlier runs.
        with tempfile.TemporaryDirectory(dir=out.parent) as scratch:
            cost = flowcut(*command, "--out", out, f"--set=storage.scratch={scratch}", "-q")
        kept.write_text(json.dumps(cost.cpu_seconds))
    return float(kept.read_text())


def loop(runs: Runs) -> Iterator[str]:
    runs.download(SAM)
    folder = runs.out / "loop"
    write_halves(runs.data / "davis17", folder)
    first, second = folder / "first", folder / "second"
    commands: dict[str, tuple[object, ...]] = {
        "default": ("label", second / "Videos"),
        "best": ("label", first / "Videos", "--preset", "best"),
        "dataset": ("dataset", "assemble", folder / "best", "--set", "assembly.valShare=0"),
        "training": ("train", "--data", folder / "dataset"),
        "predicted": ("predict", second / "Videos", "--model", folder / "training/model"),
    }
    seconds = {name: cpu_seconds(folder / name, *command) for name, command in commands.items()}
    yield from (f"{name}: {time:.0f} CPU-seconds" for name, time in seconds.items())
    for name, half in (("best", first), ("default", second), ("predicted", second)):
        scores = evaluate("tracks", half, folder / name / "masks")
        yield f"{name} on the {half.name} halves: J {scores['meanJ']:.3f}, track AP {scores['trackAp']:.3f}"
    saved = (seconds["default"] - seconds["predicted"]) / len(list(second.glob("Videos/*/*.jpg")))
    invested = seconds["best"] + seconds["dataset"] + seconds["training"]
    yield f"cheaper from {invested / saved:.0f} predicted frames" if saved > 0 else "never cheaper"
