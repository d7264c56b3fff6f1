"""Makes the line of TorchScript by which FlowCut asks PyTorch for its attention, as DJL has no call for it.

    python attention.py ../../activities/src/main/resources/layers/attention.pt
"""
import sys

import torch

if __name__ == "__main__":
    module = torch.jit.ScriptModule()
    module.define("def forward(self, q, k, v):\n    return torch.nn.functional.scaled_dot_product_attention(q, k, v)\n")
    module.save(sys.argv[1])
