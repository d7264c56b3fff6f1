"""Writes the shipped networks as model folders: an ONNX graph and its card."""

import hashlib
import io
import shutil
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import onnx
import torch
from onnxruntime.quantization import quantize_dynamic
from torch import Tensor, nn

import model_folder
from context import Context
from dinov2 import PATCH, Dinov2
from patch_head import PatchHead

SHIPPED = Path(__file__).resolve().parents[2] / "activities/src/main/resources/model"
# The blocks of DINOv2 ViT-S/14 that are kept, and the numbers of a token.
BLOCKS = 7
WIDTH = 384
# As PatchDescriptors.java has them.
DESCRIPTORS = 64
# ObjectnessNetwork.java reads them in this order. The first one makes the graph a model for features.model as well.
OUTPUTS = ["tokens", "objectness", "offsets", "descriptors"]
# The calibration of the instance network, which leaves the score of a usual correct instance as it is.
SCORE_POWER, SCORE_FACTOR = 1.5, 1.23
FOOTAGE = "FlowCut's pseudo-labels of footage whose licences permit commercial use (FlowCut's NOTICE credits it)"

FUSION = model_folder.About(
    name="flowcut-fusion",
    kind="fusion",
    architecture="U-Net",
    source=f"trained on composites of {FOOTAGE}",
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
    architecture=f"DINOv2 ViT-S/14, {BLOCKS} blocks, with heads",
    source=f"facebook/dinov2-small, with heads that were trained on {FOOTAGE}",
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
    inputs=["head_images", "head_tokens"],
    output="scores",
    multiple=16,
)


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


class Heads(NamedTuple):
    """The heads on the backbone. With a context, those for objectness and embeddings see its output, and no tokens."""

    # An objectness head on the tokens. It centres them, and its hidden layer gives the descriptors.
    on_tokens: PatchHead
    objectness: PatchHead
    embeddings: PatchHead
    context: Context | None = None


class Objectness(nn.Module):
    """From images (B, 3, H, W) between 0 and 1 to the OUTPUTS, each (B, patches, numbers)."""

    def __init__(self, backbone: Dinov2, heads: Heads) -> None:
        super().__init__()
        self.backbone = backbone
        self.on_tokens, self.objectness, self.embeddings, self.context = heads

    def forward(self, image: Tensor) -> tuple[Tensor, ...]:
        seen = tokens = self.backbone(image)
        # The tokens of a middle block have much in common, which would make all their cosines high.
        centred = self.on_tokens.centred(tokens)
        if self.context:
            seen = self.context(centred.reshape(image.shape[0], image.shape[2] // PATCH, -1, WIDTH)).flatten(1, 2)
        descriptors = self.on_tokens.before_activation(tokens).split(DESCRIPTORS, 2)[0]
        return centred, self.objectness(seen).sigmoid(), self.embeddings(seen), descriptors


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
    products = [node.name for node in graph.graph.node if node.op_type == "MatMul" and "/blocks/" in node.name]
    # Without VNNI, x86 adds two products of a byte and a weight in 16 bits. Weights of 7 bits cannot overflow them.
    return lambda file: quantize_dynamic(
        graph, file, ["MatMul"], per_channel=True, reduce_range=True, nodes_to_quantize=products
    )


def export_objectness(dinov2: Path, heads: Heads, out: Path) -> None:
    # Models of the preset tiny record this digest, so it covers all that the descriptors depend on, and no more.
    digest = hashlib.sha256(f"{model_folder.sha256(dinov2)}, {BLOCKS} blocks".encode())
    for weights in heads.on_tokens.state_dict().values():
        digest.update(weights.numpy().tobytes())
    network = Objectness(Dinov2(dinov2, BLOCKS, BalancedLinear), heads)
    about = replace(OBJECTNESS, weights_sha256=digest.hexdigest())
    model_folder.write(out / "objectness", about, "onnx", quantised(network), [])


def export_fusion(graph: bytes, out: Path) -> None:
    model_folder.write(out / "fusion", FUSION, "onnx", lambda path: path.write_bytes(graph), [])


def calibrate(graph: onnx.GraphProto) -> None:
    """Lowers the middle scores. The head never learns a doubtful label, so it is too sure of pieces and of clutter."""
    for node in graph.node:
        for names in (node.input, node.output):
            names[:] = ["raw_scores" if name == "scores" else name for name in names]
    for name, value in (("score_power", SCORE_POWER), ("score_factor", SCORE_FACTOR), ("highest_score", 1)):
        graph.initializer.append(onnx.helper.make_tensor(name, onnx.TensorProto.FLOAT, [], [value]))
    graph.node.extend(
        [
            onnx.helper.make_node("Pow", ["raw_scores", "score_power"], ["lowered_scores"]),
            onnx.helper.make_node("Mul", ["lowered_scores", "score_factor"], ["scaled_scores"]),
            onnx.helper.make_node("Min", ["scaled_scores", "highest_score"], ["scores"]),
        ]
    )


def export_instances(model: Path, out: Path) -> None:
    """Keeps the head alone, which takes images of any size. Trainings start from the weights beside it."""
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
    calibrate(head.graph)
    model_folder.write(out / "instances", INSTANCES, "onnx", lambda path: onnx.save(head, path), [])
    shutil.copy(model / "model.safetensors", out / "instances")
