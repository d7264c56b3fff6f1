"""SAM 3 of transformers, which segments the objects that words describe. FlowCut tracks them."""

import os
from collections.abc import Callable
from typing import Any

# The checkpoint lies in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from transformers import Sam3Model, Sam3Processor


def load(device: str, classes: list[str]) -> Callable[[list[Any]], list[dict[str, Any]]]:
    processor = Sam3Processor.from_pretrained(".", trust_remote_code=False)
    network = Sam3Model.from_pretrained(".", use_safetensors=True)
    network.to(device)
    prompts = [processor(text=name, return_tensors="pt").to(device) for name in classes]

    @torch.inference_mode()
    def segment(image: Any) -> dict[str, Any]:
        # The network takes one class at a time, but the image is encoded only once.
        pixels = processor(images=image, return_tensors="pt").pixel_values.to(device, network.dtype)
        features = network.get_vision_features(pixel_values=pixels)
        boxes, scores, class_ids, masks = [], [], [], []
        for class_id, prompt in enumerate(prompts):
            outputs = network(vision_embeds=features, **prompt)
            [found] = processor.post_process_instance_segmentation(
                outputs, threshold=0.05, target_sizes=[image.shape[:2]]
            )
            boxes += found["boxes"].tolist()
            scores += found["scores"].tolist()
            class_ids += [class_id] * len(found["scores"])
            masks += list(found["masks"].bool().cpu())
        return {"xyxy": boxes, "confidence": scores, "class_id": class_ids, "mask": masks}

    return lambda images: [segment(image) for image in images]
