"""SAM 3's video model of transformers, which segments and tracks the objects that text prompts describe."""

import os
from collections.abc import Callable, Iterator
from typing import Any

# The checkpoint is in this folder, which is the working directory. Nothing may be fetched from the hub.
os.environ["HF_HUB_OFFLINE"] = "1"

import torch
from transformers import Sam3VideoModel, Sam3VideoProcessor


def load_tracker(device: str, classes: list[str]) -> Callable[[Iterator[Any]], Iterator[dict[str, Any]]]:
    # SAM 3's makers run it in bfloat16, which GPUs have from Ampere on.
    has_bfloat16 = device != "cpu" and torch.cuda.get_device_capability(device)[0] >= 8
    dtype = torch.bfloat16 if has_bfloat16 else torch.float32
    processor = Sam3VideoProcessor.from_pretrained(".", trust_remote_code=False)
    network = Sam3VideoModel.from_pretrained(".", use_safetensors=True, dtype=dtype)
    network.to(device)

    @torch.inference_mode()
    def track(frames: Iterator[Any]) -> Iterator[dict[str, Any]]:
        # With the whole window, the model drops a false detection once later frames have shown that it is one.
        session = processor.init_video_session(
            video=list(frames),
            inference_device=device,
            processing_device="cpu",
            video_storage_device="cpu",
            dtype=dtype,
        )
        processor.add_text_prompt(session, classes)
        for outputs in network.propagate_in_video_iterator(session):
            found = processor.postprocess_outputs(session, outputs)
            class_ids = {
                number: classes.index(name)
                for name, numbers in found["prompt_to_obj_ids"].items()
                for number in numbers
            }
            yield {
                "xyxy": found["boxes"],
                # An object that the model has removed may have a negative score.
                "confidence": found["scores"].clamp(0, 1),
                "class_id": [class_ids[number] for number in found["object_ids"].tolist()],
                "mask": found["masks"],
                "tracker_id": found["object_ids"],
            }

    return track
