"""A model of Ultralytics for detection or instance segmentation, such as YOLO11 or RT-DETR."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched, installed or reported.
os.environ["YOLO_OFFLINE"] = "true"
os.environ["YOLO_AUTOINSTALL"] = "false"

from ultralytics import YOLO

NETWORK = YOLO("weights.pt")
CLASSES = [NETWORK.names[index] for index in range(len(NETWORK.names))]


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    if NETWORK.task not in ("detect", "segment"):
        raise ValueError(f"its task is {NETWORK.task}, but FlowCut needs detect or segment")

    def convert(result: Any) -> dict[str, Any]:
        found = {"xyxy": result.boxes.xyxy, "confidence": result.boxes.conf, "class_id": result.boxes.cls}
        if NETWORK.task == "segment":
            found["mask"] = [] if result.masks is None else result.masks.data.bool()
        return found

    def detect(images: list[Any]) -> list[dict[str, Any]]:
        # Ultralytics takes arrays as BGR, and gives masks of the image's own size only with retina_masks.
        bgr = [image[..., ::-1].copy() for image in images]
        results = NETWORK.predict(bgr, device=device, conf=0.05, retina_masks=True, verbose=False)
        return [convert(result) for result in results]

    return detect
