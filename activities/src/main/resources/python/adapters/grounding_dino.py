"""Grounding DINO of transformers, which finds the objects that words describe."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from transformers import AutoModelForZeroShotObjectDetection, AutoProcessor

THRESHOLD = 0.05


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = AutoProcessor.from_pretrained(".", trust_remote_code=False)
    network = AutoModelForZeroShotObjectDetection.from_pretrained(".", trust_remote_code=False, use_safetensors=True)
    network.to(device)

    # The network scores the tokens of one text, and the library names a box by a phrase that may mix several classes.
    # So a box gets the class that has its best token.
    text = " ".join(f"{name.lower()}." for name in classes)
    spans, start = [], 1
    for name in classes:
        end = start + len(processor.tokenizer.tokenize(name.lower()))
        spans.append(slice(start, end))
        start = end + 1
    if start >= network.config.max_text_len:
        raise ValueError(f"the classes have {start + 1} tokens, but the network takes {network.config.max_text_len}")

    @torch.inference_mode()
    def detect(images: list[Any]) -> list[dict[str, Any]]:
        inputs = processor(images=images, text=[text] * len(images), device=device, return_tensors="pt")
        outputs = network(**inputs.to(device, network.dtype))
        sizes = [image.shape[:2] for image in images]
        results = processor.post_process_grounded_object_detection(outputs, threshold=THRESHOLD, target_sizes=sizes)
        found = []
        for index, one in enumerate(results):
            logits = outputs.logits[index]
            kept = logits[logits.sigmoid().amax(-1) > THRESHOLD]
            class_id = torch.stack([kept[:, span].amax(-1) for span in spans], -1).argmax(-1)
            found.append({"xyxy": one["boxes"], "confidence": one["scores"], "class_id": class_id})
        return found

    return detect
