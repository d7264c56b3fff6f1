"""The first blocks of DINOv2 (Oquab and others, 2024), as the shipped networks and their training use them."""

import hashlib
from collections.abc import Callable
from pathlib import Path

import cv2
import numpy as np
import torch
from torch import Tensor, nn
from torch.nn import functional as F

import checkpoints
from model_folder import IMAGENET

PATCH = 14
# The patches along each side of the images that DINOv2 was trained with.
POSITIONS = 37
# The numbers of a token that one head of the attention sees.
HEAD = 64

Linear = Callable[[Tensor, Tensor], nn.Module]


def linear(weight: Tensor, bias: Tensor) -> nn.Linear:
    layer = nn.Linear(weight.shape[1], weight.shape[0])
    layer.load_state_dict({"weight": weight, "bias": bias})
    return layer


class Block(nn.Module):
    """A transformer block. The gains of its norms and its layer scales are multiplied into its matrices."""

    def __init__(self, weights: dict[str, Tensor], layer: Linear) -> None:
        super().__init__()

        def after_norm(norm: str, *names: str) -> nn.Module:
            matrix, bias = (torch.cat([weights[f"{name}.{part}"] for name in names]) for part in ("weight", "bias"))
            return layer(matrix * weights[f"{norm}.weight"], bias + matrix @ weights[f"{norm}.bias"])

        def before_scale(name: str, scale: str) -> nn.Module:
            factors = weights[f"{scale}.lambda1"]
            return layer(weights[f"{name}.weight"] * factors[:, None], weights[f"{name}.bias"] * factors)

        self.qkv = after_norm("norm1", *(f"attention.attention.{name}" for name in ("query", "key", "value")))
        self.projection = before_scale("attention.output.dense", "layer_scale1")
        self.fc1 = after_norm("norm2", "mlp.fc1")
        self.fc2 = before_scale("mlp.fc2", "layer_scale2")
        self.width = len(weights["norm1.weight"])
        self.norm = nn.LayerNorm(self.width, eps=1e-6, elementwise_affine=False)

    def forward(self, x: Tensor) -> Tensor:
        x = x + self.projection(self.attend(self.qkv(self.norm(x))))
        return x + self.fc2(F.gelu(self.fc1(self.norm(x)), approximate="tanh"))

    def attend(self, qkv: Tensor) -> Tensor:
        heads = self.width // HEAD
        if not torch.onnx.is_in_onnx_export():
            q, k, v = qkv.unflatten(2, (3, heads, HEAD)).permute(2, 0, 3, 1, 4)
            return F.scaled_dot_product_attention(q, k, v).transpose(1, 2).flatten(2)
        # A graph attends head by head, so that the weights of only one head are in memory at a time.
        parts = qkv.split(HEAD, 2)
        each = (parts[head::heads] for head in range(heads))
        return torch.cat([(q * HEAD**-0.5 @ k.transpose(1, 2)).softmax(-1) @ v for q, k, v in each], 2)


class Dinov2(nn.Module):
    """From images (B, 3, H, W) between 0 and 1 to their tokens (B, patches, width)."""

    def __init__(self, checkpoint: Path, blocks: int, layer: Linear = linear) -> None:
        """The checkpoint is model.safetensors from the hub. layer makes the linear layers of the blocks."""
        super().__init__()
        try:
            weights = checkpoints.read(checkpoint)
            mean, deviation = (torch.tensor(part) for part in IMAGENET)
            self.embedding = weights["embeddings.patch_embeddings.projection.weight"] / deviation[:, None, None]
            bias = weights["embeddings.patch_embeddings.projection.bias"]
            self.embedding_bias = bias - (self.embedding.sum((2, 3)) * mean).sum(1)
            self.width = len(bias)
            positions = weights["embeddings.position_embeddings"][0]
            self.class_token = weights["embeddings.cls_token"][0, 0] + positions[0]
            self.positions = positions[1:].reshape(POSITIONS, POSITIONS, self.width)
            self.blocks = nn.Sequential(*(Block(of_block(weights, number), layer) for number in range(blocks)))
        except (checkpoints.BadCheckpoint, KeyError) as error:
            raise SystemExit(f"{checkpoint}: not the weights of DINOv2: {error}") from error

    def embed(self, images: Tensor) -> Tensor:
        x = F.conv2d(images, self.embedding, self.embedding_bias, stride=PATCH).permute(0, 2, 3, 1)
        # Each patch takes the position embedding that is nearest to it.
        rows, columns = ((2 * torch.arange(count) + 1) * POSITIONS // (2 * count) for count in x.shape[1:3])
        x = (x + self.positions[rows][:, columns]).flatten(1, 2)
        return torch.cat([self.class_token.expand(x.shape[0], 1, self.width), x], 1)

    def forward(self, images: Tensor) -> Tensor:
        return self.blocks(self.embed(images))[:, 1:]

    @torch.no_grad()
    def tokens(self, image: np.ndarray, rows: int, columns: int) -> Tensor:
        """The tokens (rows, columns, width) of an RGB image, in half precision, which is enough to learn from."""
        # By area also where the image is enlarged, as in ObjectnessNetwork.java.
        scaled = cv2.resize(image, (columns * PATCH, rows * PATCH), interpolation=cv2.INTER_AREA)
        x = self.embed(torch.from_numpy(scaled).permute(2, 0, 1)[None] / 255)
        # bfloat16 takes less than half of the time where the CPU has it, and much longer elsewhere.
        with torch.autocast("cpu", torch.bfloat16, enabled=torch.cpu._is_avx512_bf16_supported()):
            return self.blocks(x)[0, 1:].reshape(rows, columns, -1).half()


class StoringDinov2(Dinov2):
    """Keeps the tokens of each image in a folder, since every round of self-training sees the same frames."""

    def __init__(self, checkpoint: Path, blocks: int, folder: Path) -> None:
        super().__init__(checkpoint, blocks)
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def tokens(self, image: np.ndarray, rows: int, columns: int) -> Tensor:
        digest = hashlib.sha256(image.tobytes()).hexdigest()
        file = self.folder / f"{digest}-{len(self.blocks)}-{rows}x{columns}"
        if not file.exists():
            partial = self.folder / "partial"
            torch.save(super().tokens(image, rows, columns), partial)
            partial.rename(file)
        return torch.load(file)


def of_block(weights: dict[str, Tensor], number: int) -> dict[str, Tensor]:
    prefix = f"encoder.layer.{number}."
    return {name.removeprefix(prefix): value for name, value in weights.items() if name.startswith(prefix)}
