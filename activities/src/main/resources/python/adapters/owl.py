"""OWLv2 or OWL-ViT of transformers, which find the objects that words describe."""

import os
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from transformers import AutoModelForZeroShotObjectDetection, AutoProcessor


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = AutoProcessor.from_pretrained(".", trust_remote_code=False)
    network = AutoModelForZeroShotObjectDetection.from_pretrained(".", trust_remote_code=False, use_safetensors=True)
    network.to(device)
    with torch.inference_mode():
        tokens = processor(text=[classes], truncation=True, return_tensors="pt").to(device)
        prompts = getattr(network, network.config.model_type).get_text_features(**tokens).pooler_output

    @torch.inference_mode()
    def detect(images: list[Any]) -> list[dict[str, Any]]:
        # OWLv2 blurs the whole frame before it shrinks it, which is too slow for a CPU that feeds a GPU.
        pixels = [processor(images=image, device=device, return_tensors="pt").pixel_values for image in images]
        feature_map = network.image_embedder(torch.cat(pixels).to(device, network.dtype))[0]
        features = feature_map.flatten(1, 2)
        outputs = SimpleNamespace(
            logits=network.class_predictor(features, prompts.expand(len(images), -1, -1))[0],
            pred_boxes=network.box_predictor(features, feature_map),
        )
        sizes = [image.shape[:2] for image in images]
        results = processor.post_process_grounded_object_detection(outputs, threshold=0.05, target_sizes=sizes)
        return [{"xyxy": one["boxes"], "confidence": one["scores"], "class_id": one["labels"]} for one in results]

    return detect
