"""Writes dino.safetensors and dino.json beside itself: a tiny ViT of transformers, two images, and their keys."""

import shutil
import tempfile
from pathlib import Path

import torch
import transformers
from safetensors.torch import load_file, save_file

torch.manual_seed(1)
torch.set_grad_enabled(False)
config = transformers.ViTConfig(
    hidden_size=16, num_hidden_layers=3, num_attention_heads=2, intermediate_size=24, image_size=16, patch_size=4
)
network = transformers.ViTModel(config, add_pooling_layer=False).eval()
for weight in network.parameters():
    weight.add_(0.2 * torch.randn_like(weight))

# Another size than that of its training, so that positions are interpolated.
arrays = {"images": torch.randn(2, 3, 12, 28)}
keys = [layer for name, layer in network.named_modules() if name.endswith((".key", ".k_proj"))][-1]
keys.register_forward_hook(lambda _module, _inputs, output: arrays.update(expected=output))
network(arrays["images"], interpolate_pos_encoding=True)

with tempfile.TemporaryDirectory() as folder:
    network.save_pretrained(folder)
    save_file(load_file(f"{folder}/model.safetensors") | arrays, Path(__file__).with_suffix(".safetensors"))
    shutil.copy(f"{folder}/config.json", Path(__file__).with_suffix(".json"))
