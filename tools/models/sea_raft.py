"""SEA-RAFT (Wang et al., ECCV 2024), or any other network of ptlflow by its name there.

    pip install --no-deps -r requirements-sea-raft.txt
    export_models.py sea_raft.py --checkpoint sea_raft_s-spring.ckpt --out exported/sea-raft
"""
import ptlflow
import torch


class Flow(torch.nn.Module):
    def __init__(self, checkpoint):
        super().__init__()
        self.network = ptlflow.get_model("sea_raft_s", ckpt_path=checkpoint and str(checkpoint))
        # Else Lightning, which ptlflow is made with, refuses to be traced.
        self.network._jit_is_scripting = True

    def forward(self, first, second):
        # ptlflow takes blue first.
        pictures = torch.stack([first, second], dim=1).flip(2)
        return self.network({"images": pictures})["flows"][:, 0]


network = Flow
