"""Checks what the adapters give to their networks, and how often. The checkpoints are those of adapters.py.

python adapter_work.py FOLDER CHECKPOINTS RESOURCES
"""

# ruff: noqa: E402 (the libraries read the environment when they are imported)
import itertools
import os
import runpy
import shutil
import sys
import types
import unittest
from pathlib import Path
from unittest import mock

FOLDER, CHECKPOINTS, RESOURCES = (Path(argument) for argument in sys.argv[1:])
os.environ["HF_HUB_OFFLINE"] = "1"
os.environ["YOLO_OFFLINE"] = "true"
os.environ["YOLO_CONFIG_DIR"] = str(FOLDER)
sys.path.insert(0, str(RESOURCES))

import numpy as np
import torch
import transformers as tf
from flowcut_host import Detector
from flowcut_results import Batch
from transformers.models.owlv2 import modeling_owlv2
from ultralytics import YOLO
from ultralytics.utils import nms

WORDS = ["person", "cab"]
IMAGES = list(np.random.default_rng(0).integers(0, 256, (2, 96, 160, 3), np.uint8))


def adapter(name, folder):
    os.chdir(folder)
    file = RESOURCES / "adapters" / name
    # That of Ultralytics reads its checkpoint from its own folder.
    return runpy.run_path(str(shutil.copy(file, folder / "model.py") if name.startswith("ultralytics") else file))


def assert_accepted(results):
    batch = Batch((96, 160), WORDS, 0.05)
    batch.encode(results)
    assert not batch.warnings, batch.warnings


def spy(owner, name):
    return mock.patch.object(owner, name, autospec=True, side_effect=getattr(owner, name))


def mask2former_sees_a_frame_at_its_makers_size_and_keeps_a_small_mask():
    folder = shutil.copytree(CHECKPOINTS / "mask2former", FOLDER / "mask2former")
    tf.Mask2FormerImageProcessor(size={"height": 384, "width": 384}).save_pretrained(folder)
    sizes = []

    def disc(rows, columns):
        """The logits of a disc that has a diameter of 40 pixels in a frame of 1080p."""
        y, x = (torch.arange(rows) + 0.5) * 1080 / rows, (torch.arange(columns) + 0.5) * 1920 / columns
        return 20 - torch.hypot(y[:, None] - 500, x - 700)

    def perfect(_, pixel_values, **__):
        rows, columns = pixel_values.shape[2:]
        sizes.append((rows, columns))
        return types.SimpleNamespace(
            class_queries_logits=torch.tensor([[[0, 9.0, 0, 0]]]),
            masks_queries_logits=disc(rows // 4, columns // 4)[None, None],
        )

    with mock.patch.object(tf.Mask2FormerForUniversalSegmentation, "forward", perfect):
        [found] = adapter("mask2former.py", folder)["load"]("cpu", WORDS)([np.zeros((1080, 1920, 3), np.uint8)])
    mask, truth = found["mask"][:1][0], disc(1080, 1920) > 0
    assert sizes == [(768, 1344)], sizes
    assert found["class_id"].tolist() == [1]
    assert (mask & truth).sum() / (mask | truth).sum() > 0.97


def sam3_encodes_each_prompt_once_and_enlarges_masks_when_they_are_read():
    load = adapter("sam3.py", CHECKPOINTS / "sam3")["load"]
    interpolate = mock.Mock(side_effect=torch.nn.functional.interpolate)
    load.__globals__.update(interpolate=interpolate, has_bfloat16=lambda device: True)
    with spy(tf.Sam3Model, "get_text_features") as text:
        results = load("cpu", WORDS)(IMAGES)

    assert text.call_count == len(WORDS)
    assert results[0]["mask"].logits.dtype == torch.bfloat16
    assert not interpolate.called
    assert_accepted(results)
    assert interpolate.called


def sam3_finds_the_same_in_a_batch_as_in_single_images():
    load = adapter("sam3.py", CHECKPOINTS / "sam3")["load"]
    alone = load("cpu", WORDS)(IMAGES)
    load.__globals__.update(batch_size=lambda device: 4)
    with spy(tf.Sam3Model, "get_vision_features") as vision:
        together = load("cpu", WORDS)(IMAGES)

    assert vision.call_count == 1
    for index, one in enumerate(alone):
        assert len(one["class_id"]) and one["class_id"].equal(together[index]["class_id"])
        assert torch.allclose(one["confidence"], together[index]["confidence"], atol=1e-3)
        assert (one["mask"][:] == together[index]["mask"][:]).float().mean() > 0.999


def the_adapters_of_transformers_prepare_images_on_their_device():
    for name, checkpoint, processor in (
        ("transformers_detection.py", "yolos", tf.YolosImageProcessor),
        ("grounding_dino.py", "grounding-dino", tf.GroundingDinoImageProcessor),
        ("mask2former.py", "mask2former", tf.Mask2FormerImageProcessor),
        ("sam3.py", "sam3", tf.Sam3ImageProcessor),
    ):
        detect = adapter(name, CHECKPOINTS / checkpoint)["load"]("cpu", WORDS)
        with spy(processor, "preprocess") as preprocess:
            detect(IMAGES)
        assert {call.kwargs["device"] for call in preprocess.call_args_list} == {"cpu"}, name


def edges_of(masks):
    count = len(masks)
    batch = Batch(tuple(masks[0].shape[-2:]), WORDS, 0.05)
    result = {"xyxy": [[0, 0, 9, 9]] * count, "confidence": [1] * count, "class_id": [0] * count, "mask": masks}
    return [found["edges"] for encoded in batch.encode([result] * 3) for found in encoded["objects"]]


def tensors_of_any_kind_give_the_edges_of_arrays():
    for width in (160, 164, 166, 167):
        masks = np.random.default_rng(width).random((5, 37, width)) < 0.3
        masks[1], masks[3] = False, True
        tensor = torch.from_numpy(masks)
        kinds = [
            tensor,
            tensor[:, None].half().requires_grad_(),
            list(tensor.bfloat16() * 9 - 4),
            tensor.byte() * 255,
            tensor.transpose(1, 2).contiguous().transpose(1, 2),
            torch.cat([torch.ones(1, dtype=torch.bool), tensor.flatten()])[1:].view(masks.shape),
        ]
        for kind in kinds:
            assert edges_of(kind) == edges_of(masks)


def the_masks_of_a_batch_leave_a_gpu_once_and_as_a_few_kilobytes_each():
    y, x = torch.arange(1080)[:, None], torch.arange(1920)
    masks = torch.stack([((x - 300 * i) / 150) ** 2 + ((y - 500) / 450) ** 2 < 1 for i in range(1, 6)])
    expected = edges_of(masks.numpy())
    copies = []
    with (
        mock.patch("flowcut_masks.is_on_gpu", return_value=True),
        mock.patch.object(torch.Tensor, "cpu", lambda tensor: copies.append(tensor.nbytes) or tensor),
    ):
        assert edges_of(masks) == expected

    [copied] = copies
    assert copied / len(expected) < 3000, copied


def owl_encodes_its_prompts_once_and_prepares_images_on_its_device():
    with spy(modeling_owlv2.Owlv2TextEmbeddings, "forward") as text:
        detect = adapter("owl.py", CHECKPOINTS / "owlv2")["load"]("cpu", WORDS)
        with spy(tf.Owlv2ImageProcessor, "preprocess") as preprocess:
            detect(IMAGES)
            detect(IMAGES)
    assert text.call_count == 1
    assert {call.kwargs["device"] for call in preprocess.call_args_list} == {"cpu"}


def yoloe_and_yolo_world_get_the_prompts_unless_they_have_classes_of_their_own():
    prompts = []

    class Encoder:
        """Stands in for CLIP, whose package and weights the tests do not have."""

        def tokenize(self, texts):
            prompts.append((list(texts), Path.cwd()))
            return torch.zeros(len(texts), 1)

        def encode_text(self, tokens):
            return torch.randn(len(tokens), 512)

    sys.modules["ultralytics.nn.text_model"] = types.SimpleNamespace(build_text_model=lambda *_, **__: Encoder())
    for architecture in ("yoloe-11n-seg", "yolov8n-worldv2"):
        folder = FOLDER / architecture
        folder.mkdir()
        network = YOLO(f"{architecture}.yaml")
        network.model.names = dict(enumerate(["person", *map(str, range(78)), "toothbrush"]))
        network.save(folder / "weights.pt")
        prompts.clear()

        published = adapter("ultralytics_yolo.py", folder)
        assert_accepted(published["load"]("cpu", WORDS)(IMAGES))

        assert published["CLASSES"] is None
        [(words, downloads)] = prompts
        assert words == WORDS and downloads != folder and Path.cwd() == folder
        assert list(published["NETWORK"].names.values()) == WORDS

        network.set_classes(["helmet"])
        network.save(folder / "weights.pt")
        assert adapter("ultralytics_yolo.py", folder)["CLASSES"] == ["helmet"]


def yolo_keeps_every_detection_of_a_crowded_batch_however_long_nms_takes():
    for architecture in ("yolo11n", "yolo11n-seg", "yolo26n"):
        folder = FOLDER / f"crowded-{architecture}"
        folder.mkdir()
        network = YOLO(f"{architecture}.yaml")
        head = network.model.model[-1]
        with torch.no_grad():
            # Each of the 12 x 20 + 24 x 40 coarser anchors finds a box of one cell, so none suppresses another.
            for prefix in ("", "one2one_"):
                for level, branch in enumerate(getattr(head, f"{prefix}cv3", [])):
                    branch[-1].weight.zero_()
                    branch[-1].bias.fill_(-20)[0] = 3 if level else -20
                for branch in getattr(head, f"{prefix}cv2", []):
                    branch[-1].weight.zero_()
                    branch[-1].bias.fill_(-20).view(4, -1)[:, :2] = 0.5
            if hasattr(head, "proto"):
                head.proto.cv3.bn.bias.fill_(1)
                for branch in head.cv4:
                    branch[-1].bias.fill_(1)
        network.save(folder / "weights.pt")
        detect = adapter("ultralytics_yolo.py", folder)["load"]("cpu", [])

        with mock.patch.object(nms, "time", types.SimpleNamespace(time=itertools.count(step=10).__next__)):
            results = detect(IMAGES)

        assert [len(found["xyxy"]) for found in results] == [1200, 1200], (architecture, len(results[1]["xyxy"]))
        assert_accepted(results)


def a_pytorch_without_a_gpu_takes_the_cpu_only_if_the_device_was_left_open():
    folder = shutil.copytree(CHECKPOINTS / "yolos", FOLDER / "yolos")
    file = shutil.copy(RESOURCES / "adapters/transformers_detection.py", folder / "model.py")
    model = Detector({"folder": folder, "file": str(file), "oneFile": False, "floor": 0.05, "weights": ""})
    assert model.load("cuda:99", True, [])["device"] == "cpu"
    with unittest.TestCase().assertRaises((AssertionError, RuntimeError)):
        model.load("cuda:99", False, [])


a_pytorch_without_a_gpu_takes_the_cpu_only_if_the_device_was_left_open()
mask2former_sees_a_frame_at_its_makers_size_and_keeps_a_small_mask()
sam3_encodes_each_prompt_once_and_enlarges_masks_when_they_are_read()
sam3_finds_the_same_in_a_batch_as_in_single_images()
the_adapters_of_transformers_prepare_images_on_their_device()
tensors_of_any_kind_give_the_edges_of_arrays()
the_masks_of_a_batch_leave_a_gpu_once_and_as_a_few_kilobytes_each()
owl_encodes_its_prompts_once_and_prepares_images_on_its_device()
yoloe_and_yolo_world_get_the_prompts_unless_they_have_classes_of_their_own()
yolo_keeps_every_detection_of_a_crowded_batch_however_long_nms_takes()
