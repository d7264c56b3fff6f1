"""A model of Ultralytics for detection or instance segmentation, such as YOLO11, RT-DETR, YOLOE or YOLO-World.

It detects, and it trains. A trained model is exported to ONNX, so that it needs neither this file nor a pickle.
"""

import math
import os
import shutil
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

# Nothing may be installed or reported.
os.environ["YOLO_OFFLINE"] = "true"
os.environ["YOLO_AUTOINSTALL"] = "false"

from ultralytics import YOLO, YOLOE, YOLOWorld, utils
from ultralytics.utils import USER_CONFIG_DIR, callbacks

FOLDER = Path(__file__).parent


def open_network() -> Any:
    """From a checkpoint, or from an architecture, which the library has itself unless it is in this folder."""
    # The library looks in the working directory, which may have files that are no part of this model.
    directory = os.getcwd()
    os.chdir(FOLDER)
    try:
        return YOLO("weights.pt" if Path("weights.pt").exists() else Path("architecture.txt").read_text())
    finally:
        os.chdir(directory)


NETWORK = open_network()
NAMES = [NETWORK.names[index] for index in range(len(NETWORK.names))]


def takes_words() -> bool:
    """As published, YOLO-World has the classes of COCO, and YOLOE has none. Other checkpoints keep their classes."""
    if isinstance(NETWORK, YOLOWorld):
        return len(NAMES) == 80 and (NAMES[0], NAMES[-1]) == ("person", "toothbrush")
    if isinstance(NETWORK, YOLOE):
        return not (hasattr(NETWORK.model, "pe") or NETWORK.model.model[-1].is_fused)
    return False


CLASSES = None if takes_words() else NAMES
FORMAT = "yolo" if NETWORK.task == "segment" else "yolo-boxes"

# Parameters come from a request, and other texts could name a pickle or a script.
TEXT_PARAMS = ("optimizer", "cache", "amp", "auto_augment", "copy_paste_mode")

# By default, the library keeps 300 or 1,000 detections of an image. Its NMS never considers more candidates than this.
MAX_DETECTIONS = 30_000


def remove_nms_time_limit() -> None:
    """In many releases, NMS gives up after two seconds, and leaves the remaining images of its batch empty."""
    module = getattr(utils, "nms", utils.ops)
    module.non_max_suppression = partial(module.non_max_suppression, max_time_img=math.inf)


def set_words(words: list[str]) -> None:
    # The library downloads its text encoder into the working directory, where it would change the model's digest.
    folder = os.getcwd()
    os.chdir(USER_CONFIG_DIR)
    try:
        NETWORK.set_classes(words)
    except ModuleNotFoundError as error:
        raise ValueError(
            f"text prompts need: pip install git+https://github.com/ultralytics/CLIP.git ({error})"
        ) from error
    finally:
        os.chdir(folder)


def check_task() -> None:
    if NETWORK.task not in ("detect", "segment"):
        raise ValueError(f"its task is {NETWORK.task}, but FlowCut needs detect or segment")


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    check_task()
    if CLASSES is None:
        set_words(classes)
    remove_nms_time_limit()

    def convert(result: Any) -> dict[str, Any]:
        found = {"xyxy": result.boxes.xyxy, "confidence": result.boxes.conf, "class_id": result.boxes.cls}
        if NETWORK.task == "segment":
            found["mask"] = [] if result.masks is None else result.masks.data
        return found

    def detect(images: list[Any]) -> list[dict[str, Any]]:
        # Ultralytics takes arrays as BGR, and gives masks of the image's own size only with retina_masks.
        bgr = [image[..., ::-1].copy() for image in images]
        results = NETWORK.predict(
            bgr, device=device, conf=0.05, max_det=MAX_DETECTIONS, retina_masks=True, verbose=False
        )
        return [convert(result) for result in results]

    return detect


def train(data: Path, out: Path, run: Any) -> None:
    # Only the export needs it, but its absence should not show after hours of training.
    import onnx  # noqa: F401

    check_task()
    for name, value in run.params.items():
        numbers = value if isinstance(value, list) else [value]
        if name not in TEXT_PARAMS and not all(isinstance(number, (int, float)) for number in numbers):
            raise ValueError(f"the parameter {name} must be a number, true, false or a list of numbers")
    weights = Path("training/weights").absolute()
    if run.restored:
        shutil.copytree(run.restored, weights)
    if not (weights / "finished").exists():
        fit(data, weights, run)
    shutil.copy(weights / "best.pt" if (weights / "best.pt").exists() else weights / "last.pt", out / "best.pt")
    utils.torch_utils.strip_optimizer(out / "best.pt")
    Path(YOLO(out / "best.pt").export(format="onnx", dynamic=True, simplify=False)).rename(out / "detector.onnx")


def fit(data: Path, weights: Path, run: Any) -> None:
    def report(trainer: Any) -> None:
        losses = trainer.label_loss_items(trainer.tloss)
        run.log({"train/loss": sum(losses.values()), **losses, **trainer.metrics, **trainer.lr}, trainer.epoch + 1)
        if trainer.stop:
            # The library refuses to resume after the last epoch.
            (weights / "finished").touch()
        run.save(weights)

    def stop_if_asked(trainer: Any) -> None:
        # The library resumes only after a whole epoch, so there is nothing more to save.
        if run.stopping:
            sys.exit()

    # These would open a second run in MLflow, or send the training to other services.
    callbacks.add_integration_callbacks = lambda trainer: None
    network = YOLO(weights / "last.pt") if run.restored else NETWORK
    network.add_callback("on_model_save", report)
    network.add_callback("on_train_batch_end", stop_if_asked)
    # The library would validate the best epoch a second time. FlowCut validates the exported model instead.
    network.add_callback("on_train_start", lambda trainer: setattr(trainer, "final_eval", lambda: None))
    own = {"data": str(data / "data.yaml"), "device": run.device, "save_dir": str(weights.parent), "save": True}
    network.train(**{"plots": False, **run.params, **own, "resume": run.restored is not None})
