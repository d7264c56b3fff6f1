"""Reads exports with TrackEval and Ultralytics, and prints TrackEval's metrics as a last line of JSON.

    trackers.py FOLDER

FOLDER holds the labels, their exports below exports/, and ground truth in truth/mot and truth/mots.
"""

import json
import sys
from pathlib import Path

import numpy as np
from PIL import Image
from pycocotools import mask as rle
from trackeval.datasets import MotChallenge2DBox, MOTSChallenge
from trackeval.metrics import CLEAR, HOTA, Identity
from ultralytics.data.dataset import YOLODataset
from ultralytics.utils import YAML

folder = Path(sys.argv[1])
QUIET = {"PRINT_CONFIG": False}
videos = sorted(path.name for path in (folder / "labels/masks").iterdir())


def masks_of(video: str, frame: int) -> dict[int, np.ndarray]:
    image = np.array(Image.open(folder / f"labels/masks/{video}/{frame:05d}.png"))
    return {int(track): image == track for track in np.unique(image) if track}


def box_of(mask: np.ndarray) -> np.ndarray:
    return np.array(rle.toBbox(rle.encode(np.asfortranarray(mask))))


def score(kind: str, truth: str) -> dict[str, dict[str, float]]:
    config = {
        "GT_FOLDER": str(folder / truth),
        "TRACKERS_FOLDER": str(folder / "exports"),
        "TRACKERS_TO_EVAL": [kind],
        "TRACKER_SUB_FOLDER": "",
        "SKIP_SPLIT_FOL": True,
        "SEQ_INFO": dict.fromkeys(videos),
    }
    dataset = (MotChallenge2DBox if kind == "mot" else MOTSChallenge)(config | QUIET)
    sequences = {}
    for video in videos:
        raw = dataset.get_raw_seq_data(kind, video)
        for frame, (tracks, shapes) in enumerate(zip(raw["tracker_ids"], raw["tracker_dets"], strict=True)):
            masks = masks_of(video, frame)
            assert list(tracks) == list(masks), (kind, video, frame)
            for shape, mask in zip(shapes, masks.values(), strict=True):
                assert (
                    shape == np.add(box_of(mask), [1, 1, 0, 0]) if kind == "mot" else rle.decode(shape) == mask
                ).all()
        sequences[video] = dataset.get_preprocessed_seq_data(raw, "pedestrian")
        assert sequences[video]["num_tracker_dets"] > 0
    found: dict[str, dict[str, float]] = {name: {} for name in [*videos, "all"]}
    for metric, names in (
        (HOTA(), "HOTA DetA AssA"),
        (CLEAR(QUIET), "MOTA CLR_Re CLR_Pr IDSW"),
        (Identity(QUIET), "IDF1"),
    ):
        results = {video: metric.eval_sequence(data) for video, data in sequences.items()}
        for video, result in (results | {"all": metric.combine_sequences(results)}).items():
            found[video] |= {name: float(np.mean(result[name])) for name in names.split()}
    return found


def read_yolo() -> None:
    root = folder / "exports/yolo-boxes"
    data, images = YAML.load(root / "data.yaml"), 0
    for side in "train", "val":
        for label in YOLODataset(img_path=str(root / data[side]), data=data, task="detect", augment=False).labels:
            video, frame = Path(label["im_file"]).stem.rsplit("_", 1)
            boxes = label["bboxes"] * np.tile(label["shape"][::-1], 2)
            boxes[:, :2] -= boxes[:, 2:] / 2
            expected = sorted(box_of(mask).tolist() for mask in masks_of(video, int(frame)).values())
            assert sorted(boxes.round(2).tolist()) == expected and not label["segments"] and not label["cls"].any()
            images += 1
    assert images == len(list(folder.glob("labels/masks/*/*.png")))


read_yolo()
scores = {kind: score(kind, f"truth/{kind}") for kind in ("mot", "mots")}
print(json.dumps(scores | {"mot-gt": score("mot", "exports/mot-gt")}))
