"""The checkpoints of RAFT's authors in export_models.py: python -m unittest discover tools/models"""

import contextlib
import io
import tempfile
import unittest
from collections import OrderedDict
from pathlib import Path

import numpy as np
import torch
from PIL import Image
from torch import Tensor, nn
from torchvision.models.optical_flow import raft_large

import checkpoints
import export_models
import networks

DATA = Path(__file__).resolve().parents[3] / "shared/data"
PUBLISHED = DATA / "raft/raft-small.safetensors"
HEIGHT, WIDTH = 192, 256


def save_as_the_authors_do(tensors: dict[str, Tensor], path: Path) -> None:
    """They trained with DataParallel, which puts a prefix before each name."""
    torch.save(OrderedDict((f"module.{name}", tensor) for name, tensor in tensors.items()), path)


def layers_by_the_authors_names(raft: nn.Module) -> dict[str, nn.Module]:
    """The layers of torchvision's large network."""
    layers = {}
    for name, encoder in (("fnet", "feature_encoder"), ("cnet", "context_encoder")):
        layers |= {f"{name}.conv1": f"{encoder}.convnormrelu.0", f"{name}.norm1": f"{encoder}.convnormrelu.1"}
        layers[f"{name}.conv2"] = f"{encoder}.conv"
        for block in (f"layer{stage}.{index}" for stage in (1, 2, 3) for index in (0, 1)):
            for number in (1, 2):
                layers[f"{name}.{block}.conv{number}"] = f"{encoder}.{block}.convnormrelu{number}.0"
                layers[f"{name}.{block}.norm{number}"] = f"{encoder}.{block}.convnormrelu{number}.1"
        for block in ("layer2.0", "layer3.0"):
            layers[f"{name}.{block}.norm3"] = f"{encoder}.{block}.downsample.1"
            layers[f"{name}.{block}.downsample"] = f"{encoder}.{block}.downsample"
    for number in (1, 2):
        layers[f"update_block.encoder.convc{number}"] = f"update_block.motion_encoder.convcorr{number}.0"
        layers[f"update_block.encoder.convf{number}"] = f"update_block.motion_encoder.convflow{number}.0"
        for gate in "zrq":
            layers[f"update_block.gru.conv{gate}{number}"] = f"update_block.recurrent_block.convgru{number}.conv{gate}"
    layers["update_block.encoder.conv"] = "update_block.motion_encoder.conv.0"
    layers["update_block.flow_head"] = "update_block.flow_head"
    layers |= {"update_block.mask.0": "mask_predictor.convrelu.0", "update_block.mask.2": "mask_predictor.conv"}
    return {name: raft.get_submodule(path) for name, path in layers.items()}


def photograph(clip: str) -> Tensor:
    """(3, H, W), from -1 to 1."""
    with Image.open(DATA / "davis/JPEGImages/480p" / clip / "00030.jpg") as image:
        return torch.from_numpy(np.array(image.convert("RGB"), np.float32)).permute(2, 0, 1) / 127.5 - 1


def frame(scene: Tensor, index: int) -> Tensor:
    """In each frame the background moves by (-5, 2) pixels, and a square of 80 pixels by (7, -3)."""
    top, left = 200 - 2 * index, 100 + 5 * index
    image = scene[:, top : top + HEIGHT, left : left + WIDTH].clone()
    top, left = 60 - 3 * index, 80 + 7 * index
    image[:, top : top + 80, left : left + 80] = scene[:, 200:280, 400:480]
    return image


class AuthorsCheckpoints(unittest.TestCase):
    def setUp(self) -> None:
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)

    @unittest.skipUnless(PUBLISHED.exists(), f"no shared data at {DATA}")
    def test_the_published_small_network_finds_the_known_motion_of_a_clip(self) -> None:
        checkpoint, out = self.folder / "raft-small.pth", self.folder / "raft-small"
        save_as_the_authors_do({name: one.float() for name, one in checkpoints.read(PUBLISHED).items()}, checkpoint)
        with contextlib.redirect_stdout(io.StringIO()):
            arguments = ["raft-small", "--checkpoint", str(checkpoint), "--updates", "12", "--out", str(out)]
            self.assertEqual(0, export_models.main(arguments))

        scene = photograph("hike")
        clip = torch.stack([frame(scene, index) for index in range(3)])
        with torch.inference_mode():
            flow = torch.jit.load(out / "model.pt")(clip[:-1], clip[1:]).permute(0, 2, 3, 1)

        background = (flow[:, 16:-16, 16:56] - torch.tensor([-5, 2])).norm(dim=3).mean()
        square = (flow[:, 76:120, 104:144] - torch.tensor([7, -3])).norm(dim=3).mean()
        self.assertLess(background, 0.5)
        self.assertLess(square, 0.5)

    def test_the_large_network_gives_the_same_flow_under_either_names(self) -> None:
        torch.manual_seed(4)
        original = raft_large(weights=None).eval()
        for layer in original.modules():
            if isinstance(layer, nn.BatchNorm2d):
                # At their first values, two that changed places would go unnoticed.
                nn.init.uniform_(layer.weight, 0.5, 1)
        theirs = {
            f"{name}.{key}": tensor
            for name, layer in layers_by_the_authors_names(original).items()
            for key, tensor in layer.state_dict().items()
        }
        self.assertEqual(179, len(theirs), "raft-things.pth has so many tensors")
        save_as_the_authors_do(theirs, self.folder / "raft-things.pth")
        torch.save(original.state_dict(), self.folder / "torchvision.pth")
        first, second = torch.rand(2, 1, 3, 128, 128) * 2 - 1

        with torch.inference_mode():
            expected = original(first, second, num_flow_updates=2)[-1]
        for file in ("raft-things.pth", "torchvision.pth"):
            network = networks.build("raft-large", self.folder / file, updates=2)
            with self.subTest(file=file), torch.inference_mode():
                torch.testing.assert_close(network.module(first, second), expected, rtol=1e-3, atol=1e-3)


if __name__ == "__main__":
    unittest.main()
