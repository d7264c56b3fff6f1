"""Trains Ultralytics' YOLO and RF-DETR for a few steps from random weights, and exports the first to ONNX.

    trainers.py FOLDER

Reads the export FOLDER/yolo, and writes FOLDER/own.onnx and FOLDER/trained.json. Nothing is downloaded.
"""

import json
import os
import sys
from pathlib import Path

os.chdir(sys.argv[1])
os.environ.update(YOLO_OFFLINE="1", YOLO_AUTOINSTALL="false", YOLO_CONFIG_DIR=sys.argv[1], HF_HUB_OFFLINE="1")

import rfdetr  # noqa: E402
import torch  # noqa: E402
import ultralytics  # noqa: E402


def raise_the_prior(trainer):
    """Scores start near 0.01, and take hundreds of steps to rise. These steps only show that the data is read."""
    torch.nn.init.ones_(trainer.model.model[-1].cv3[-1][-1].bias)


# Ultralytics downloads a font for its plots unless it has one.
(ultralytics.utils.USER_CONFIG_DIR / "Arial.ttf").touch()
yolo = ultralytics.YOLO("yolo11n-seg.yaml")
yolo.add_callback("on_train_start", raise_the_prior)
yolo.train(data="yolo/data.yaml", project=sys.argv[1], pretrained=False, epochs=1, imgsz=96, batch=2, plots=False)
loaders = {"train": yolo.trainer.train_loader, "val": yolo.trainer.test_loader}
trained = {side: sum(len(one["segments"]) for one in loader.dataset.labels) for side, loader in loaders.items()}
Path(yolo.export(format="onnx", simplify=False)).rename("own.onnx")

detr = rfdetr.RFDETRSegNano(
    pretrain_weights=None, device="cpu", resolution=96, num_queries=8, num_select=8, group_detr=1
)
detr.train(
    dataset_dir="yolo",
    output_dir="detr",
    epochs=1,
    batch_size=2,
    grad_accum_steps=1,
    num_workers=0,
    multi_scale=False,
    use_ema=False,
    tensorboard=False,
    eval_backend="faster_coco_eval",
)
trained["detrSteps"] = torch.load("detr/last.ckpt", weights_only=False)["global_step"]
trained["detrClasses"] = list(detr.class_names)
Path("trained.json").write_text(json.dumps(trained))
