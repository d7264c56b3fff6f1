#!/usr/bin/env python3
"""Prints the CPU-seconds a frame of DETR and SAM 2.1 in transformers, without loading and decoding.

tools/benchmarks/transformers_speed.py DATA        as for tools/benchmarks/benchmarks.py
"""

import pathlib
import sys
import time

import cv2
import numpy as np
import torch
from PIL import Image
from transformers import (
    AutoImageProcessor,
    DetrForObjectDetection,
    Sam2Model,
    Sam2Processor,
    Sam2VideoModel,
    Sam2VideoProcessor,
)

from benchmark_runs import DETR, SAM

PERSON = 1
MIN_SCORE = 0.9


@torch.inference_mode()
def detection_seconds(videos: list[pathlib.Path], frames: int) -> float:
    """DETR finds the people of some frames at FlowCut's input size, and SAM segments them in one batch."""
    detr = DetrForObjectDetection.from_pretrained(DETR)
    detr_input = AutoImageProcessor.from_pretrained(DETR, size={"shortest_edge": 480, "longest_edge": 800})
    sam, sam_input = Sam2Model.from_pretrained(SAM), Sam2Processor.from_pretrained(SAM)
    seconds = 0.0
    for video in videos:
        capture = cv2.VideoCapture(str(video))
        for i in range(frames):
            capture.set(cv2.CAP_PROP_POS_FRAMES, int((i + 0.5) / frames * capture.get(cv2.CAP_PROP_FRAME_COUNT)))
            image = cv2.cvtColor(capture.read()[1], cv2.COLOR_BGR2RGB)
            start = time.process_time()
            outputs = detr(**detr_input(images=image, return_tensors="pt"))
            found = detr_input.post_process_object_detection(outputs, MIN_SCORE, [image.shape[:2]])[0]
            boxes = found["boxes"][found["labels"] == PERSON].tolist()
            if boxes:
                prompts = sam_input(images=image, input_boxes=[boxes], return_tensors="pt")
                masks = sam(**prompts, multimask_output=False).pred_masks
                sam_input.post_process_masks(masks, prompts["original_sizes"])
            seconds += time.process_time() - start
    return seconds / frames / len(videos)


def load_tracker() -> tuple[Sam2VideoProcessor, Sam2VideoModel]:
    return Sam2VideoProcessor.from_pretrained(SAM), Sam2VideoModel.from_pretrained(SAM)


@torch.inference_mode()
def follow(
    tracker: tuple[Sam2VideoProcessor, Sam2VideoModel], images: list[np.ndarray], first: np.ndarray
) -> list[np.ndarray]:
    """The label image of each frame, from that of the first. A pixel goes to the object that is surest of it."""
    processor, model = tracker
    objects = [int(number) for number in np.unique(first) if 0 < number < 255]
    numbers = np.array(objects)
    video = [Image.fromarray(image) for image in images]
    session = processor.init_video_session(video=video, inference_device="cpu", dtype=torch.float32)
    processor.add_inputs_to_inference_session(
        inference_session=session, frame_idx=0, obj_ids=objects, input_masks=[first == one for one in objects]
    )
    labels = []
    for output in model.propagate_in_video_iterator(session, start_frame_idx=0):
        masks = processor.post_process_masks([output.pred_masks], original_sizes=[list(first.shape)], binarize=False)
        logits = masks[0][:, 0].numpy()
        labels.append(np.where(logits.max(0) > 0, numbers[logits.argmax(0)], 0))
    return labels


def tracking_seconds(clips: pathlib.Path, clip: str, frames: int) -> float:
    """SAM gets the true masks of the first frame, and follows them."""
    tracker = load_tracker()
    truth = np.array(Image.open(clips / "Annotations" / clip / "00000.png"))
    capture = cv2.VideoCapture(str(clips / "Videos" / f"{clip}.mp4"))
    images = [cv2.cvtColor(capture.read()[1], cv2.COLOR_BGR2RGB) for _ in range(frames)]
    start = time.process_time()
    follow(tracker, images, truth)
    return (time.process_time() - start) / frames


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    data = pathlib.Path(sys.argv[1])
    # More threads would spend CPU time waiting for each other.
    torch.set_num_threads(1)
    print(f"DETR and SAM: {detection_seconds(sorted(data.glob('street/Videos/*.mp4')), 1):.1f}")
    print(f"SAM as a tracker: {tracking_seconds(data / 'davis17', 'blackswan', 8):.1f}")
