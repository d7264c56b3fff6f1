from collections.abc import Iterator
from typing import Any

import torch
import transformers as tf
from torchvision.ops import box_iou, masks_to_boxes

CLASSES = ["person"]
DETR, SAM = "facebook/detr-resnet-50", "facebook/sam2.1-hiera-tiny"


def load_tracker(device: str, classes: list[str]) -> Any:
    detect = tf.pipeline("object-detection", DETR, device=device)
    sam, processor = tf.Sam2VideoModel.from_pretrained(SAM).to(device), tf.Sam2VideoProcessor.from_pretrained(SAM)

    @torch.inference_mode()
    def track(frames: Iterator[Any]) -> Iterator[dict[str, Any]]:
        session, scores, boxes = processor.init_video_session(inference_device=device), [], torch.zeros(0, 4)
        for index, rgb in enumerate(frames):
            size, new = rgb.shape[:2], []
            # Every tenth frame, DETR looks for people whom SAM does not follow yet.
            for one in detect(tf.image_transforms.to_pil_image(rgb), threshold=0.97) if index % 10 == 0 else []:
                box = list(one["box"].values())
                if one["label"] == "person" and not (box_iou(torch.tensor([box]), boxes) > 0.3).any():
                    new.append(box)
                    scores.append(one["score"])
            pixels = processor(images=rgb, device=device, return_tensors="pt").pixel_values[0]
            session.add_new_frame(pixels, index)
            if new:
                ids = list(range(len(scores) - len(new), len(scores)))
                processor.add_inputs_to_inference_session(session, index, ids, input_boxes=[new], original_size=size)
            masks = torch.zeros(0, *size, dtype=torch.bool)
            if scores:
                masks = processor.post_process_masks([sam(session, index).pred_masks], [size])[0][:, 0]
            seen = masks.flatten(1).any(1).nonzero()[:, 0].tolist()
            boxes = masks_to_boxes(masks[seen]).cpu()
            found = {"xyxy": boxes, "mask": masks[seen], "tracker_id": seen, "class_id": [0] * len(seen)}
            yield found | {"confidence": [scores[number] for number in seen]}

    return track
