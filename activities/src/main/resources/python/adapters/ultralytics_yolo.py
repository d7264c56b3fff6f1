"""A model of Ultralytics for detection or instance segmentation, such as YOLO11, RT-DETR, YOLOE or YOLO-World."""

import math
import os
from collections.abc import Callable
from functools import partial
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be installed or reported.
os.environ["YOLO_OFFLINE"] = "true"
os.environ["YOLO_AUTOINSTALL"] = "false"

from ultralytics import YOLO, YOLOE, YOLOWorld, utils
from ultralytics.utils import USER_CONFIG_DIR

NETWORK = YOLO("weights.pt")
NAMES = [NETWORK.names[index] for index in range(len(NETWORK.names))]


def takes_words() -> bool:
    """As published, YOLO-World has the classes of COCO, and YOLOE has none. Other checkpoints keep their classes."""
    if isinstance(NETWORK, YOLOWorld):
        return len(NAMES) == 80 and (NAMES[0], NAMES[-1]) == ("person", "toothbrush")
    if isinstance(NETWORK, YOLOE):
        return not (hasattr(NETWORK.model, "pe") or NETWORK.model.model[-1].is_fused)
    return False


CLASSES = None if takes_words() else NAMES

# By default, the library keeps 300 or 1,000 detections of an image. Its NMS never considers more candidates than this.
MAX_DETECTIONS = 30_000


class Masks:
    """Gives each mask the size of its image when FlowCut reads it. All masks of a crowded batch can take gigabytes."""

    def __init__(self, masks: Any) -> None:
        self.masks = masks

    def __len__(self) -> int:
        return len(self.masks)

    def __getitem__(self, index: int) -> Any:
        return self.masks[index].data[0].bool()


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


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    if NETWORK.task not in ("detect", "segment"):
        raise ValueError(f"its task is {NETWORK.task}, but FlowCut needs detect or segment")
    if CLASSES is None:
        set_words(classes)
    remove_nms_time_limit()

    def convert(result: Any) -> dict[str, Any]:
        found = {"xyxy": result.boxes.xyxy, "confidence": result.boxes.conf, "class_id": result.boxes.cls}
        if NETWORK.task == "segment":
            found["mask"] = [] if result.masks is None else Masks(result.masks)
        return found

    def detect(images: list[Any]) -> list[dict[str, Any]]:
        # Ultralytics takes arrays as BGR, and gives masks of the image's own size only with retina_masks.
        bgr = [image[..., ::-1].copy() for image in images]
        results = NETWORK.predict(
            bgr, device=device, conf=0.05, max_det=MAX_DETECTIONS, retina_masks=True, verbose=False
        )
        return [convert(result) for result in results]

    return detect
