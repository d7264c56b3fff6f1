#!/usr/bin/env python3
"""Measures the numbers of the documents, and makes their images.

    tools/benchmarks/benchmarks.py DATA OUT [PART...]

DATA has the folders davis17, third, fixed, grey and street. Each has Videos/CLIP.mp4 and Annotations/CLIP/FRAME.png.
street also has gt/CLIP.txt in the MOTChallenge format, and davis17 has classes.json with the class of each object:
{"judo": ["person", "person"]}. The folder davis has the layout of DAVIS-2016. The folder animals has Videos,
gt and first/CLIP.txt, and cells has Videos, Annotations and first/CLIP/FRAME.png.
The folders robots and nuclei have Videos and gt. docs/benchmarks.md names the clips.
The folder footage has CLIP.mp4 for the images: screenshots.py names these clips, and README.md their sources.

It needs its requirements.txt, ffmpeg, chromium and chromedriver. All parts together take hours on two cores. Each
prints its numbers and keeps them in OUT/results; the images go to OUT/images. A second call reuses what OUT has, so
take a new OUT after a change of the program. FLOWCUT names another program than ./flowcut.
The part tutorial-pages also needs the program temporal.

Judge a change of the method by the parts davis17-copies and street-copies: the mean over a set and five copies of it.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import overlays
import screenshots
from benchmark_copies import COPIES
from benchmark_runs import COPIED, RUNS, SAM, Runs
from measure import FLOWCUT, flowcut, result

ROOT = Path(__file__).resolve().parents[2]
# The J above which an object is found.
FOUND = 0.5


def numbers(metrics: dict[str, Any]) -> dict[str, float]:
    return {key: value for key, value in metrics.items() if isinstance(value, int | float)}


def line(title: str, metrics: dict[str, Any]) -> str:
    return f"{title}: {', '.join(f'{key} {round(value, 3)}' for key, value in numbers(metrics).items())}"


def evaluate(kind: str, truth: Path, predicted: Path) -> dict[str, Any]:
    return result("evaluate", *kind.split(), "--gt", truth, "--pred", predicted)


def evaluations(name: str, runs: Runs) -> dict[str, dict[str, Any]]:
    """The metrics of a run, by the kind of evaluation."""
    truth, labels = runs.clips(name), runs.labels(name)
    if RUNS[name].clips == "street":
        return {kind: evaluate(kind, truth, labels) for kind in ("mot", "mot --masks")}
    if RUNS[name].clips in ("animals", "robots", "nuclei"):
        return {"mot --centres": evaluate("mot --centres", truth, labels)}
    if RUNS[name].clips == "cells":
        return {"mot --masks": evaluate("mot --masks", truth, labels)}
    return {"tracks": evaluate("tracks", truth, labels / "masks")}


def learned(clips: str, kind: str, runs: Runs) -> Iterator[str]:
    """Each clip is labelled by a model of its own, which learns from its first frame."""
    runs.download(SAM)
    truth, folder = runs.data / clips, runs.out / f"{clips}-learned"
    text = "mots" if "--masks" in kind else "mot"
    for video in sorted((truth / "Videos").iterdir()):
        labels = folder / video.stem
        [first] = (truth / "first").glob(f"{video.stem}*")
        yield line(video.stem, flowcut("label", video, "--out", labels, "--learn-from", first, "-q")._asdict())
        flowcut("export", labels, "--format", text, "--out", folder / text / f"{video.stem}.txt")
    yield line(kind, evaluate(kind, truth, folder / text))


def self_trained(name: str, options: str, apart: bool, runs: Runs) -> Iterator[str]:
    """The model's labels of the clips of a run, with a model for each clip or one for all."""
    truth, folder = runs.clips(name), runs.out / f"{name}-self-trained{options.replace(' ', '')}"
    kind = {"street": "mot", "davis17": "tracks"}.get(name, "mot --centres")
    for videos in sorted((truth / "Videos").iterdir()) if apart else [truth / "Videos"]:
        loop = folder / videos.stem
        yield line(videos.stem, flowcut("self-train", videos, "--out", loop, *options.split(), "-q")._asdict())
        yield line("verdict", json.loads((loop / "comparison.json").read_text())["verdict"])
        if apart:
            flowcut("export", loop / "predicted", "--format", "mot", "--out", folder / "mot" / f"{videos.stem}.txt")
    predicted = folder / ("mot" if apart else "Videos/predicted")
    yield line(kind, evaluate(kind, truth, predicted / "masks" if kind == "tracks" else predicted))


def over_copies(clips: str, runs: Runs) -> Iterator[str]:
    """The mean and the spread of each metric over a set and its copies."""
    evaluated = [evaluations(name, runs) for name in (clips, *(f"{clips}-{copy}" for copy in COPIES))]
    for kind, first in evaluated[0].items():
        values = {key: [copy[kind][key] for copy in evaluated] for key in numbers(first)}
        for title, summary in (("mean", statistics.fmean), ("lowest", min), ("highest", max)):
            yield line(f"{kind}, {title}", {key: summary(found) for key, found in values.items()})


def named_rightly(truth: Path, labels: Path) -> str:
    names, right = overlays.class_names(labels), []
    for clip, classes in json.loads((truth / "classes.json").read_text()).items():
        scores = result("evaluate", "tracks", "--gt", truth / "Annotations" / clip, "--pred", labels / "masks" / clip)
        for number, track in scores["trackOfObject"].items():
            if scores["perObject"][number] > FOUND:
                right.append(names[clip, track] == classes[int(number) - 1])
    return f"named rightly: {sum(right)} of {len(right)} objects found"


def metrics(name: str, runs: Runs) -> Iterator[str]:
    run, labels = RUNS[name], runs.labels(name)
    truth = runs.clips(name)
    yield from (line(kind, found) for kind, found in evaluations(name, runs).items())
    if name in ("davis17", "davis17-sam", "davis17-detector", "davis17-prompts"):
        kind = "davis --semi-supervised" if run.given else "davis"
        yield line(kind, evaluate(kind, truth / "Annotations", labels / "masks"))
    if name in ("davis17-text", "davis17-crops", "davis17-masks"):
        yield named_rightly(truth, labels)
    if (cost := runs.out / name / "cost.json").exists():
        stored = sum(file.stat().st_size for file in (labels / ".flowcut/artifacts").rglob("*") if file.is_file())
        frames = json.loads((labels / "run.json").read_text())["counts"]["frames"]
        yield line("cost", json.loads(cost.read_text()) | {"stored KB a frame": round(stored / frames / 1000)})


def paired_speed(runs: Runs) -> Iterator[str]:
    commands: list[list[object]] = [["label"], ["predict", "--model", runs.model("davis17")]]
    for command in commands:
        with tempfile.TemporaryDirectory(dir=runs.out) as folder:
            places = (f"--out={folder}/labels", f"--set=storage.scratch={folder}/scratch")
            yield line(str(command[0]), flowcut(*command, runs.data / "davis17/Videos", *places, "-q")._asdict())


def printed(*command: object) -> Iterator[str]:
    words = list(map(str, command))
    process = subprocess.run(words, cwd=ROOT, stdout=subprocess.PIPE, text=True)
    if process.returncode != 0:
        sys.exit(f"{process.stdout}failed: {' '.join(words)}")
    yield from process.stdout.splitlines()


def script(name: str, options: str, runs: Runs) -> Iterator[str]:
    # These time whole jobs, so they cannot resume.
    if (folder := runs.out / name).exists():
        shutil.rmtree(folder)
    return printed(sys.executable, f"tools/benchmarks/{name}.py", folder, *options.split())


def sam_sizes(runs: Runs) -> Iterator[str]:
    yield from printed("./mvnw", "-q", "-B", "-DskipTests", "package")
    classes = "activities/target/test-classes:worker/target/lib/*"
    sizes = ("tiny:448", "small:448", "base-plus:1024", "large:1024")
    yield from printed(
        "java", "-cp", classes, "io.flowcut.activities.segment.sam.SamSizes", runs.data / "davis", *sizes
    )


def review_speed(runs: Runs) -> Iterator[str]:
    runs.download(SAM)
    # The launcher must not build while the benchmark waits for it.
    yield from printed("./flowcut", "--version")
    only = ("-Dtest=ReviewBenchmark", "-Dtests=all", "-Dsurefire.failIfNoSpecifiedTests=false")
    yield from printed("./mvnw", "-q", "-B", "-pl", "worker", "-am", "test", *only, f"-Dflowcut.data={runs.data}")


PARTS: dict[str, Callable[[Runs], Iterator[str]]] = {
    **{name: partial(metrics, name) for name in RUNS},
    **{f"{clips}-copies": partial(over_copies, clips) for clips in COPIED},
    "animals-learned": partial(learned, "animals", "mot --centres"),
    "cells-learned": partial(learned, "cells", "mot --masks"),
    **{f"{name}-self-trained": partial(self_trained, name, "", False) for name in ("street", "davis17")},
    **{
        f"{name}-scene": partial(self_trained, name, "--scene", name.startswith(("nuclei", "animals")))
        for name in ("robots", "robots-mirrored", "nuclei", "nuclei-mirrored", "animals", "street")
    },
    **{
        f"{name}-scene-seed-1": partial(self_trained, name, "--scene --set training.seed=1", name == "nuclei")
        for name in ("robots", "nuclei")
    },
    **{f"sample-{kind}": partial(script, "sampling", kind) for kind in ("recording", "scenes")},
    "demo": lambda runs: printed(FLOWCUT, "demo", "--out", runs.out / "demo"),
    "paired-speed": paired_speed,
    "transformers": lambda runs: printed(sys.executable, "tools/benchmarks/transformers_speed.py", runs.data),
    "long-video": partial(script, "long_video", "--frames 400 -- --set features.model=motion"),
    "idle-footage": partial(script, "idle_footage", "--size 428x240"),
    "sam-sizes": sam_sizes,
    "review-speed": review_speed,
    "overlays": overlays.draw,
    "report-page": screenshots.report,
    "review-page": screenshots.review,
    "tutorial-pages": screenshots.tutorials,
    "mlflow-pages": screenshots.mlflow,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("parts", nargs="*", default=list(PARTS), help=", ".join(PARTS))
    given = parser.parse_args()
    for name in given.parts:
        if name not in PARTS:
            parser.error(f"{name}: no such part; --help lists them")
        run = RUNS.get(name.removesuffix("-copies"))
        if run and not (videos := given.data / run.clips / "Videos").is_dir():
            parser.error(f"{videos}: no such folder")
        if run and (run.copy or name.endswith("-copies")) and not shutil.which("ffmpeg"):
            parser.error(f"{name}: needs the program ffmpeg")
    runs = Runs(given.data.resolve(), given.out.resolve())
    os.environ["FLOWCUT_MODELS_CACHE"] = str(runs.out / "models")
    # Benchmarks must not register models on the user's own server.
    os.environ.pop("MLFLOW_TRACKING_URI", None)
    for folder in ("results", "images"):
        (runs.out / folder).mkdir(parents=True, exist_ok=True)
    for name in given.parts:
        print(name, flush=True)
        kept = runs.out / "results" / f"{name}.txt"
        if not kept.exists():
            kept.write_text("".join(f"  {text}\n" for text in PARTS[name](runs)))
        print(kept.read_text(), end="", flush=True)


if __name__ == "__main__":
    main()
