#!/usr/bin/env python3
"""Converts a Mask2Former with ResNet-50 from detectron2's layout to a model folder, for network.weights of a training.

    convert_mask2former.py cutler_m2f_rn50.pth --learned-from "ImageNet, without labels" --out exported/cutler-r50

The checkpoint is a .pth file of an image or a video model with one class, as CutLER publishes it. Its ResNet must have
torchvision's strides and input, as in all of Mask2Former's own configurations: the weights do not show these.
"""

import argparse
import json
import re
import sys
import tempfile
from pathlib import Path

import torch
from safetensors.torch import save_file

import checkpoints
import model_folder

Weights = dict[str, torch.Tensor]

HEADS = 8
LEVELS = 3
RESNET_50 = {"embedding_size": 64, "depths": [3, 4, 6, 3], "layer_type": "bottleneck"}

# From detectron2's names to FlowCut's. Each rule is applied to the result of those before it.
RENAMINGS = [
    (r"^backbone\.stem\.", "backbone."),
    *((rf"^backbone\.res{stage + 1}\.", f"backbone.layer{stage}.") for stage in range(1, 5)),
    (r"\.conv(\d)\.norm\.", r".bn\1."),
    (r"\.shortcut\.norm\.", ".downsample.1."),
    (r"\.shortcut\.", ".downsample.0."),
    (r"^sem_seg_head\.predictor\.", "masks."),
    (r"^sem_seg_head\.(pixel_decoder\.)?", "pixels."),
    *((rf"\.input_proj\.{level}\.", f".lateral{4 - level}.") for level in range(LEVELS)),
    (r"\.adapter_1\.", ".lateral1."),
    (r"\.layer_1\.", ".output1."),
    (r"\.(lateral\d|output1)\.(?:0\.)?(weight|bias)$", r".\1.conv.\2"),
    (r"\.(lateral\d)\.1\.", r".\1.norm."),
    (r"\.mask_features\.", ".masks."),
    (r"\.transformer\.encoder\.layers\.(\d+)\.(self_attn\.)?", r".encoder.layer\1."),
    (r"\.transformer\.level_embed", ".encoder.level_embed"),
    (r"\.transformer_(self|cross)_attention_layers\.(\d+)\.norm\.", r".layer\2.\1_norm."),
    (r"\.transformer_(self|cross)_attention_layers\.(\d+)\.\w+_attn\.", r".layer\2.\1."),
    (r"\.out_proj\.", ".out."),
    (r"\.transformer_ffn_layers\.", ".layer"),
    (r"\.decoder_norm\.", ".norm."),
    (r"\.mask_embed\.layers\.", ".mask_embed"),
    (r"\.static_query\.", ".query_feat."),
    (r"\.(query_feat|query_embed|level_embed)\.weight$", r".\1"),
]


def converted(original: Weights) -> Weights:
    weights = {}
    for key, value in original.items():
        if key.startswith("criterion.") or key.endswith("num_batches_tracked"):
            continue
        name = key
        for pattern, replacement in RENAMINGS:
            name = re.sub(pattern, replacement, name)
        if ".in_proj_" in name:
            for part, third in zip(("query", "key", "value"), value.chunk(3), strict=True):
                weights[name.replace("in_proj_", f"{part}.")] = third
        # The encoder's levels go from coarse to fine there, and from fine to coarse here.
        elif name == "pixels.encoder.level_embed":
            weights[name] = value.flip(0)
        elif ".sampling_offsets." in name or ".attention_weights." in name:
            weights[name] = value.reshape(HEADS, LEVELS, -1).flip(1).reshape(value.shape)
        else:
            weights[name] = value
    return {name: value.float().contiguous().clone() for name, value in weights.items()}


def check(weights: Weights, path: Path) -> None:
    """Refuses other sizes by their last layers, since a training would load the first layers of a deeper network."""
    last = ("backbone.layer3.5.conv3.weight", "pixels.encoder.layer5.norm1.weight", "masks.layer8.norm.weight")
    beyond = ("backbone.layer3.6.", "pixels.encoder.layer6.", "masks.layer9.")
    if not weights.keys() >= {*last, "masks.class_embed.bias"} or any(name.startswith(beyond) for name in weights):
        raise checkpoints.BadCheckpoint(f"{path}: not a Mask2Former with ResNet-50 in detectron2's layout")
    classes = len(weights["masks.class_embed.bias"]) - 1
    if classes != 1:
        raise checkpoints.BadCheckpoint(f"{path}: has {classes} classes, but FlowCut's Mask2Former is class-agnostic")


def write(weights: Weights, checkpoint: Path, learned_from: str, out: Path) -> None:
    out.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=out.parent) as temporary:
        work = Path(temporary) / "model"
        work.mkdir()
        file = work / "model.safetensors"
        save_file(weights, file)
        card = {
            "name": out.name,
            "kind": "training",
            "architecture": "Mask2Former with ResNet-50",
            "source": checkpoint.name,
            "weightsSha256": checkpoints.sha256(checkpoint),
            "file": file.name,
            "sha256": checkpoints.sha256(file),
        }
        config = {"model_type": "flowcut_mask2former", "learned_from": learned_from, **RESNET_50}
        (work / "card.json").write_text(json.dumps(card, indent=2) + "\n")
        (work / "config.json").write_text(json.dumps(config, indent=2) + "\n")
        model_folder.replace(work, out)


def main(given: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkpoint", type=Path)
    parser.add_argument("--learned-from", required=True, help="its data and labels, which trained models will name")
    parser.add_argument("--out", type=Path, required=True, metavar="FOLDER", help="an earlier model there is replaced")
    options = parser.parse_args(given)
    if options.out.exists() and not (options.out / "card.json").exists():
        parser.error(f"--out: {options.out} exists, and is no model folder")
    try:
        weights = converted(checkpoints.read(options.checkpoint, whole=True))
        check(weights, options.checkpoint)
    except checkpoints.BadCheckpoint as error:
        print(f"convert_mask2former: {error}", file=sys.stderr)
        return 1
    write(weights, options.checkpoint, options.learned_from, options.out)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
