"""Makes the TorchScript program by which FlowCut computes a linear layer in bfloat16, as DJL has no such type.

python bfloat16.py ../../activities/src/main/resources/layers/bfloat16.pt
"""

import sys

import torch

PROGRAM = """
def forward(self, x, weight, bias):
    short = torch.bfloat16
    return torch.nn.functional.linear(x.to(short), weight.to(short), bias.to(short)).float()
"""

if __name__ == "__main__":
    module = torch.jit.ScriptModule()
    module.define(PROGRAM)
    module.save(sys.argv[1])
