"""Makes the TorchScript programs by which FlowCut calls the functions of PyTorch that DJL lacks.

python torch_functions.py ../../activities/src/main/resources/layers
"""

import sys
from pathlib import Path

import torch

PROGRAMS = {
    "attention": """
def forward(self, queries, keys, values):
    return torch.nn.functional.scaled_dot_product_attention(queries, keys, values)
""",
    "at-least": """
def forward(self, x, floor):
    return torch.threshold(x, float(floor), float(floor))
""",
    "grid-sample": """
def forward(self, images, grid):
    return torch.grid_sampler(images, grid, interpolation_mode=0, padding_mode=0, align_corners=False)
""",
    "bfloat16": """
def forward(self, x, weight, bias):
    short = torch.bfloat16
    return torch.nn.functional.linear(x.to(short), weight.to(short), bias.to(short)).float()
""",
    "bfloat16-attention": """
def forward(self, queries, keys, values):
    short = torch.bfloat16
    products = (queries * queries.size(-1) ** -0.5).to(short) @ keys.to(short).transpose(-2, -1)
    return (products.softmax(-1) @ values.to(short)).float()
""",
}

if __name__ == "__main__":
    for name, program in PROGRAMS.items():
        # A class holds one program.
        module = type(name.replace("-", "_"), (torch.jit.ScriptModule,), {})()
        module.define(program)
        module.save(str(Path(sys.argv[1], f"{name}.pt")))
