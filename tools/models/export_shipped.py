#!/usr/bin/env python3
"""Writes the networks that ship with FlowCut as model folders: an ONNX graph and its card.

    export_shipped.py objectness          from weights/objectness.bin and weights/look.bin
    export_shipped.py fusion FILE.onnx    from what train_fusion.py wrote
    export_shipped.py instances MODEL     from the model folder that flowcut train wrote

Needs requirements.txt. tools/models/own_model.sh trains the networks and calls this.
"""

import argparse
import io
import shutil
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import onnx
import torch
from onnxruntime.quantization import quantize_dynamic
from torch import Tensor, nn
from torch.nn import functional as F

import anchors
import look
import model_folder
import train_look
from train_objectness import HEADS, HIDDEN, PATCH, PATCHES, WIDTH

SHIPPED = Path(__file__).resolve().parents[2] / "activities/src/main/resources/model"
HEADS_FILE = train_look.OBJECTNESS.with_name("look.bin")
# ObjectnessNetwork.java reads them in this order. The first one makes the graph a model for features.model as well.
OUTPUTS = ["tokens", "objectness", "offsets", "descriptors"]

FUSION = model_folder.About(
    name="flowcut-fusion",
    kind="fusion",
    architecture="U-Net",
    source="trained on composites of FlowCut's pseudo-labels of DAVIS (CC BY-NC 4.0)",
    licence="Apache-2.0",
    weights_sha256=None,
    seed=None,
    precision="fp32",
    inputs=["cues"],
    output="objects",
    normalisation=model_folder.UNIT,
    fixed_size=None,
    multiple=8,
    patch=0,
    dimension=0,
    updates=0,
    tolerance=0,
)
OBJECTNESS = replace(
    FUSION,
    name="flowcut-objectness",
    kind="features",
    architecture="DINOv2 ViT-S/14, 10 blocks, with heads",
    source="facebook/dinov2-small, quantised on frames of DAVIS (CC BY-NC 4.0); heads trained on their pseudo-labels",
    precision="int8",
    inputs=["image"],
    output=OUTPUTS[0],
    multiple=PATCH,
    patch=PATCH,
    dimension=WIDTH,
)
INSTANCES = replace(
    FUSION,
    name="flowcut-instances",
    kind="instances",
    architecture="SOLOv2 head with boxes, on the tokens of flowcut-objectness",
    source="trained on pseudo-labels of DAVIS (CC BY-NC 4.0) and intel-iot-devkit/sample-videos (CC BY 4.0)",
    inputs=["head_images", "head_tokens"],
    output="scores",
    multiple=16,
)


def linear(weight: Tensor, bias: Tensor) -> nn.Linear:
    layer = nn.Linear(weight.shape[1], weight.shape[0])
    layer.load_state_dict({"weight": weight, "bias": bias})
    return layer


class BalancedLinear(nn.Module):
    """The same function as a linear layer, arranged so that less is lost in 8-bit integers.

    A few columns and a few tokens are far larger than the rest, and would set the step for all of them.
    """

    def __init__(self, weight: Tensor, bias: Tensor) -> None:
        super().__init__()
        self.columns = weight.square().mean(0).sqrt().clamp(min=1e-5).sqrt()
        self.weight = nn.Parameter((weight / self.columns).T.contiguous())
        self.bias = bias

    def forward(self, x: Tensor) -> Tensor:
        x = x * self.columns
        largest = x.abs().amax(-1, keepdim=True) + 1e-12
        return (x / largest) @ self.weight * largest + self.bias


class Block(nn.Module):
    """A transformer block whose checkpoint has the norms' gains and the layer scales in its matrices."""

    def __init__(self, weights: list[Tensor], biases: list[Tensor]) -> None:
        super().__init__()
        self.qkv, self.projection, self.fc1, self.fc2 = map(BalancedLinear, weights, biases)
        self.norm = nn.LayerNorm(WIDTH, eps=1e-6, elementwise_affine=False)

    def forward(self, x: Tensor) -> Tensor:
        head = WIDTH // HEADS
        parts = self.qkv(self.norm(x)).split(head, 2)
        # Head by head, so that the attention of only one is in memory at a time.
        mixed = [
            (q * head**-0.5 @ k.transpose(1, 2)).softmax(-1) @ v for q, k, v in (parts[i::HEADS] for i in range(HEADS))
        ]
        x = x + self.projection(torch.cat(mixed, 2))
        return x + self.fc2(F.gelu(self.fc1(self.norm(x)), approximate="tanh"))


class Objectness(nn.Module):
    """From images (B, 3, H, W) between 0 and 1 to the OUTPUTS, each (B, patches, numbers)."""

    def __init__(self, backbone_file: Path, heads_file: Path) -> None:
        super().__init__()
        stored = train_look.Stored(backbone_file)
        weights, biases = stored.matrices, stored.shifts
        self.embedding = weights[0].reshape(WIDTH, PATCH, PATCH, 3).permute(0, 3, 1, 2).contiguous()
        self.embedding_bias, self.class_token = biases[:2]
        self.positions = weights[1].reshape(PATCHES, PATCHES, WIDTH)
        self.blocks = nn.Sequential(*(Block(weights[i : i + 4], biases[i : i + 4]) for i in range(2, len(weights), 4)))

        def layer(inputs: int, outputs: int) -> nn.Linear:
            return linear(stored.halves(outputs * inputs).reshape(outputs, inputs), stored.halves(outputs))

        self.descriptors = layer(WIDTH, HIDDEN)
        stored.data, stored.at = heads_file.read_bytes(), 0
        self.objectness = nn.Sequential(
            nn.LayerNorm(WIDTH, eps=1e-6, elementwise_affine=False),
            layer(WIDTH, look.HIDDEN),
            nn.ReLU(),
            layer(look.HIDDEN, 1),
            nn.Sigmoid(),
        )
        self.offsets = nn.Sequential(layer(WIDTH, anchors.HIDDEN), nn.ReLU(), layer(anchors.HIDDEN, anchors.PLACE + 1))

    def forward(self, image: Tensor) -> tuple[Tensor, ...]:
        x = F.conv2d(image, self.embedding, self.embedding_bias, stride=PATCH).permute(0, 2, 3, 1)
        # The position embedding of the nearest patch, as in training.
        rows, columns = ((2 * torch.arange(count) + 1) * PATCHES // (2 * count) for count in x.shape[1:3])
        x = (x + self.positions[rows][:, columns]).flatten(1, 2)
        tokens = self.blocks(torch.cat([self.class_token.expand(x.shape[0], 1, WIDTH), x], 1))[:, 1:]
        return tokens, self.objectness(tokens), self.offsets(tokens), self.descriptors(tokens)


def quantised(network: Objectness) -> Callable[[Path], None]:
    """What saves the network with 8-bit matrix products in its blocks."""
    written = io.BytesIO()
    torch.onnx.export(
        network.eval(),
        (torch.zeros(1, 3, 2 * PATCH, 3 * PATCH),),
        written,  # type: ignore[arg-type]  # The tracing exporter takes a stream as well.
        opset_version=20,
        input_names=["image"],
        output_names=OUTPUTS,
        dynamic_axes={"image": {0: "batch", 2: "height", 3: "width"}}
        | {name: {0: "batch", 1: "patches"} for name in OUTPUTS},
    )
    graph = onnx.load_from_string(written.getvalue())
    products = [node.name for node in graph.graph.node if node.op_type == "MatMul" and node.name.startswith("/blocks")]
    # Without VNNI, x86 adds two products of a byte and a weight in 16 bits. Weights of 7 bits cannot overflow them.
    return lambda file: quantize_dynamic(
        graph, file, ["MatMul"], per_channel=True, reduce_range=True, nodes_to_quantize=products
    )


def export_objectness(backbone: Path, heads: Path, out: Path) -> None:
    # Trained models record this digest, so it is that of the backbone and the descriptors, without the other heads.
    about = replace(OBJECTNESS, weights_sha256=model_folder.sha256(backbone))
    model_folder.write(out / "objectness", about, "onnx", quantised(Objectness(backbone, heads)), [])


def export_fusion(file: Path, out: Path) -> None:
    try:
        graph = file.read_bytes()
        onnx.checker.check_model(graph)
    except (OSError, ValueError, onnx.checker.ValidationError) as error:
        raise SystemExit(f"{file}: not an ONNX graph: {str(error).splitlines()[0]}") from error
    model_folder.write(out / "fusion", FUSION, "onnx", lambda path: path.write_bytes(graph), [])


def export_instances(model: Path, out: Path) -> None:
    """Keeps the head alone, which takes images of any size. Its weights go with it, for trainings to start from."""
    whole = onnx.load(model / "model.onnx")
    shapes: dict[str, list[int | str]] = {
        "head_images": [1, 3, "height", "width"],
        "head_tokens": [1, "patches", WIDTH],
        "head_masks": [1, "instances", "pixels"],
    }
    whole.graph.value_info.extend(
        onnx.helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, shape) for name, shape in shapes.items()
    )
    head = onnx.utils.Extractor(whole).extract_model(INSTANCES.inputs, ["scores", "head_masks"])
    # Inferred shapes would hold the size of the training.
    del head.graph.value_info[:]
    for value in [*head.graph.input, *head.graph.output]:
        if value.name in shapes:
            value.CopyFrom(onnx.helper.make_tensor_value_info(value.name, onnx.TensorProto.FLOAT, shapes[value.name]))
    model_folder.write(out / "instances", INSTANCES, "onnx", lambda path: onnx.save(head, path), [])
    shutil.copy(model / "model.safetensors", out / "instances")


def main(given: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=Path, default=SHIPPED, metavar="FOLDER", help="default: this checkout's program")
    networks = parser.add_subparsers(dest="network", required=True)
    objectness = networks.add_parser("objectness")
    objectness.add_argument("--backbone", type=Path, default=train_look.OBJECTNESS, metavar="FILE")
    objectness.add_argument("--heads", type=Path, default=HEADS_FILE, metavar="FILE")
    networks.add_parser("fusion").add_argument("file", type=Path)
    networks.add_parser("instances").add_argument("model", type=Path)
    options = parser.parse_args(given)
    if options.network == "fusion":
        export_fusion(options.file, options.out)
    elif options.network == "instances":
        export_instances(options.model, options.out)
    else:
        export_objectness(options.backbone, options.heads, options.out)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
