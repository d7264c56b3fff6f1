#!/usr/bin/env python3
"""Writes a tiny SAM 2 with random weights, and the masks that transformers draws with it, for SamTest.

    golden.py    (transformers 5.27.1, torch 2.7.1)
"""
import json
from pathlib import Path

import torch
from safetensors.torch import save_file
from transformers import Sam2VideoConfig, Sam2VideoModel


FOLDER = Path(__file__).parent
SIDE = 128

backbone = {
    "model_type": "sam2_hiera_det_model", "image_size": [SIDE, SIDE], "hidden_size": 4, "embed_dim_per_stage": [4, 8, 16, 32],
    "num_attention_heads": 1, "num_attention_heads_per_stage": [1, 2, 2, 4], "blocks_per_stage": [1, 2, 2, 1], "mlp_ratio": 2.0,
    "num_query_pool_stages": 3, "query_stride": [2, 2], "global_attention_blocks": [4], "window_size_per_stage": [8, 4, 6, 3],
    "window_positional_embedding_background_size": [7, 7], "patch_kernel_size": [7, 7], "patch_stride": [4, 4],
    "patch_padding": [3, 3], "layer_norm_eps": 1e-6,
}
config = {
    "model_type": "sam2_video", "image_size": SIDE, "num_maskmem": 7, "max_object_pointers_in_encoder": 4,
    "sigmoid_scale_for_mem_enc": 20.0, "sigmoid_bias_for_mem_enc": -10.0, "memory_attention_hidden_size": 16,
    "memory_attention_num_layers": 2, "memory_attention_feed_forward_hidden_size": 32, "memory_attention_rope_feat_sizes": [8, 8],
    "memory_encoder_hidden_size": 16, "memory_encoder_output_channels": 8, "mask_downsampler_embed_dim": 16,
    "memory_fuser_num_layers": 2, "memory_fuser_embed_dim": 16, "memory_fuser_intermediate_dim": 32, "memory_fuser_kernel_size": 7,
    "vision_config": {
        "model_type": "sam2_vision_model", "backbone_config": backbone, "backbone_channel_list": [32, 16, 8, 4],
        "backbone_feature_sizes": [[SIDE // 4] * 2, [SIDE // 8] * 2, [SIDE // 16] * 2], "fpn_hidden_size": 16,
        "fpn_top_down_levels": [2, 3], "num_feature_levels": 3,
    },
    "prompt_encoder_config": {
        "hidden_size": 16, "image_size": SIDE, "patch_size": 16, "mask_input_channels": 16, "num_point_embeddings": 4,
        "layer_norm_eps": 1e-6,
    },
    "mask_decoder_config": {
        "hidden_size": 16, "mlp_dim": 32, "num_hidden_layers": 2, "num_attention_heads": 2, "attention_downsample_rate": 2,
        "num_multimask_outputs": 3, "iou_head_depth": 3, "iou_head_hidden_dim": 16,
    },
}

torch.manual_seed(3)
torch.set_num_threads(1)
model = Sam2VideoModel(Sam2VideoConfig(**json.loads(json.dumps(config)))).eval()
for layer in model.memory_attention.layers:
    # transformers takes 64 channels of memory for granted.
    layer.cross_attn_image.k_proj, layer.cross_attn_image.v_proj = torch.nn.Linear(8, 16), torch.nn.Linear(8, 16)
weights = {}
for name, value in model.state_dict().items():
    # Around 1 where it scales, else large enough that every weight can be seen in the masks.
    scales = "norm" in name and name.endswith("weight")
    value.copy_(torch.randn_like(value) * (0.2 if value.dim() < 2 else max(0.3, value[0].numel() ** -0.5)) + scales)
    weights[name] = value.clone().contiguous()

at = torch.arange(3 * SIDE * SIDE, dtype=torch.float64)
picture = (2 * torch.sin(at * at / 90000)).float().reshape(1, 3, SIDE, SIDE)
points = torch.tensor([[[[40.0, 70.0], [100.5, 20.0], [3.0, 120.0]]]])
labels = torch.tensor([[[1, 1, 0]]])
box = torch.tensor([[[10.0, 20.0, 90.0, 110.0]]])
prompts = {
    "point": {"input_points": points[:, :, :1], "input_labels": labels[:, :, :1]},
    "box": {"input_boxes": box},
    "all": {"input_points": points, "input_labels": labels, "input_boxes": box},
    "none": {},
}
golden = {}


def draw(name, levels, **prompt):
    """Notes the three masks; returns their pointers."""
    told = {"input_points": None, "input_labels": None, "input_boxes": None, "input_masks": None}
    told.update(prompt or {"input_points": torch.zeros(1, 1, 1, 2), "input_labels": -torch.ones(1, 1, 1, dtype=torch.int32)})
    sparse, dense = model.prompt_encoder(**told)
    decoded = model.mask_decoder(image_embeddings=levels[2], image_positional_embeddings=model.get_image_wide_positional_embeddings(),
                                 sparse_prompt_embeddings=sparse, dense_prompt_embeddings=dense, multimask_output=True,
                                 high_resolution_features=levels[:2])
    masks, scores, tokens, presence = (output[0, 0].contiguous() for output in decoded[:4])
    golden.update({name + ".masks": masks, name + ".scores": scores, name + ".object": presence})
    return model.object_pointer_proj(tokens)


with torch.inference_mode():
    seen = model.get_image_features(picture, return_dict=True)
    coarse = seen.fpn_hidden_states[2]
    finer = [level.permute(1, 2, 0).reshape(1, -1, SIDE // step, SIDE // step) for level, step in zip(seen.fpn_hidden_states, (4, 8))]
    unknown = (coarse + model.no_memory_embedding).permute(1, 2, 0).reshape(1, 16, 8, 8)
    pointers = {name: draw(name, [*finer, unknown], **prompt) for name, prompt in prompts.items()}

    # The first mask of the point is the one that was shown, those of the others are recent.
    remembered = []
    for age, name in enumerate(("point", "box", "all")):
        large = torch.nn.functional.interpolate(golden[name + ".masks"][None, :1], (SIDE, SIDE), mode="bilinear")
        tokens, places = model.memory_encoder(coarse.permute(1, 2, 0).reshape(1, 16, 8, 8), 20 * large.sigmoid() - 10)
        remembered.append((age, {"maskmem_features": tokens.flatten(2).permute(2, 0, 1),
                                 "maskmem_pos_enc": places.flatten(2).permute(2, 0, 1)}))
    values, marks = model._build_memory_attention_inputs(remembered, "cpu")
    pointed, when = model._process_object_pointers([0, 1, 2], [pointers[name][:1] for name in ("point", "box", "all")], 4, 1, 16, "cpu")
    known = model.memory_attention(coarse, torch.cat([*values, pointed]), seen.fpn_position_encoding[2], torch.cat([*marks, when]),
                                   len(pointed))
    draw("followed", [*finer, known.reshape(1, 8, 8, 16).permute(0, 3, 1, 2)])

FOLDER.mkdir(parents=True, exist_ok=True)
(FOLDER / "config.json").write_text(json.dumps(config, indent=1) + "\n")
save_file(weights, FOLDER / "model.safetensors")
save_file(golden, FOLDER / "golden.safetensors")
