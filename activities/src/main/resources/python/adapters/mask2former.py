"""Mask2Former of transformers, trained for instance segmentation."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from torchvision.ops import masks_to_boxes
from transformers import AutoConfig, AutoImageProcessor, Mask2FormerForUniversalSegmentation

CONFIG = AutoConfig.from_pretrained(".", trust_remote_code=False)
CLASSES = [CONFIG.id2label.get(index, "N/A") for index in range(max(CONFIG.id2label) + 1)]


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = AutoImageProcessor.from_pretrained(".", trust_remote_code=False)
    network = Mask2FormerForUniversalSegmentation.from_pretrained(".", use_safetensors=True)
    network.to(device)

    @torch.inference_mode()
    def segment(image: Any) -> dict[str, Any]:
        outputs = network(**processor(images=image, return_tensors="pt").to(device, network.dtype))
        [result] = processor.post_process_instance_segmentation(
            outputs, threshold=0.05, target_sizes=[image.shape[:2]], return_binary_maps=True
        )
        segments = result["segments_info"]
        masks = result["segmentation"].bool().cpu() if segments else torch.zeros(0, *image.shape[:2], dtype=torch.bool)
        return {
            "xyxy": masks_to_boxes(masks),
            "confidence": [segment["score"] for segment in segments],
            "class_id": [segment["label_id"] for segment in segments],
            "mask": masks,
        }

    # One image at a time, since the library enlarges the masks of all queries as floats.
    return lambda images: [segment(image) for image in images]
