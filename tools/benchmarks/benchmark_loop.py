"""Labels the first half of each clip with a costly method, trains on these labels, and predicts the second halves."""

import json
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import cv2

from benchmark_runs import DETR, SAM, Runs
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
    frames = len(list(second.glob("Videos/*/*.jpg")))
    yield break_even(seconds, "best", "default", frames)


def break_even(seconds: dict[str, float], sample: str, rival: str, frames: int) -> str:
    saved = (seconds[rival] - seconds["predicted"]) / frames
    invested = seconds[sample] + seconds["dataset"] + seconds["training"]
    return f"cheaper from {invested / saved:.0f} predicted frames" if saved > 0 else "never cheaper"


def list_halves(clips: Path, folder: Path) -> int:
    """Writes first.jsonl, second.jsonl and the boxes of the second halves, and returns how many frames those have."""
    (folder / "truth/gt").mkdir(parents=True, exist_ok=True)
    frames = 0
    with (folder / "first.jsonl").open("w") as first, (folder / "second.jsonl").open("w") as second:
        for video in sorted((clips / "Videos").resolve().iterdir()):
            length = int(cv2.VideoCapture(str(video)).get(cv2.CAP_PROP_FRAME_COUNT))
            middle = length // 2
            frames += length - middle
            print(json.dumps({"path": str(video), "end": f"{middle}f"}), file=first)
            print(json.dumps({"path": str(video), "start": f"{middle}f"}), file=second)
            boxes = (clips / "gt" / f"{video.stem}.txt").read_text().splitlines(keepends=True)
            later = (row for row in boxes if int(row.partition(",")[0]) > middle)
            (folder / "truth/gt" / f"{video.stem}.txt").write_text("".join(later))
    return frames


def street_loop(runs: Runs) -> Iterator[str]:
    runs.download(SAM)
    runs.download(DETR)
    folder = runs.out / "street-loop"
    frames = list_halves(runs.data / "street", folder)
    detector = ("--detector", "detr-resnet-50", "--classes", "person")
    commands: dict[str, tuple[object, ...]] = {
        "sample": ("label", folder / "first.jsonl", *detector),
        "dataset": ("dataset", "assemble", folder / "sample", "--set", "assembly.valShare=0"),
        "training": ("train", "--data", folder / "dataset"),
        "predicted": ("predict", folder / "second.jsonl", "--model", folder / "training"),
        "detected": ("label", folder / "second.jsonl", *detector),
    }
    seconds = {name: cpu_seconds(folder / name, *command) for name, command in commands.items()}
    yield from (f"{name}: {time:.0f} CPU-seconds" for name, time in seconds.items())
    for name in ("detected", "predicted"):
        yield f"{name}: HOTA of boxes {evaluate('mot', folder / 'truth', folder / name)['HOTA']:.3f}"
    yield break_even(seconds, "sample", "detected", frames)
