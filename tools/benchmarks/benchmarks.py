#!/usr/bin/env python3
"""Tells whether the labels got worse, measures the scores of the documents, and makes their images.

    tools/benchmarks/benchmarks.py DATA OUT --sets SET... [--methods METHOD...] [--copies COPY...]
                                   [--against PROGRAM | --record]
    tools/benchmarks/benchmarks.py DATA OUT [PART...]

The first form scores methods on sets, and compares with scores.csv, or with another version of FlowCut on this
machine. It exits with 1 on a loss beyond the noise of the recorded copies. Each call labels again, and reuses the steps
in OUT whose versions and settings are the same. It needs numpy, Pillow and OpenCV, and ffmpeg for copies. The
generated sets need nothing of DATA.

DATA has folders davis17, third, scenes, fixed, grey and street, with Videos/CLIP.mp4 and Annotations/CLIP/FRAME.png.
street also has gt/CLIP.txt in the MOTChallenge format, and davis17 has classes.json with the class of each object:
{"judo": ["person", "person"]}. The folder davis has the layout of DAVIS-2016. The folder animals has Videos,
gt and first/CLIP.txt, and cells has Videos, Annotations and first/CLIP/FRAME.png.
The folders subjects, football, campus, robots and nuclei have Videos and gt, and still has only Videos.
docs/benchmarks.md names the clips.
The folder raft has the weights raft-small.safetensors.
The folder footage has CLIP.mp4 for the images: screenshots.py names these clips, and README.md their sources.

The parts need requirements.txt, ffmpeg, chromium and chromedriver, and together take hours on two cores. Each prints
its numbers and keeps them in OUT/results; the images go to OUT/images. A second call prints what was kept, so take a
new OUT after a change of the program. The part tutorial-pages also needs the program temporal.
FLOWCUT names another program than ./flowcut.
"""

import argparse
import importlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import benchmark_scores
from benchmark_copies import COPIES
from benchmark_doubts import doubts
from benchmark_flow import FLOWS, compare_flow
from benchmark_generated import GENERATED
from benchmark_loop import loop, street_loop
from benchmark_runs import CUTS, DETR, RUNS, SAM, Runs
from benchmark_scores import DEFAULT, ORIGINAL, Comparison, Row, Scores
from benchmark_sets import SETS, evaluate, evaluations, scores
from measure import FLOWCUT, ROOT, flowcut, result

# The J above which an object is found.
FOUND = 0.5


def numbers(metrics: dict[str, Any]) -> dict[str, float]:
    return {key: value for key, value in metrics.items() if isinstance(value, int | float)}


def line(title: str, metrics: dict[str, Any]) -> str:
    return f"{title}: {', '.join(f'{key} {round(value, 3)}' for key, value in numbers(metrics).items())}"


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


def paper(runs: Runs) -> Iterator[str]:
    """The paper's claim: a model is better than the cuts that it has learned from."""
    truth, folder = runs.data / "davis17", runs.out / "davis17-paper"
    yield line("cost", flowcut("self-train", truth / "Videos", "--out", folder, *CUTS.split(), "-q")._asdict())
    for labels in ("labels", "predicted"):
        yield line(labels, evaluate("tracks", truth, folder / labels / "masks"))


def named_rightly(truth: Path, labels: Path) -> str:
    names, right = importlib.import_module("overlays").class_names(labels), []
    for clip, classes in json.loads((truth / "classes.json").read_text()).items():
        scores = result("evaluate", "tracks", "--gt", truth / "Annotations" / clip, "--pred", labels / "masks" / clip)
        for number, track in scores["trackOfObject"].items():
            if scores["perObject"][number] > FOUND:
                right.append(names[clip, track] == classes[int(number) - 1])
    return f"named rightly: {sum(right)} of {len(right)} objects found"


def metrics(name: str, runs: Runs) -> Iterator[str]:
    run, labels = RUNS[name], runs.labels(name)
    truth = runs.clips(name)
    yield from (line(kind, found) for kind, found in evaluations(run.clips, truth, labels).items())
    if name in ("davis17", "davis17-best", "davis17-detector", "davis17-prompts"):
        kind = "davis --semi-supervised" if run.given else "davis"
        yield line(kind, evaluate(kind, truth / "Annotations", labels / "masks"))
    if name in ("davis17-text", "davis17-crops", "davis17-masks"):
        yield named_rightly(truth, labels)
    if not run.reuses:
        stored = sum(file.stat().st_size for file in (labels / ".flowcut/artifacts").rglob("*") if file.is_file())
        frames = json.loads((labels / "run.json").read_text())["counts"]["frames"]
        yield line("artifacts", {"KB a frame": round(stored / frames / 1000)})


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


def sam_quality(runs: Runs) -> Iterator[str]:
    runs.download(SAM)
    return printed(sys.executable, "tools/benchmarks/sam_quality.py", runs.data, runs.out / "sam-quality")


def street_python(runs: Runs) -> Iterator[str]:
    """DETR through transformers, at the input size of the port, which the part street-detector runs."""
    runs.download(SAM)
    checkpoint, labels = runs.out / "street-python/detr-480", runs.out / "street-python/labels"
    importlib.import_module("huggingface_hub").snapshot_download(
        DETR, local_dir=checkpoint, allow_patterns=["*.json", "model.safetensors"]
    )
    sizes = checkpoint / "preprocessor_config.json"
    sizes.write_text(json.dumps(json.loads(sizes.read_text()) | {"size": {"shortest_edge": 480, "longest_edge": 800}}))
    python = f"--set=models.python={sys.executable}"
    flowcut("models", "add", checkpoint, python)
    truth = runs.data / "street"
    flowcut("label", truth / "Videos", "--out", labels, "--detector=detr-480", "--classes=person", python, "-q")
    yield from (line(kind, found) for kind, found in evaluations("street", truth, labels).items())


def images(module: str, function: str, runs: Runs) -> Iterator[str]:
    """Imports the module only now, so that scoring does not need a browser's driver."""
    yield from getattr(importlib.import_module(module), function)(runs)


PARTS: dict[str, Callable[[Runs], Iterator[str]]] = {
    **{name: partial(metrics, name) for name in RUNS},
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
    "demo": lambda runs: printed(FLOWCUT, "demo", "--out", runs.out / "demo"),
    **{f"flow-{flow}": partial(compare_flow, flow) for flow in FLOWS},
    "doubts": doubts,
    "davis17-paper": paper,
    "loop": loop,
    "street-loop": street_loop,
    "long-video": partial(script, "long_video", "--frames 400 -- --set features.model=motion"),
    "idle-footage": partial(script, "idle_footage", "--size 428x240"),
    "sam-sizes": sam_sizes,
    "sam-quality": sam_quality,
    "street-python": street_python,
    "overlays": partial(images, "overlays", "draw"),
    "report-page": partial(images, "screenshots", "report"),
    "review-page": partial(images, "screenshots", "review"),
    "tutorial-pages": partial(images, "screenshots", "tutorials"),
}


def run_name(method: str, clips: str) -> str:
    return clips if method == DEFAULT else f"{clips}-{method}"


def score(method: str, clips: str, copies: list[str], runs: Runs) -> Scores:
    measured: Scores = {}
    for copy in (ORIGINAL, *copies):
        name = run_name(method, clips) + ("" if copy == ORIGINAL else f"-{copy}")
        for (metric, clip), value in scores(clips, runs.clips(name), runs.labels(name)).items():
            measured.setdefault(Row(method, clips, metric, clip), {})[copy] = round(value, 3)
    return measured


def compare(given: argparse.Namespace, runs: Runs) -> None:
    failures: list[Row] = []
    other = runs.by(given.against) if given.against else None
    for method in given.methods:
        for clips in given.sets:
            against = score(method, clips, given.copies, other) if other else None
            comparison = Comparison(score(method, clips, given.copies, runs), benchmark_scores.read(), against)
            print(*comparison.lines(), sep="\n", flush=True)
            if given.record:
                benchmark_scores.record(comparison.measured)
            else:
                failures += comparison.failures()
    named = "; ".join(f"{row.method} on {row.set}, {row.metric}" for row in failures)
    if failures and other:
        sys.exit(f"worse than {given.against}: {named}")
    if failures:
        sys.exit(f"worse, or not recorded: {named}\nThe record may be of another CPU; --against compares on this one.")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("parts", nargs="*", help=", ".join(PARTS))
    parser.add_argument("--sets", nargs="+", default=[], choices=SETS, metavar="SET", help=", ".join(SETS))
    methods = "default, best, or what follows the set in the name of a part, such as detector"
    parser.add_argument("--methods", nargs="+", default=[DEFAULT], metavar="METHOD", help=methods)
    parser.add_argument("--copies", nargs="+", default=[], choices=COPIES, metavar="COPY", help=", ".join(COPIES))
    baseline = parser.add_mutually_exclusive_group()
    baseline.add_argument("--against", metavar="PROGRAM", help="compare with this flowcut, such as the last release's")
    baseline.add_argument("--record", action="store_true", help="write the scores to scores.csv and docs/benchmarks.md")
    given = parser.parse_args()
    if given.sets and given.parts:
        parser.error("give either parts or --sets")
    if not given.sets:
        if given.copies or given.against or given.record or given.methods != [DEFAULT]:
            parser.error("--methods, --copies, --against and --record need --sets")
        given.parts = given.parts or list(PARTS)
    if given.against:
        given.against = shutil.which(given.against) or parser.error(f"--against: {given.against}: no such program")
    if given.copies and not shutil.which("ffmpeg"):
        parser.error("--copies: needs the program ffmpeg")
    for name in given.parts or [run_name(method, clips) for method in given.methods for clips in given.sets]:
        if name not in (PARTS if given.parts else RUNS):
            parser.error(f"{name}: no such {'part' if given.parts else 'method on this set'}; --help lists them")
        run = RUNS.get(name)
        if run and run.clips not in GENERATED and not (videos := given.data / run.clips / "Videos").is_dir():
            parser.error(f"{videos}: no such folder")
    return given


def main() -> None:
    given = arguments()
    runs = Runs(given.data.resolve(), given.out.resolve())
    os.environ["FLOWCUT_MODELS_CACHE"] = str(runs.out / "models")
    # Benchmarks must not register models on the user's own server.
    os.environ.pop("MLFLOW_TRACKING_URI", None)
    if given.sets:
        compare(given, runs)
        return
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
