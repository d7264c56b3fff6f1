#!/usr/bin/env python3
"""Labels the benchmark clips, trains models on the labels, and prints the metrics of docs/benchmarks.md.

    tools/benchmarks.py DATA OUT [RUN...]

DATA has the folders davis17, third, fixed, grey and street. Each has Videos/CLIP.mp4 and Annotations/CLIP/FRAME.png;
street also has gt/CLIP.txt in the MOTChallenge format. All metrics come from flowcut evaluate. Without RUN it makes all
runs, which takes hours on two cores. A second call reuses what OUT has. FLOWCUT names another program than ./flowcut.
"""

import argparse
import json
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from measure import FLOWCUT, flowcut

SAM = "facebook/sam2.1-hiera-tiny"
DETR = "facebook/detr-resnet-50"
TRAINING = ("--set", "training.steps=1000", "--set", "training.learningRate=0.001")


class Run(NamedTuple):
    clips: str
    options: str = ""
    downloads: tuple[str, ...] = ()
    # The run on whose labels a model is trained, which then labels the clips.
    teacher: str = ""
    prompted: bool = False
    videos: str = "*"


RUNS = {
    **{clips: Run(clips) for clips in ("davis17", "third", "fixed", "grey", "street")},
    "street-coarse": Run("street", "--set instances.coarseOnly=true"),
    "davis17-sam": Run("davis17", "--preset best", (SAM,)),
    "third-sam": Run("third", "--preset best", (SAM,)),
    "street-detector": Run("street", "--detector detr-resnet-50 --classes person", (SAM, DETR)),
    "davis17-detector": Run("davis17", "--detector detr-resnet-50 --preset best", (SAM, DETR)),
    "davis17-prompts": Run("davis17", downloads=(SAM,), prompted=True),
    "street-prompts": Run("street", downloads=(SAM,), prompted=True, videos="MOT*"),
    "street-model": Run("street", teacher="street"),
    "street-detector-model": Run("street", teacher="street-detector", videos="MOT*"),
    "davis17-model": Run("davis17", teacher="davis17"),
    "davis17-model-all-frames": Run("davis17", "--set prediction.rate=1000", teacher="davis17"),
    "third-unseen": Run("third", teacher="davis17"),
    "fixed-unseen": Run("fixed", teacher="street"),
}


def write_prompts(clips: Path, videos: list[Path], folder: Path) -> Path:
    """The true boxes of every tenth frame, or where there are none, the true masks of the first frame."""
    folder.mkdir(parents=True, exist_ok=True)
    for video in videos:
        boxes = clips / "gt" / f"{video.stem}.txt"
        if boxes.exists():
            lines = boxes.read_text().splitlines(keepends=True)
            (folder / boxes.name).write_text("".join(line for line in lines if int(line.split(",")[0]) % 10 == 1))
        else:
            first = min((clips / "Annotations" / video.stem).glob("*.png"))
            (folder / video.stem).mkdir(exist_ok=True)
            shutil.copyfile(first, folder / video.stem / first.name)
    return folder


def train(teacher: str, data: Path, out: Path) -> Path:
    dataset, training = out / teacher / "dataset", out / teacher / "training"
    if not (training / "training.json").exists():
        labels = label(teacher, data, out)
        flowcut("dataset", "assemble", labels, "--out", dataset, "--set", "assembly.valShare=0", "-q")
        flowcut("train", "--data", dataset, "--out", training, *TRAINING, "-q")
    return training / "model"


def label(name: str, data: Path, out: Path) -> Path:
    run, folder = RUNS[name], out / name
    labels = folder / "labels"
    if (labels / "report.html").exists():
        return labels
    videos = sorted((data / run.clips / "Videos").glob(run.videos))
    cache = ("--set", f"models.cache={out}/models")
    for model in run.downloads:
        if not (out / "models" / Path(model).name).exists():
            flowcut("models", "add", model, *cache)
    command = ["predict", "--model", str(train(run.teacher, data, out))] if run.teacher else ["label"]
    if run.prompted:
        command += ["--prompts", str(write_prompts(data / run.clips, videos, folder / "prompts"))]
    resumed = labels.exists()
    # With a scratch folder of its own, no run gains time from another one.
    scratch = ("--set", f"storage.scratch={folder}/scratch")
    cost = flowcut(*command, *videos, "--out", labels, *run.options.split(), *cache, *scratch, "-q")
    shutil.rmtree(folder / "scratch")
    if not resumed:
        frames = json.loads((labels / "run.json").read_text())["counts"]["frames"]
        costs = {"CPU-seconds a frame": cost.cpu_seconds / frames, "MiB": round(cost.mebibytes)}
        (folder / "cost.json").write_text(json.dumps(costs))
    return labels


def show(title: str, metrics: str) -> None:
    numbers = {key: value for key, value in json.loads(metrics).items() if isinstance(value, int | float)}
    print(f"  {title}:", ", ".join(f"{key} {round(value, 3)}" for key, value in numbers.items()), flush=True)


def evaluate(kind: str, truth: Path, predicted: Path) -> None:
    command = [FLOWCUT, "evaluate", *kind.split(), "--gt", str(truth), "--pred", str(predicted), "--json"]
    show(kind, subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()[-1])


def report(name: str, data: Path, out: Path) -> None:
    print(name, flush=True)
    run, labels = RUNS[name], label(name, data, out)
    truth = data / run.clips
    if run.clips == "street":
        evaluate("mot", truth, labels)
        evaluate("mot --masks", truth, labels)
    else:
        evaluate("tracks", truth, labels / "masks")
    if run.clips == "davis17":
        evaluate("davis --semi-supervised" if run.prompted else "davis", truth / "Annotations", labels / "masks")
    if (cost := out / name / "cost.json").exists():
        show("cost", cost.read_text())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("runs", nargs="*", default=list(RUNS), help=", ".join(RUNS))
    given = parser.parse_args()
    for name in given.runs:
        if name not in RUNS:
            parser.error(f"{name}: no such run; --help lists them")
        if not (videos := given.data / RUNS[name].clips / "Videos").is_dir():
            parser.error(f"{videos}: no such folder")
    for name in given.runs:
        report(name, given.data.resolve(), given.out.resolve())


if __name__ == "__main__":
    main()
