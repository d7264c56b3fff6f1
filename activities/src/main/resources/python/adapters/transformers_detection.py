"""A detector of transformers with fixed classes, such as DETR, RT-DETR or D-FINE."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from transformers import AutoConfig, AutoImageProcessor, AutoModelForObjectDetection

CONFIG = AutoConfig.from_pretrained(".", trust_remote_code=False)
CLASSES = [CONFIG.id2label.get(index, "N/A") for index in range(max(CONFIG.id2label) + 1)]


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = AutoImageProcessor.from_pretrained(".", trust_remote_code=False)
    network = AutoModelForObjectDetection.from_pretrained(".", trust_remote_code=False, use_safetensors=True)
    network.to(device)

    @torch.inference_mode()
    def detect(images: list[Any]) -> list[dict[str, Any]]:
        inputs = processor(images=images, device=device, return_tensors="pt")
        outputs = network(**inputs.to(device, network.dtype))
        sizes = [image.shape[:2] for image in images]
        results = processor.post_process_object_detection(outputs, threshold=0.05, target_sizes=sizes)
        return [{"xyxy": one["boxes"], "confidence": one["scores"], "class_id": one["labels"]} for one in results]

    return detect
