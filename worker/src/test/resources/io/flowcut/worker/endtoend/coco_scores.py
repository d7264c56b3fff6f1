"""Writes a COCO dataset and two sloppy detectors for it into a folder, and the scores that pycocotools gives them."""

import json
import runpy
import sys
from pathlib import Path

import cv2
import numpy as np
from pycocotools import mask as rle
from pycocotools.coco import COCO
from pycocotools.cocoeval import COCOeval

MODEL = """import cv2
import numpy as np

CLASSES = ["red", "green"]


def detect(image):
    found = {"xyxy": [], "mask": [], "confidence": [], "class_id": []}
    for channel in (0, 1):
        count, regions = cv2.connectedComponents((image[..., channel] > 128).astype(np.uint8))
        for region in range(1, count):
            random = np.random.default_rng(int((regions == region).sum()) + SEED)
            mask = np.roll(regions == region, random.integers(-3, 4, 2), (0, 1))
            x, y, width, height = cv2.boundingRect(mask.astype(np.uint8))
            if random.random() > 0.15:
                found["xyxy"].append([x, y, x + width, y + height])
                found["mask"].append(mask)
                found["confidence"].append(random.integers(600, 990) / 1000)
                found["class_id"].append(channel if random.random() > 0.15 else 1 - channel)
    return found


def load(device, classes):
    return lambda images: [detect(image) for image in images]
"""


def dataset(folder):
    random = np.random.default_rng(1)
    images, annotations = [], []
    for number in range(1, 9):
        image = np.zeros((80, 200, 3), np.uint8)
        for place in range(4):
            angles = np.linspace(0, 2 * np.pi, 7)[:-1]
            corners = np.c_[np.cos(angles), np.sin(angles)] * random.uniform(9, 19, (6, 1)) + [25 + 50 * place, 40]
            polygon = corners.round(2).ravel().tolist()
            mask = rle.frPyObjects([polygon], 80, 200)[0]
            category = int(random.integers(2))
            image[rle.decode(mask) > 0, category] = 255
            crowd = number == 3 and place == 0
            left, top = corners.round(2).min(0)
            annotation = {
                "id": len(annotations) + 1,
                "image_id": number,
                "category_id": category + 1,
                "iscrowd": int(crowd),
                "segmentation": [polygon],
                "bbox": [left, top, *(corners.round(2).max(0) - [left, top])],
                "area": float(rle.area(mask)),
            }
            # Some objects are not annotated, so that the models invent them.
            if random.random() > 0.15:
                annotations.append(annotation)
        cv2.imwrite(str(folder / f"{number}.png"), image[..., ::-1])
        images.append({"id": number, "file_name": f"{number}.png", "width": 200, "height": 80})
    categories = [{"id": 1, "name": "red"}, {"id": 2, "name": "green"}]
    content = {"info": {}, "images": images, "annotations": annotations, "categories": categories}
    (folder / "instances.json").write_text(json.dumps(content))
    return COCO(folder / "instances.json")


def scores(truth, folder, model):
    detect = runpy.run_path(model)["detect"]
    results = []
    for number, image in truth.imgs.items():
        found = detect(cv2.imread(str(folder / image["file_name"]))[..., ::-1])
        for mask, score, category in zip(found["mask"], found["confidence"], found["class_id"], strict=True):
            pixels = rle.encode(np.asfortranarray(mask, np.uint8))
            results.append({"image_id": number, "category_id": category + 1, "score": score, "segmentation": pixels})
    metrics = {}
    for name, kind in (("box", "bbox"), ("mask", "segm")):
        evaluation = COCOeval(truth, truth.loadRes(results), kind)
        evaluation.evaluate()
        evaluation.accumulate()
        evaluation.summarize()
        metrics |= {f"{name}AP": evaluation.stats[0], f"{name}AP50": evaluation.stats[1]}
        for result in results:
            del result["bbox"]
    return metrics


out = Path(sys.argv[1])
(out / "coco").mkdir()
coco = dataset(out / "coco")
expected = []
for seed in (0, 1):
    (out / f"model{seed}.py").write_text(f"SEED = {seed}\n{MODEL}")
    expected.append(scores(coco, out / "coco", str(out / f"model{seed}.py")))
(out / "expected.json").write_text(json.dumps(expected))
