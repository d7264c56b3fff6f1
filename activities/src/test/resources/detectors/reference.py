"""Exports detectors with their makers' tools, and records what the makers' own pre- and post-processing find.

    python reference.py FOLDER [CASE...]

Writes the images into FOLDER, and FOLDER/CASE with model.onnx and expected.json. All weights are random, except
those of the case "detr-resnet-50", which must be in the cache of the Hugging Face hub. Nothing is downloaded.
"""

import json
import os
import sys
import tempfile
import warnings
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

os.environ.update(
    YOLO_OFFLINE="1", YOLO_AUTOINSTALL="false", YOLO_VERBOSE="false", HF_HUB_OFFLINE="1", HF_HUB_DISABLE_TELEMETRY="1"
)
SETTINGS = tempfile.TemporaryDirectory()
os.environ["YOLO_CONFIG_DIR"] = SETTINGS.name

import numpy as np  # noqa: E402
import onnxruntime  # noqa: E402
import torch  # noqa: E402
import transformers  # noqa: E402
import ultralytics  # noqa: E402
from PIL import Image, ImageOps  # noqa: E402
from torchvision.transforms.functional import to_tensor  # noqa: E402
from ultralytics.data.augment import LetterBox  # noqa: E402
from ultralytics.nn.tasks import yaml_model_load  # noqa: E402

FLOOR = 0.05
# Ultralytics validates at this threshold. Its default for predictions differs between versions.
NMS_IOU = 0.7
NAMES = ["person", "traffic light", "driver's cab", "Straßenbahn: alt"]
PHOTO = Image.open(ultralytics.ASSETS / "bus.jpg").crop((0, 200, 810, 901))
# Random networks amplify how a resized image is rounded. Blocks of 8 x 8 pixels shrink without rounding.
BLOCKS = PHOTO.resize((96, 48)).resize((768, 384), Image.Resampling.NEAREST)


def record(folder: Path, boxes: Any, scores: Any, names: Iterable[str], masks: Any = None) -> None:
    found = [
        {"box": box, "score": score, "name": name}
        for box, score, name in zip(boxes.tolist(), scores.tolist(), names, strict=True)
    ]
    for one, mask in zip(found, [] if masks is None else masks, strict=False):
        pixels = np.asarray(mask, dtype=np.int8).T.ravel()
        changes = np.flatnonzero(np.diff(pixels, prepend=0))
        one["mask"] = {"size": list(mask.shape), "counts": np.diff([0, *changes, pixels.size]).tolist()}
    (folder / "expected.json").write_text(json.dumps([one for one in found if one["name"]]))


def enliven(model: torch.nn.Module, size: int) -> None:
    """Random weights give the same everywhere until the batch norms have seen an image."""
    norms = [module for module in model.modules() if isinstance(module, torch.nn.BatchNorm2d)]
    model.eval()
    for norm in norms:
        norm.momentum = 1.0
        norm.train()
        # On the straight part of the activation a network does not amplify rounding errors.
        norm.weight.fill_(0.7)
        norm.bias.fill_(1.5)
    views = [BLOCKS.resize((size, size)), ImageOps.pad(BLOCKS, (size, size), color=(114, 114, 114))]
    model(torch.stack([to_tensor(view) for view in views]))
    model.eval()


def yolo(folder: Path, config: str, **options: Any) -> None:
    layers = yaml_model_load(config)
    layers.update(nc=len(NAMES), scale="n", scales={"n": [0.33, 0.25, 256]})
    ultralytics.utils.YAML.save(folder / "model.yaml", layers)
    maker = ultralytics.RTDETR if "rtdetr" in config else ultralytics.YOLO
    model = maker(folder / "model.yaml")
    # Both come from the user's data.yaml, and end up in the metadata.
    model.model.names = dict(reversed(list(enumerate(NAMES))))
    model.model.args["data"] = "/datasets/rtdetr/data.yaml"
    for name, weight in model.model.model[-1].named_parameters():
        if "cv3" in name and name.endswith(".2.bias"):
            weight.fill_(-4.5)
        if ("cv3" in name or "cv4" in name) and name.endswith(".2.weight"):
            weight.normal_(0, 0.2)
            weight -= weight.mean(1, keepdim=True)
        if ("cv2" in name and name.endswith(".2.weight")) or "dec_bbox_head" in name:
            weight.normal_(0, 0.1)
    enliven(model.model, 192)
    model.model.pt_path = str(folder / "model.pt")
    file = model.export(format="onnx", simplify=False, **{"imgsz": 192, **options})
    if model.task in ("detect", "segment"):
        size = options.get("imgsz", 192)
        found = maker(file).predict(BLOCKS, conf=FLOOR, iou=NMS_IOU, imgsz=size, retina_masks=True)[0]
        names = [found.names[index] for index in found.boxes.cls.int().tolist()]
        record(folder, found.boxes.xyxy, found.boxes.conf, names, found.masks and found.masks.data)


def record_transformers(folder: Path, model: Any, processor: Any, image: Image.Image = BLOCKS) -> torch.Tensor:
    pixels = processor(image, return_tensors="pt").pixel_values
    outputs = model(pixels)
    found = processor.post_process_object_detection(outputs, FLOOR, [image.size[::-1]])[0]
    names = [model.config.id2label[index] for index in found["labels"].tolist()]
    record(folder, found["boxes"], found["scores"], names)
    raw = {"pixels": pixels, "logits": outputs.logits, "boxes": outputs.pred_boxes}
    for name, array in raw.items():
        np.save(folder / name, array.contiguous().numpy())
    return pixels


class Heads(torch.nn.Module):
    def __init__(self, model: Any) -> None:
        super().__init__()
        self.model = model

    def forward(self, pixel_values: torch.Tensor, pixel_mask: torch.Tensor | None = None) -> Any:
        outputs = self.model(pixel_values, pixel_mask)
        return outputs.logits, outputs.pred_boxes


class Deployed(Heads):
    """The inputs and outputs of the export scripts of RT-DETR and D-FINE, which are in no package."""

    def forward(self, images: torch.Tensor, orig_target_sizes: Any = None) -> Any:
        logits, boxes = super().forward(images)
        scores, index = logits[0].sigmoid().flatten().topk(logits.shape[1])
        corners = transformers.image_transforms.center_to_corners_format(boxes[:, index // logits.shape[2]])
        return (index % logits.shape[2])[None], corners * orig_target_sizes.repeat(1, 2), scores[None]


def export(folder: Path, model: torch.nn.Module, inputs: dict[str, Any], outputs: list[str], **options: Any) -> None:
    arguments = tuple(inputs.values())
    file = folder / "traced.onnx"
    torch.onnx.export(model.eval(), arguments, file, input_names=list(inputs), output_names=outputs, **options)
    # Like the simplifier of the usual exports, this folds the position encodings, which are computed in float64.
    folding = onnxruntime.SessionOptions()
    folding.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_ENABLE_BASIC
    folding.optimized_model_filepath = str(folder / "model.onnx")
    onnxruntime.InferenceSession(file, folding)


def small(config: Any, **more: Any) -> Any:
    backbone = transformers.ResNetConfig(
        embedding_size=8, hidden_sizes=[16, 16, 32, 32], depths=[1] * 4, out_indices=[2, 3, 4]
    )
    sizes = {"d_model": 32, "encoder_ffn_dim": 32, "decoder_ffn_dim": 32, "encoder_layers": 1, "decoder_layers": 2}
    return config(backbone_config=backbone, num_queries=20, id2label=dict(enumerate(NAMES)), **sizes, **more)


def detr_processor() -> Any:
    # With Pillow, since torchvision rounds grey levels by the kind of CPU, which moves weak scores by more than 0.01.
    return transformers.DetrImageProcessorPil(size={"shortest_edge": 480, "longest_edge": 800})


def real_detr(folder: Path) -> None:
    model = transformers.DetrForObjectDetection.from_pretrained("facebook/detr-resnet-50")
    record_transformers(folder, model, detr_processor(), PHOTO)


def detr(folder: Path) -> None:
    model = transformers.DetrForObjectDetection(small(transformers.DetrConfig, init_std=0.2)).eval()
    model.model.query_position_embeddings.weight.normal_(0, 5)
    pixels = record_transformers(folder, model, detr_processor())
    inputs = {"pixel_values": pixels, "pixel_mask": torch.ones(1, 64, 64, dtype=torch.int64)}
    export(folder, Heads(model), inputs, ["logits", "pred_boxes"], dynamic_axes={"pixel_values": [0, 2, 3]})
    model.config.save_pretrained(folder)


def rt_detr(folder: Path, deployed: bool) -> None:
    sizes = {"encoder_hidden_dim": 32, "encoder_in_channels": [16, 32, 32], "decoder_in_channels": [32] * 3}
    config = small(transformers.RTDetrConfig, initializer_bias_prior_prob=0.1, **sizes)
    config.freeze_backbone_batch_norms = False
    model = transformers.RTDetrForObjectDetection(config)
    enliven(model, 192)
    processor = transformers.RTDetrImageProcessor(size={"height": 192, "width": 192})
    pixels = record_transformers(folder, model, processor)
    if deployed:
        inputs = {"images": pixels, "orig_target_sizes": torch.tensor([[192, 192]])}
        export(folder, Deployed(model), inputs, ["labels", "boxes", "scores"])
    else:
        export(folder, Heads(model), {"pixel_values": pixels}, ["logits", "pred_boxes"])
        model.config.save_pretrained(folder)
        processor.save_pretrained(folder)


def rf_detr(folder: Path) -> None:
    import rfdetr

    model = rfdetr.RFDETRSegNano(
        pretrain_weights=None, device="cpu", num_classes=len(NAMES), resolution=96, num_queries=20, num_select=20
    )
    network = model.model.model
    network.class_embed.bias.fill_(-3.0)
    found = model.predict(BLOCKS, threshold=FLOOR)
    names = [[*NAMES, ""][index] for index in found.class_id]
    record(folder, found.xyxy, found.confidence, names, found.mask)
    Path(model.export(str(folder), verbose=False)).rename(folder / "model.onnx")


CASES: dict[str, Callable[[Path], None]] = {
    "yolov8": lambda folder: yolo(folder, "yolov8n.yaml"),
    "yolo11-dynamic": lambda folder: yolo(folder, "yolo11n.yaml", dynamic=True, imgsz=96),
    "yolo11-half": lambda folder: yolo(folder, "yolo11n.yaml", quantize=16),
    "yolo11-seg": lambda folder: yolo(folder, "yolo11n-seg.yaml", imgsz=[128, 192]),
    "yolo11-seg-nms": lambda folder: yolo(folder, "yolo11n-seg.yaml", nms=True, conf=FLOOR),
    "yolo26-end-to-end": lambda folder: yolo(folder, "yolo26n.yaml", nms=False),
    "ultralytics-rt-detr": lambda folder: yolo(folder, "yolov8n-rtdetr.yaml"),
    "pose": lambda folder: yolo(folder, "yolo11n-pose.yaml"),
    "oriented": lambda folder: yolo(folder, "yolo11n-obb.yaml"),
    "classifier": lambda folder: yolo(folder, "yolo11n-cls.yaml"),
    "detr": detr,
    "rt-detr": lambda folder: rt_detr(folder, deployed=False),
    "rt-detr-deployed": lambda folder: rt_detr(folder, deployed=True),
    "rf-detr-seg": rf_detr,
    "detr-resnet-50": real_detr,
}


@torch.no_grad()
def main(root: Path, cases: Iterable[str]) -> None:
    warnings.simplefilter("ignore")
    torch.set_num_threads(1)
    ultralytics.settings.update(sync=False)
    PHOTO.save(root / "photo.png")
    BLOCKS.save(root / "blocks.png")
    Image.fromarray(LetterBox(352, auto=True)(image=np.asarray(PHOTO))).save(root / "letterbox.png")
    for case in cases:
        torch.manual_seed(0)
        (root / case).mkdir(exist_ok=True)
        CASES[case](root / case)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:] or CASES)
