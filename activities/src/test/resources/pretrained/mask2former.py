"""Writes a Mask2Former of transformers with random weights into a folder, with what it computes of an image.

checkpoint.pth has the weights in detectron2's layout, and resnet/ has the backbone as the hub would.
"""

import re
import sys
from pathlib import Path
from unittest import mock

import torch
import transformers
from safetensors.torch import save_file

TO_DETECTRON2 = [
    (r"^model\.pixel_level_module\.encoder\.", "backbone."),
    (r"embedder\.embedder\.", "stem.conv1."),
    (r"encoder\.stages\.(\d)\.layers", lambda found: f"res{int(found[1]) + 2}"),
    (r"\.layer\.(\d)", lambda found: f".conv{int(found[1]) + 1}"),
    (r"\.convolution", ""),
    (r"\.normalization", ".norm"),
    (r"^model\.pixel_level_module\.decoder\.(?=encoder|level_embed)", "sem_seg_head.pixel_decoder.transformer."),
    (r"^model\.pixel_level_module\.decoder\.", "sem_seg_head.pixel_decoder."),
    ("input_projections", "input_proj"),
    ("mask_projection", "mask_features"),
    (r"_1\.0\.", "_1."),
    (r"_1\.1\.", "_1.norm."),
    (r"\.fc", ".linear"),
    (r"(encoder\.layers\.\d)\.self_attn_layer_norm", r"\1.norm1"),
    (r"(encoder\.layers\.\d)\.final_layer_norm", r"\1.norm2"),
    (r"^model\.transformer_module\.", "sem_seg_head.predictor."),
    (r"decoder\.layers\.(\d)\.(?=(self|cross))", r"transformer_\2_attention_layers.\1."),
    (r"decoder\.layers\.", "transformer_ffn_layers."),
    (r"\w+_layer_norm", "norm"),
    (r"\.cross_attn\.", ".multihead_attn."),
    (r"decoder\.layernorm", "decoder_norm"),
    (r"decoder\.mask_predictor\.mask_embedder\.(\d)\.0", r"mask_embed.layers.\1"),
    ("queries_embedder", "query_embed"),
    ("queries_features", "query_feat"),
    ("^class_predictor", "sem_seg_head.predictor.class_embed"),
]


def in_detectron2(model):
    weights = {}
    for key, value in model.state_dict().items():
        name = key
        for pattern, replacement in TO_DETECTRON2:
            name = re.sub(pattern, replacement, name)
        weights[name] = value
    for name in [name for name in weights if ".q_proj." in name]:
        parts = [weights.pop(name.replace("q_proj", f"{part}_proj")) for part in "qkv"]
        weights[name.replace("q_proj.", "in_proj_")] = torch.cat(parts)
    return {"model": weights, "iteration": 1}


def randomise(model):
    """Many weights start as 0 or 1, or so small that they would hide a mistake."""
    for name, value in model.state_dict().items():
        if value.dim() == 2:
            value.normal_(0, 1 if "embed." in name or "queries" in name else value.shape[1] ** -0.5)
        elif value.dim() == 1 and not name.startswith("criterion"):
            value.add_(0.2 * torch.rand_like(value) - 0.1)


def with_time(_module, _inputs, positions):
    """The video model adds the position of the frame in its clip, which is all that the image model lacks."""
    channel = torch.arange(256)
    angle = 2 * torch.pi / 10_000 ** (2 * (channel // 2) / 256)
    return positions + torch.where(channel % 2 == 0, angle.sin(), angle.cos())[:, None, None]


def with_loss(model, frame):
    """The loss of two objects, the random points that it drew, and the gradients of weights from all parts."""
    truth = torch.zeros(2, 64, 96)
    truth[0, 8:30, 10:40] = truth[1, 34:60, 50:70] = 1
    drawn, rand = [], torch.rand

    def recording(*shape, **options):
        values = rand(*shape, **options)
        if values.dim() == 3:
            drawn.append(values.flatten())
        return values

    with torch.enable_grad(), mock.patch("torch.rand", recording):
        loss = model(frame, mask_labels=[truth], class_labels=[torch.zeros(2, dtype=torch.long)]).loss
        loss.backward()
    pixels = model.model.pixel_level_module
    weights = {
        "backbone.conv1.weight": pixels.encoder.embedder.embedder.convolution,
        "pixels.encoder.layer0.sampling_offsets.weight": pixels.decoder.encoder.layers[0].self_attn.sampling_offsets,
        "pixels.encoder.layer5.attention_weights.weight": pixels.decoder.encoder.layers[5].self_attn.attention_weights,
        "pixels.masks.weight": pixels.decoder.mask_projection,
        "masks.query_feat": model.model.transformer_module.queries_features,
        "masks.class_embed.weight": model.class_predictor,
    }
    gradients = {name: layer.weight.grad for name, layer in weights.items()}
    # FlowCut has the levels of each head in the opposite order.
    for name in [name for name in gradients if ".encoder." in name]:
        gradients[name] = gradients[name].reshape(8, 3, -1).flip(1).reshape(-1, 256)
    # A layer draws three times, and transformers begins with the last layer.
    points = torch.cat(drawn[3:] + drawn[:3])
    return {"truth": truth, "points": points, "loss": loss.reshape(1)} | gradients


out = Path(sys.argv[1])
torch.manual_seed(1)
torch.set_grad_enabled(False)
resnet = transformers.ResNetConfig(out_features=[f"stage{i}" for i in range(1, 5)])
config = transformers.Mask2FormerConfig(backbone_config=resnet, num_labels=1, train_num_points=256)
network = transformers.Mask2FormerForUniversalSegmentation(config).eval()
randomise(network)
torch.save(in_detectron2(network), out / "checkpoint.pth")

classifier = transformers.ResNetForImageClassification(transformers.ResNetConfig(num_labels=3))
classifier.resnet.load_state_dict(network.model.pixel_level_module.encoder.state_dict())
classifier.save_pretrained(out / "resnet")

network.model.transformer_module.position_embedder.register_forward_hook(with_time)
image = torch.randn(1, 3, 64, 96)
found = network(image)
arrays = {"image": image, "classes": found.class_queries_logits, "masks": found.masks_queries_logits} | with_loss(
    network, image
)
save_file({name: value.contiguous() for name, value in arrays.items()}, out / "expected.safetensors")
