#!/usr/bin/env python3
"""Speed and J of FlowCut beside SAM 2.1, which is shown the true object of the first frame.

    tools/compare_with_sam.py DAVIS FRAMES CLIP...

DAVIS has JPEGImages/480p/CLIP and Annotations/480p/CLIP, of which the first FRAMES frames count. Both label the same frames on the same processor; loading SAM's weights does
not count, starting FlowCut does. J is the mean overlap of the object with the truth, the first frame left out. FlowCut's object is the first-ranked
track. Needs numpy, pillow, torch, torchvision and transformers; the weights come from the hub (facebook/sam2.1-hiera-tiny).
"""

import pathlib
import subprocess
import sys
import tempfile
import time

import numpy as np
import torch
from PIL import Image
from transformers import Sam2VideoModel, Sam2VideoProcessor

FLOWCUT = pathlib.Path(__file__).resolve().parent.parent / "flowcut"
WEIGHTS = "facebook/sam2.1-hiera-tiny"


def overlap(masks: list[np.ndarray], truth: list[np.ndarray]) -> float:
    """The mean J of all frames after the first in which there is an object."""
    values = [(mask & true).sum() / (mask | true).sum() for mask, true in list(zip(masks, truth))[1:] if true.any()]
    return float(np.mean(values))


def label(clips: dict[str, list[pathlib.Path]]) -> tuple[dict[str, list[np.ndarray]], float]:
    """The first-ranked track of each clip by FlowCut, and the seconds for all of them."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(temporary)
        for name, pictures in clips.items():
            (folder / "clips" / name).mkdir(parents=True)
            for picture in pictures:
                (folder / "clips" / name / picture.name).symlink_to(picture.resolve())
        start = time.monotonic()
        subprocess.run([FLOWCUT, "label", folder / "clips", "--out", folder / "out", "--quiet", "--set", f"storage.scratch={folder}/scratch"],
                       check=True)
        seconds = time.monotonic() - start
        masks = {name: [np.array(Image.open(file)) == 1 for file in sorted((folder / "out/masks" / name).glob("*.png"))]
                 for name in clips}
        return masks, seconds


def follow(model: Sam2VideoModel, processor: Sam2VideoProcessor, frames: list[Image.Image], first: np.ndarray) -> list[np.ndarray]:
    """The object of the first frame in all frames, by SAM."""
    session = processor.init_video_session(video=frames, inference_device="cpu", dtype=torch.float32)
    processor.add_inputs_to_inference_session(inference_session=session, frame_idx=0, obj_ids=1, input_masks=first)
    size = [[frames[0].height, frames[0].width]]
    with torch.inference_mode():
        return [processor.post_process_masks([output.pred_masks], original_sizes=size)[0][0, 0].numpy() > 0
                for output in model.propagate_in_video_iterator(session, start_frame_idx=0)]


def main() -> None:
    if len(sys.argv) < 4 or not sys.argv[2].isdigit():
        sys.exit(__doc__)
    data, most = pathlib.Path(sys.argv[1]), int(sys.argv[2])
    clips = {name: sorted((data / "JPEGImages/480p" / name).iterdir())[:most] for name in sys.argv[3:]}
    masks, flowcut_seconds = label(clips)
    processor = Sam2VideoProcessor.from_pretrained(WEIGHTS)
    model = Sam2VideoModel.from_pretrained(WEIGHTS).eval()
    count, sam_seconds, scores = 0, 0.0, []
    for name, pictures in clips.items():
        frames = [Image.open(picture).convert("RGB") for picture in pictures]
        truth = [np.array(Image.open(data / "Annotations/480p" / name / f"{picture.stem}.png")) > 0 for picture in pictures]
        start = time.monotonic()
        followed = follow(model, processor, frames, truth[0])
        sam_seconds += time.monotonic() - start
        count += len(frames)
        scores.append((overlap(masks[name], truth), overlap(followed, truth)))
        print(f"{name}: FlowCut {scores[-1][0]:.2f}, SAM {scores[-1][1]:.2f}", flush=True)
    ours, sams = np.mean(scores, axis=0)
    print(f"FlowCut, shown nothing: J {ours:.2f}, {count / flowcut_seconds:.1f} frames/s")
    print(f"SAM 2.1 hiera-tiny, shown the truth of the first frame: J {sams:.2f}, {count / sam_seconds:.2f} frames/s")


if __name__ == "__main__":
    main()
