"""Makes the TorchScript programs for a linear layer and attention in bfloat16, as DJL has no such type.

python bfloat16.py ../../activities/src/main/resources/layers
"""

import sys
from pathlib import Path

import torch

PROGRAMS = {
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
