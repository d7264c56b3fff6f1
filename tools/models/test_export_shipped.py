"""The graphs that export_shipped.py writes, and those that ship: python -m unittest discover tools/models"""

import json
import tempfile
import unittest
from pathlib import Path

import numpy as np
import onnx
import onnxruntime
import timm
import torch
from onnx import numpy_helper
from safetensors.torch import save_file
from torch.nn import functional as F

import export_shipped
from dinov2 import PATCH, POSITIONS, Dinov2
from export_shipped import BLOCKS, SHIPPED, WIDTH, Heads
from model_folder import IMAGENET
from patch_head import PatchHead

# From the names of timm to those of the hub.
NAMES = {
    "cls_token": "embeddings.cls_token",
    "pos_embed": "embeddings.position_embeddings",
    "patch_embed.proj": "embeddings.patch_embeddings.projection",
    "blocks": "encoder.layer",
    "attn.proj": "attention.output.dense",
    "ls1.gamma": "layer_scale1.lambda1",
    "ls2.gamma": "layer_scale2.lambda1",
}


def random_dinov2(file, blocks=BLOCKS):
    """timm's DINOv2 with random weights, which are also written as the hub has them."""
    torch.manual_seed(1)
    network = timm.create_model("vit_small_patch14_dinov2", depth=blocks).eval()
    weights = {}
    for name, value in network.state_dict().items():
        value += (0.2 if value.ndim == 1 else 0.02) * torch.randn(value.shape)
        for own, other in NAMES.items():
            name = name.replace(own, other)
        if "attn.qkv" in name:
            for part, values in zip(("query", "key", "value"), value.chunk(3), strict=True):
                weights[name.replace("attn.qkv", f"attention.attention.{part}")] = values.clone()
        else:
            weights[name] = value.clone()
    save_file(weights, file)
    return network


class ExportShipped(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = Path(temporary.name)
        self.dinov2 = self.folder / "dinov2.safetensors"

    @torch.no_grad()
    def test_the_backbone_computes_the_tokens_of_another_implementation(self):
        reference = random_dinov2(self.dinov2, 2)
        image = torch.rand(1, 3, POSITIONS * PATCH, POSITIONS * PATCH)
        mean, deviation = (torch.tensor(part)[:, None, None] for part in IMAGENET)
        expected = reference.get_intermediate_layers((image - mean) / deviation)[0]
        self.assertGreater(F.cosine_similarity(Dinov2(self.dinov2, 2)(image), expected, 2).min(), 0.9999)

    @torch.no_grad()
    def test_the_quantised_graph_computes_what_the_heads_were_trained_on(self):
        random_dinov2(self.dinov2)
        objectness, embeddings = PatchHead(WIDTH, 1), PatchHead(WIDTH, 5)
        image = torch.rand(2, 3, 5 * PATCH, 9 * PATCH)
        tokens = Dinov2(self.dinov2, BLOCKS)(image)
        objectness.standardise_for(tokens.flatten(0, 1))

        export_shipped.export_objectness(self.dinov2, Heads(objectness, objectness, embeddings), self.folder)

        session = onnxruntime.InferenceSession(self.folder / "objectness/model.onnx")
        expected = objectness.centred(tokens), objectness(tokens).sigmoid(), embeddings(tokens)
        *found, descriptors = session.run(None, {"image": image.numpy()})
        for own, other in zip(found, expected, strict=True):
            self.assertGreater(np.corrcoef(own.ravel(), other.numpy().ravel())[0, 1], 0.97)
        self.assertEqual((2, 45, export_shipped.DESCRIPTORS), descriptors.shape)

    def test_other_weights_are_refused_in_one_line(self):
        save_file({"fc.weight": torch.zeros(1)}, self.dinov2)
        with self.assertRaisesRegex(SystemExit, r"^\S*dinov2.safetensors: not the weights of DINOv2: [^\n]*$"):
            Dinov2(self.dinov2, BLOCKS)

    def test_two_products_fit_into_16_bits_on_cpus_without_vnni(self):
        graph = onnx.load(SHIPPED / "objectness/model.onnx").graph
        weights = {one.name: one for one in graph.initializer}
        products = [node for node in graph.node if node.op_type == "MatMulInteger"]
        self.assertEqual(4 * BLOCKS, len(products))
        factors = [numpy_helper.to_array(weights[node.input[1]]).astype(int) for node in products]
        self.assertLess(2 * 255 * max(np.abs(one).max() for one in factors), 2**15)

    def test_the_cards_that_ship_are_those_of_the_exporter(self):
        for name, about in (
            ("objectness", export_shipped.OBJECTNESS),
            ("fusion", export_shipped.FUSION),
            ("instances", export_shipped.INSTANCES),
        ):
            card = json.loads((SHIPPED / name / "card.json").read_text())
            self.assertEqual((about.architecture, about.source), (card["architecture"], card["source"]))


if __name__ == "__main__":
    unittest.main()
