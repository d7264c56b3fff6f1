"""What train_objectness.py keeps of weights, and what it and train_look.py write: python -m unittest discover tools/models"""
import contextlib
import io
import json
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import numpy as np
import torch
from PIL import Image
from safetensors.torch import save_file

import anchors
import look
import train_look
import train_objectness as training


def checkpoint(path: Path) -> None:
    """Random weights of one block, under the names that Hugging Face gives them."""
    torch.manual_seed(1)
    width = training.WIDTH
    shapes = {
        "embeddings.cls_token": (1, 1, width), "embeddings.position_embeddings": (1, 1 + training.PATCHES ** 2, width),
        "embeddings.patch_embeddings.projection.weight": (width, 3, training.PATCH, training.PATCH),
        "embeddings.patch_embeddings.projection.bias": (width,)}
    block = "encoder.layer.0."
    for name, outputs, inputs in (
            ("attention.attention.query", width, width), ("attention.attention.key", width, width),
            ("attention.attention.value", width, width), ("attention.output.dense", width, width),
            ("mlp.fc1", 4 * width, width), ("mlp.fc2", width, 4 * width)):
        shapes |= {f"{block}{name}.weight": (outputs, inputs), f"{block}{name}.bias": (outputs,)}
    for norm in ("norm1", "norm2"):
        shapes |= {f"{block}{norm}.weight": (width,), f"{block}{norm}.bias": (width,)}
    shapes |= {f"{block}layer_scale{number}.lambda1": (width,) for number in (1, 2)}
    save_file({name: 0.05 * torch.randn(shape) for name, shape in shapes.items()}, path)


class Objectness(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)
        videos = []
        for name in ("a", "b"):
            frames, masks = self.folder / "frames" / name, self.folder / "labels" / "masks" / name
            frames.mkdir(parents=True)
            masks.mkdir(parents=True)
            for number in range(5):
                picture = np.full((42, 74, 3), 60, np.uint8)
                picture[10:30, 20:50] = (200, 120, 40)
                Image.fromarray(picture).save(frames / f"{number:05}.png")
                Image.fromarray((picture[..., 0] > 100).astype(np.uint8)).save(masks / f"{number:05}.png")
            videos.append({"videoId": name, "uri": frames.as_uri()})
        (self.folder / "labels" / "run.json").write_text(json.dumps({"videos": videos}))
        checkpoint(self.folder / "dinov2.safetensors")

    def run_training(self, *more: str) -> int:
        with mock.patch.object(training, "BLOCKS", 1):
            return training.main([
                str(self.folder / "labels"), "--dinov2", str(self.folder / "dinov2.safetensors"),
                "--out", str(self.folder / "objectness.bin"), "--epochs", "2", *more])

    def test_writes_four_bits_a_weight_and_one_more_file_for_each_fold(self) -> None:
        self.assertEqual(0, self.run_training("--folds", "2"))
        width = training.WIDTH
        weights = 12 * width ** 2 + 3 * training.PATCH ** 2 * width + 2 * training.PATCHES ** 2 * width
        size = (self.folder / "objectness.bin").stat().st_size
        self.assertGreater(size, weights / 2)
        self.assertLess(size, weights / 2 * 1.1)
        self.assertEqual(size, (self.folder / "objectness.bin.2").stat().st_size)
        self.assertEqual("b\n", (self.folder / "objectness.bin.2.txt").read_text())

    def test_the_look_learns_by_the_transformer_that_the_program_has(self) -> None:
        stored = train_look.Stored(train_look.OBJECTNESS)
        # What follows the transformer in its file are 64 numbers a patch and their sum.
        self.assertEqual(len(stored.data) - 2 * (64 * training.WIDTH + 64 + 64 + 1), stored.at)
        out = self.folder / "look.bin"
        with mock.patch.object(anchors, "SCENES", 16), mock.patch.object(anchors, "EPOCHS", 1):
            self.assertEqual(0, train_look.main(
                [str(self.folder / "labels"), "--out", str(out), "--epochs", "2", "--folds", "2"]))
        hidden = 128 * training.WIDTH + 128
        self.assertEqual(2 * (hidden + 128 + 1 + hidden + 5 * (128 + 1)), out.stat().st_size)
        self.assertEqual("a\n", (self.folder / "look.bin.1.txt").read_text())

    def test_anchors_of_earlier_weights_are_kept_on_request(self) -> None:
        shipped, out = train_look.OBJECTNESS.with_name("look.bin"), self.folder / "look.bin"
        asked = [str(self.folder / "labels"), "--out", str(out), "--epochs", "1", "--anchors"]
        self.assertEqual(0, train_look.main([*asked, str(shipped)]))
        self.assertNotEqual(shipped.read_bytes(), out.read_bytes())
        self.assertEqual(shipped.read_bytes()[train_look.LOOK_BYTES:], out.read_bytes()[train_look.LOOK_BYTES:])
        with self.assertRaisesRegex(SystemExit, "objectness.bin: not a file that"):
            train_look.main([*asked, str(train_look.OBJECTNESS)])

    def test_water_that_one_subject_has_in_its_labels_is_taken_out(self) -> None:
        torch.manual_seed(3)
        # An object, water and land.
        kinds, shown = torch.randn(3, training.WIDTH), torch.arange(300) % 3
        subjects = [look.Subject(kinds[shown] + torch.randn(300, training.WIDTH), (shown < labelled).float())
                    for labelled in (2, 1, 1)]
        labels = look.checked(subjects, 4)[0].labels
        self.assertGreater(labels[shown == 0].mean(), 0.9)
        self.assertLess(labels[shown == 1].mean(), 0.1)

    def test_what_is_lost_of_a_weight_is_made_up_for_by_the_next(self) -> None:
        torch.manual_seed(2)
        matrix = torch.randn(64, 256)
        inputs = torch.randn(2000, 8) @ torch.randn(8, 256) + 0.1 * torch.randn(2000, 256)
        quantise = training.Quantiser([matrix])

        def error(kept: torch.Tensor) -> float:
            return ((inputs @ (kept - matrix).T) ** 2).mean().item()

        together, _ = quantise(matrix, inputs)
        alone, _ = quantise(matrix, torch.eye(256))
        self.assertLess(error(together), 0.3 * error(alone))

    def test_refuses_other_weights_in_one_line(self) -> None:
        save_file({"fc.weight": torch.zeros(1)}, self.folder / "dinov2.safetensors")
        message = io.StringIO()
        with contextlib.redirect_stderr(message):
            self.assertEqual(1, self.run_training())
        self.assertRegex(message.getvalue(), r"^train_objectness: .*dinov2.safetensors: not DINOv2 ViT-S/14: .*\n$")


if __name__ == "__main__":
    unittest.main()
