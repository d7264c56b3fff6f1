"""SAM 3 of transformers, which segments the objects that words describe. FlowCut tracks them."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from torch.nn.functional import interpolate
from transformers import Sam3Model, Sam3Processor

THRESHOLD = 0.05


class Masks:
    """Enlarges each mask when FlowCut reads it. Enlarged at once, the masks of a batch can take many gigabytes."""

    def __init__(self, logits: Any, size: tuple[int, int]) -> None:
        self.logits = logits
        self.size = size

    def __len__(self) -> int:
        return len(self.logits)

    def __getitem__(self, index: int) -> Any:
        return interpolate(self.logits[index][None, None].float().sigmoid(), self.size, mode="bilinear")[0, 0] > 0.5


def has_bfloat16(device: str) -> bool:
    """SAM 3's makers run it in bfloat16, which GPUs have from Ampere on."""
    return device != "cpu" and torch.cuda.get_device_capability(device)[0] >= 8


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = Sam3Processor.from_pretrained(".", trust_remote_code=False)
    network = Sam3Model.from_pretrained(".", use_safetensors=True)
    network.to(device)
    precision = torch.autocast(torch.device(device).type, torch.bfloat16, enabled=has_bfloat16(device))

    @torch.inference_mode()
    def encode(name: str) -> dict[str, Any]:
        tokens = processor(text=name, return_tensors="pt").to(device)
        return {"text_embeds": network.get_text_features(**tokens), "attention_mask": tokens.attention_mask}

    with precision:
        prompts = [encode(name) for name in classes]

    @torch.inference_mode()
    def segment(image: Any) -> dict[str, Any]:
        # The network takes one class at a time, but the image is encoded only once.
        pixels = processor(images=image, return_tensors="pt").pixel_values.to(device, network.dtype)
        features = network.get_vision_features(pixel_values=pixels)
        scores, class_ids, logits = [], [], []
        for class_id, prompt in enumerate(prompts):
            outputs = network(vision_embeds=features, **prompt)
            confidence = outputs.pred_logits[0].float().sigmoid() * outputs.presence_logits[0].float().sigmoid()
            kept = confidence > THRESHOLD
            scores += confidence[kept].tolist()
            class_ids += [class_id] * int(kept.sum())
            logits += list(outputs.pred_masks[0, kept])
        height, width = image.shape[:2]
        # FlowCut takes the boxes from the masks.
        boxes = [[0, 0, width, height]] * len(scores)
        return {"xyxy": boxes, "confidence": scores, "class_id": class_ids, "mask": Masks(logits, (height, width))}

    def detect(images: list[Any]) -> list[dict[str, Any]]:
        with precision:
            return [segment(image) for image in images]

    return detect
