"""The labelling jobs and trainings behind the numbers and images of the documents."""

import hashlib
import os
import shutil
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from benchmark_copies import COPIES, write_copy
from benchmark_generated import GENERATED, write_generated
from benchmark_inputs import write_examples, write_prompts
from benchmark_sets import SETS
from measure import FLOWCUT, Cost, flowcut

SAM = "facebook/sam2.1-hiera-tiny"
DETR = "facebook/detr-resnet-50"
SIGLIP = "google/siglip2-base-patch16-224"
DINOV2 = "facebook/dinov2-small"
CLASSES = "swan,bicycle,person,car,cow,horse,rope,surfboard,dog,motorbike,pig,gun"
CUTS = "--preset paper-cpu"
FLOW_IMAGE = f"{CUTS} --set features.flowImage=true --set ncut.tau=0.35"
TRAININGS = {"training": "", "short-training": "--set training.steps=1000 --set training.learningRate=0.001"}


class Run(NamedTuple):
    clips: str
    options: str = ""
    downloads: tuple[str, ...] = ()
    videos: str = "*"
    # The run on whose labels a model is trained, which then labels the clips.
    teacher: str = ""
    # The key of its options in TRAININGS.
    training: str = "training"
    # The run whose artifacts this one starts with.
    reuses: str = ""
    # What is made from the ground truth: "prompts", "crops" or "masks".
    given: str = ""


# The default's run has the name of its set, and that of another method is SET-METHOD.
RUNS = {
    **{name: Run(name) for name in SETS},
    **{f"{name}-best": Run(name, "--preset best", (SAM,)) for name in SETS},
    **{f"{name}-tiled": Run(name, "--set instances.alwaysTiled=true", reuses=name) for name in ("davis17", "third")},
    "street-coarse": Run("street", "--set instances.coarseOnly=true", reuses="street"),
    **{
        f"davis17-score-{score}": Run("davis17", f"--set matching.minTrackScore={score}", reuses="davis17")
        for score in (0, 0.5, 0.7)
    },
    "davis17-text": Run("davis17", f"--classes {CLASSES}", (SIGLIP,), reuses="davis17"),
    "davis17-crops": Run("davis17", given="crops", reuses="davis17"),
    "davis17-masks": Run("davis17", given="masks", reuses="davis17"),
    "street-detector": Run("street", "--detector detr-resnet-50 --classes person", (SAM, DETR)),
    "davis17-detector": Run("davis17", "--detector detr-resnet-50 --preset best", (SAM, DETR), reuses="davis17-best"),
    "davis17-prompts": Run("davis17", downloads=(SAM,), given="prompts"),
    "street-prompts": Run("street", downloads=(SAM,), given="prompts", videos="MOT*"),
    "davis17-cuts": Run("davis17", CUTS),
    "davis17-cuts-appearance": Run("davis17", f"{CUTS} --set ncut.alpha=1", reuses="davis17-cuts"),
    "davis17-cuts-motion": Run("davis17", f"{CUTS} --set ncut.alpha=0", reuses="davis17-cuts"),
    "davis17-cuts-flow-image": Run("davis17", FLOW_IMAGE),
    "davis17-cuts-flow-image-alone": Run(
        "davis17", f"{FLOW_IMAGE} --set ncut.alpha=0", reuses="davis17-cuts-flow-image"
    ),
    "davis17-cuts-dinov2": Run(
        "davis17", f"{CUTS} --set features.model=dinov2-small --set features.size=auto --set ncut.tau=0.2", (DINOV2,)
    ),
    "street-model": Run("street", teacher="street"),
    "street-model-short": Run("street", teacher="street", training="short-training"),
    "street-model-second": Run("street", teacher="street-model-short", training="short-training"),
    "street-detector-model": Run("street", teacher="street-detector", training="short-training", videos="MOT*"),
    "davis17-model": Run("davis17", teacher="davis17"),
    "davis17-model-all-frames": Run("davis17", "--set prediction.rate=1000", teacher="davis17"),
    "davis17-model-rate-4": Run("davis17", "--set prediction.rate=4", teacher="davis17"),
    "third-unseen": Run("third", teacher="davis17"),
    "fixed-unseen": Run("fixed", teacher="street"),
}


def run_of(name: str) -> tuple[Run, str]:
    """A name of RUNS may be followed by the one of COPIES that is labelled in place of its clips."""
    run, _, copy = name.rpartition("-")
    return (RUNS[run], copy) if copy in COPIES else (RUNS[name], "")


@dataclass
class Runs:
    """Makes each run when it is first needed, in a folder of its name. FlowCut reuses the steps that it finds there."""

    data: Path
    out: Path
    program: str = FLOWCUT
    # None stands for the environment of this process.
    environment: dict[str, str] | None = None
    made: set[Path] = field(default_factory=set)

    def by(self, program: str) -> "Runs":
        """The same runs by another version. It shares no stored step or model, and gets no setting that is on trial."""
        out = self.out / "against" / hashlib.sha256(os.fsencode(Path(program).resolve())).hexdigest()[:8]
        environment = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith("FLOWCUT_") or name.startswith(("FLOWCUT_JAVA_", "FLOWCUT_MODELS_"))
        }
        return Runs(self.data, out, program, environment | {"FLOWCUT_MODELS_CACHE": str(out / "models")})

    def flowcut(self, *arguments: object) -> Cost:
        return flowcut(*arguments, program=self.program, environment=self.environment)

    def download(self, model: str) -> None:
        if not (self.out / "models" / Path(model).name).exists():
            self.flowcut("models", "add", model)

    def clips(self, name: str) -> Path:
        """The folder with the videos and the ground truth of a run."""
        run, copy = run_of(name)
        original = self.data / run.clips
        if run.clips in GENERATED:
            original = write_generated(run.clips, self.out / run.clips / "clips")
        return write_copy(original, copy, self.out / f"{run.clips}-{copy}" / "clips") if copy else original

    def model(self, teacher: str, kind: str = "training") -> Path:
        dataset, training = self.out / teacher / "dataset", self.out / teacher / kind
        if training not in self.made:
            self.made.add(training)
            labels = self.labels(teacher)
            self.flowcut("dataset", "assemble", labels, "--out", dataset, "--set", "assembly.valShare=0", "-q")
            self.flowcut("train", "--data", dataset, "--out", training, *TRAININGS[kind].split(), "-q")
        return training / "model"

    def labels(self, name: str) -> Path:
        (run, copy), folder = run_of(name), self.out / name
        labels, clips = folder / "labels", self.clips(name)
        if labels in self.made:
            return labels
        self.made.add(labels)
        for model in run.downloads:
            self.download(model)
        videos = sorted((clips / "Videos").glob(run.videos))
        command: list[object] = ["label"]
        if run.teacher:
            command = ["predict", "--model", self.model(run.teacher, run.training)]
        if run.given == "prompts":
            command += ["--prompts", write_prompts(clips, videos, folder / "prompts")]
        elif run.given:
            command += ["--examples", write_examples(clips, folder / "examples", run.given == "masks")]
        if run.reuses and not copy:
            store = ".flowcut/artifacts"
            shutil.copytree(self.labels(run.reuses) / store, labels / store, dirs_exist_ok=True)
        self.flowcut(*command, *videos, "--out", labels, *run.options.split(), "-q")
        return labels
