"""Mask2Former of transformers, trained for instance segmentation."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from torch.nn.functional import interpolate
from transformers import AutoConfig, AutoImageProcessor, Mask2FormerForUniversalSegmentation

CONFIG = AutoConfig.from_pretrained(".", trust_remote_code=False)
CLASSES = [CONFIG.id2label.get(index, "N/A") for index in range(max(CONFIG.id2label) + 1)]

THRESHOLD = 0.05

# The published checkpoints name a size of 384x384, but their makers run them at the size that is usual for COCO.
CONVERTED_SIZE = {"height": 384, "width": 384}
MAKERS_SIZE = {"shortest_edge": 800, "longest_edge": 1333}


class Masks:
    """Enlarges some masks when FlowCut reads them. Enlarged at once, the masks of a batch can take many gigabytes."""

    def __init__(self, logits: Any, size: tuple[int, int]) -> None:
        self.logits = logits
        self.shape = (len(logits), *size)

    def __len__(self) -> int:
        return len(self.logits)

    def __getitem__(self, some: slice) -> Any:
        logits = self.logits[some][:, None]
        return interpolate(logits, self.shape[1:], mode="bilinear")[:, 0] > 0


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = AutoImageProcessor.from_pretrained(".", trust_remote_code=False)
    size = MAKERS_SIZE if dict(processor.size) == CONVERTED_SIZE else dict(processor.size)
    network = Mask2FormerForUniversalSegmentation.from_pretrained(".", use_safetensors=True)
    network.to(device)

    @torch.inference_mode()
    def segment(image: Any) -> dict[str, Any]:
        inputs = processor(images=image, size=size, device=device, return_tensors="pt")
        outputs = network(**inputs.to(device, network.dtype))
        # The library's post-processing is not used, since it takes every mask through 384x384 pixels.
        probabilities = outputs.class_queries_logits[0].float().softmax(-1)[:, :-1]
        scores, pairs = probabilities.flatten().topk(len(probabilities))
        logits = outputs.masks_queries_logits[0, pairs // probabilities.shape[1]].float()
        inside = logits > 0
        scores = scores * (logits.sigmoid() * inside).sum((1, 2)) / inside.sum((1, 2)).clamp(min=1)
        kept = scores >= THRESHOLD
        height, width = image.shape[:2]
        return {
            # FlowCut takes the boxes from the masks.
            "xyxy": [[0, 0, width, height]] * int(kept.sum()),
            "confidence": scores[kept],
            "class_id": pairs[kept] % probabilities.shape[1],
            "mask": Masks(logits[kept], (height, width)),
        }

    return lambda images: [segment(image) for image in images]
