"""SAM 3 of transformers, which segments the objects that words describe. FlowCut tracks them."""

import os
from collections.abc import Callable
from functools import cache
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from torch.nn.functional import interpolate
from transformers import Sam3Model, Sam3Processor

THRESHOLD = 0.05


class Masks:
    """Enlarges some masks when FlowCut reads them. Enlarged at once, the masks of a batch can take many gigabytes."""

    def __init__(self, logits: Any, size: tuple[int, int]) -> None:
        self.logits = logits
        self.shape = (len(logits), *size)

    def __len__(self) -> int:
        return len(self.logits)

    def __getitem__(self, some: slice) -> Any:
        logits = self.logits[some][:, None].float()
        return interpolate(logits.sigmoid(), self.shape[1:], mode="bilinear")[:, 0] > 0.5


def has_bfloat16(device: str) -> bool:
    """SAM 3's makers run it in bfloat16, which GPUs have from Ampere on."""
    return device != "cpu" and torch.cuda.get_device_capability(device)[0] >= 8


def batch_size(device: str) -> int:
    """A CPU gains nothing by a batch. An image has 5,184 tokens, so a few of them keep a GPU busy."""
    return 1 if device == "cpu" else 4


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = Sam3Processor.from_pretrained(".", trust_remote_code=False)
    network = Sam3Model.from_pretrained(".", use_safetensors=True)
    network.to(device)
    precision = torch.autocast(torch.device(device).type, torch.bfloat16, enabled=has_bfloat16(device))

    @cache
    @torch.inference_mode()
    def prompt(name: str, images: int) -> dict[str, Any]:
        tokens = processor(text=[name] * images, return_tensors="pt").to(device)
        return {"text_embeds": network.get_text_features(**tokens), "attention_mask": tokens.attention_mask}

    @torch.inference_mode()
    def segment(images: list[Any]) -> list[dict[str, Any]]:
        # The network takes one class at a time, but the images are encoded only once.
        pixels = processor(images=images, device=device, return_tensors="pt").pixel_values
        features = network.get_vision_features(pixel_values=pixels.to(device, network.dtype))
        parts = []
        for class_id, name in enumerate(classes):
            outputs = network(vision_embeds=features, **prompt(name, len(images)))
            confidence = outputs.pred_logits.float().sigmoid() * outputs.presence_logits.float().sigmoid()
            kept = (confidence > THRESHOLD).nonzero(as_tuple=True)
            parts.append((kept[0], torch.full_like(kept[0], class_id), confidence[kept], outputs.pred_masks[kept]))
        owners, class_ids, scores, logits = (torch.cat(part) for part in zip(*parts))
        height, width = images[0].shape[:2]
        return [
            {
                # FlowCut takes the boxes from the masks.
                "xyxy": [[0, 0, width, height]] * len(own),
                "confidence": scores[own],
                "class_id": class_ids[own],
                "mask": Masks(logits[own], (height, width)),
            }
            for own in ((owners == index).nonzero()[:, 0] for index in range(len(images)))
        ]

    def detect(images: list[Any]) -> list[dict[str, Any]]:
        size = batch_size(device)
        batches = [images[first : first + size] for first in range(0, len(images), size)]
        with precision:
            return [result for batch in batches for result in segment(batch)]

    return detect
