#!/usr/bin/env python3
"""Makes all shipped networks, from DINOv2 and the footage that sources.csv credits.

    tools/models/make_shipped.py VIDEOS DINOV2 OUT [--install]

VIDEOS is a folder with NAME.mp4 for each line of sources.csv. DINOV2 is model.safetensors of facebook/dinov2-small.
The first pseudo-labels come from motion alone, and no stage reads ground truth or the weights in the program.

Each stage writes a folder of OUT, and a second call goes on at the first stage that has not finished. The networks
end up in OUT/networks/model. Needs requirements.txt and a JDK. FLOWCUT names another program than ./flowcut.
"""

import argparse
import os
import pickle
import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import composites
import crowds
import export_shipped
import instance_dataset
import self_training
import shots
import train_fusion
from context import Context
from dinov2 import Dinov2, StoringDinov2
from export_shipped import SHIPPED, Heads

CHECKOUT = Path(__file__).resolve().parents[2]
FLOWCUT = os.environ.get("FLOWCUT", str(CHECKOUT / "flowcut"))
# Two classes of the tests let the program's own code compute the cues of fusion, and train the instance network.
CUES_WRITER = "io.flowcut.activities.propose.foreground.CuesWriter"
INSTANCE_TRAINER = "io.flowcut.activities.training.session.InstanceTrainer"
CLASS_PATH = (
    "activities/target/test-classes",
    "activities/target/classes",
    "worker/target/lib/*",
    "worker/target/engines/pytorch/*",
)
# The files of the program that hold weights.
WEIGHTS = ("objectness/model.onnx", "fusion/model.onnx", "instances/model.onnx", "instances/model.safetensors")
WITHOUT_TILES = "instances.coarseOnly=true"
# The training shows each image eight times, in batches of eight.
INSTANCE_IMAGES = INSTANCE_STEPS = 3072


@dataclass
class Recipe:
    footage: list[shots.Shot]
    dinov2: Path
    out: Path

    def make(self) -> Path:
        """Runs the stages that have not finished, and returns the folder with all three networks."""
        labels = self.labels("labels-1", [], "features.model=motion")
        heads = self.stage("heads-1", partial(self.train_heads, labels))

        labels = self.labels("labels-2", [heads], WITHOUT_TILES, "instances.without=fusion")
        heads = self.stage("heads-2", partial(self.train_heads, labels))

        fusion = self.fusion("fusion", labels, heads, heads)

        labels = self.labels("labels-3", [heads, fusion], WITHOUT_TILES)
        heads = self.stage("heads-3", partial(self.train_heads, labels))

        images = self.stage("crowds", partial(self.write_crowds, labels, heads))
        dataset = self.stage("crowds-dataset", partial(self.assemble, images))
        instances = self.stage("instances", partial(self.train_instances, dataset, heads))

        last_heads = self.stage("last-heads", partial(self.finish_heads, labels, heads, instances))
        fusion = self.fusion("last-fusion", labels, heads, last_heads)

        self.using([last_heads, fusion, instances])
        return self.out / "networks/model"

    def fusion(self, name: str, labels: Path, objects: Path, heads: Path) -> Path:
        """Trains a fusion network on clips of one round's objects, with the cues that these heads give."""
        clips = self.stage(f"{name}-clips", partial(self.write_clips, labels, objects))
        cues = self.stage(f"{name}-cues", lambda out: self.java([heads], CUES_WRITER, clips / "images", out))
        return self.stage(name, lambda out: export_shipped.export_fusion(train_fusion.train(clips, cues), out))

    def stage(self, name: str, write: Callable[[Path], None], resumes: bool = False) -> Path:
        """Has a folder written, unless that was done before. Only FlowCut can resume a stage that it began."""
        folder, finished = self.out / name, self.out / f"{name}.finished"
        if not finished.exists():
            print(name, flush=True)
            if folder.exists() and not resumes:
                shutil.rmtree(folder)
            folder.mkdir(parents=True, exist_ok=True)
            write(folder)
            finished.touch()
        return folder

    def using(self, stages: list[Path]) -> dict[str, str]:
        """The environment in which Java has the networks of these stages, and fails if it needs any other one."""
        model = self.out / "networks/model"
        if model.exists():
            shutil.rmtree(model)
        for file in (model / name for name in WEIGHTS):
            file.parent.mkdir(parents=True, exist_ok=True)
            file.touch()
        for card in (card for stage in stages for card in stage.glob("*/card.json")):
            shutil.copytree(card.parent, model / card.parent.name, dirs_exist_ok=True)
        # Java looks for a resource on this path before it looks in the program. Settings of the user must not count.
        inherited = {
            name: value
            for name, value in os.environ.items()
            if name.startswith("FLOWCUT_JAVA_") or not name.startswith(("FLOWCUT_", "MLFLOW_"))
        }
        return inherited | {"JDK_JAVA_OPTIONS": f'"-Xbootclasspath/a:{model.parent}"'}

    def flowcut(self, networks: list[Path], arguments: list[object], *settings: str) -> None:
        command = [FLOWCUT, *map(str, arguments), "--quiet", *(f"--set={setting}" for setting in settings)]
        subprocess.run(command, env=self.using(networks), check=True)

    def java(self, networks: list[Path], main_class: str, *arguments: object) -> None:
        if not (CHECKOUT / CLASS_PATH[0] / f"{main_class.replace('.', '/')}.class").exists():
            maven("-Plauncher", "test-compile", "-pl", "activities", "-am")
        if not (CHECKOUT / CLASS_PATH[-1]).parent.exists():
            maven("-f", "worker", "dependency:copy@pytorch")
        path = os.pathsep.join(str(CHECKOUT / part) for part in CLASS_PATH)
        command = ["java", "-XX:+UseParallelGC", "-cp", path, main_class, *map(str, arguments)]
        subprocess.run(command, env=self.using(networks) | {"OMP_WAIT_POLICY": "PASSIVE"}, check=True)

    def labels(self, name: str, networks: list[Path], *settings: str) -> Path:
        videos = [shot.video for shot in self.footage if not shot.is_background]
        # The rounds share a store, so that optical flow is estimated once.
        store = f"storage.uri={self.out / 'artifacts'}"
        return self.stage(
            name, lambda out: self.flowcut(networks, ["label", *videos, "--out", out], store, *settings), resumes=True
        )

    def backbone(self) -> Dinov2:
        return StoringDinov2(self.dinov2, export_shipped.BLOCKS, self.out / "tokens")

    def train_heads(self, labels: Path, out: Path) -> None:
        heads = self_training.learn(self.footage, labels, self.backbone())
        (out / "round.pickle").write_bytes(pickle.dumps(heads))
        export_shipped.export_objectness(self.dinov2, Heads(heads.objectness, heads.objectness, heads.embeddings), out)

    def finish_heads(self, labels: Path, heads: Path, instances: Path, out: Path) -> None:
        context = Context(instances / "instances")
        last = self_training.finish(self.footage, labels, self.backbone(), learned(heads), context)
        export_shipped.export_objectness(self.dinov2, last, out)

    def write_clips(self, labels: Path, heads: Path, out: Path) -> None:
        train_fusion.write_clips(self.footage, labels, learned(heads).material.objects, out)

    def write_crowds(self, labels: Path, heads: Path, out: Path) -> None:
        material = crowds.material(self.footage, labels, self.backbone(), learned(heads).objectness)
        instance_dataset.write(material, INSTANCE_IMAGES, out)

    def assemble(self, images: Path, out: Path) -> None:
        self.flowcut([], ["dataset", "assemble", images, "--out", out], "assembly.valShare=0")

    def train_instances(self, dataset: Path, heads: Path, out: Path) -> None:
        height, width = (composites.PATCH * patches for patches in (crowds.Crowd.ROWS, crowds.Crowd.COLUMNS))
        self.java([heads], INSTANCE_TRAINER, dataset, height, width, INSTANCE_STEPS, out / "training")
        export_shipped.export_instances(out / "training/model", out)


def learned(heads: Path) -> self_training.Round:
    return pickle.loads((heads / "round.pickle").read_bytes())


def maven(*arguments: str) -> None:
    subprocess.run(["./mvnw", "-q", "-B", *arguments], cwd=CHECKOUT, check=True)


def main(given: list[str]) -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("videos", "dinov2", "out"):
        parser.add_argument(name, type=Path, metavar=name.upper())
    parser.add_argument("--install", action="store_true", help="copy the networks into this checkout's program")
    options = parser.parse_args(given)
    # Wrong weights are refused before any video is labelled.
    Dinov2(options.dinov2, export_shipped.BLOCKS)
    recipe = Recipe(shots.listed(options.videos.resolve()), options.dinov2, options.out.resolve())
    try:
        networks = recipe.make()
    except subprocess.CalledProcessError as error:
        raise SystemExit(f"{error.cmd[0]}: failed with exit code {error.returncode}") from error
    if options.install:
        shutil.copytree(networks, SHIPPED, ignore=shutil.ignore_patterns("golden"), dirs_exist_ok=True)


if __name__ == "__main__":
    main(sys.argv[1:])
