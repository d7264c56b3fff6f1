"""Small networks with random weights that give real flow and features, for tests and for the commands of docs/models.md.

    small_networks.py DIR    writes them as TorchScript, and some that make the mistakes which `flowcut models add` names
"""
import sys
from pathlib import Path

import torch
import torch.nn.functional as F
from torch import Tensor, nn


@torch.jit.script
def most_alike(first: Tensor, second: Tensor, reach: int) -> Tensor:
    """For each place of the first map, how far away the second one is most like it: (B, 2, H, W)."""
    height, width = first.shape[2], first.shape[3]
    around = F.pad(second, [reach, reach, reach, reach])
    best = torch.full_like(first[:, :1], -1e9)
    flow = torch.zeros_like(first[:, :2])
    for y in range(2 * reach + 1):
        for x in range(2 * reach + 1):
            alike = (first * around[:, :, y:y + height, x:x + width]).sum(dim=1, keepdim=True)
            here = torch.cat([torch.full_like(alike, x - reach), torch.full_like(alike, y - reach)], dim=1)
            flow = torch.where(alike > best, here, flow)
            best = torch.maximum(alike, best)
    return flow


@torch.jit.script
def moved_back(map: Tensor, flow: Tensor) -> Tensor:
    """What the map has where the flow leads to."""
    height, width = map.shape[2], map.shape[3]
    y = torch.arange(height, device=map.device).view(1, -1, 1) + flow[:, 1].long()
    x = torch.arange(width, device=map.device).view(1, 1, -1) + flow[:, 0].long()
    index = y.clamp(0, height - 1) * width + x.clamp(0, width - 1)
    return map.flatten(2).gather(2, index.flatten(1).unsqueeze(1).expand(-1, map.shape[1], -1)).view_as(map)


class Matching(nn.Module):
    """Flow by matching random features, first at a quarter of the size; up to 24 pixels. Takes pictures from -1 to 1."""

    def __init__(self):
        super().__init__()
        torch.manual_seed(1)
        self.features = nn.Conv2d(3, 16, 9, padding=4, padding_mode="replicate", bias=False)

    def forward(self, first: Tensor, second: Tensor) -> Tensor:
        fine = [self.features(picture.clamp(-1, 1)) for picture in (first, second)]
        coarse = [F.normalize(F.avg_pool2d(map, 4), dim=1) for map in fine]
        flow = 4 * F.interpolate(most_alike(coarse[0], coarse[1], 6), scale_factor=4.0)
        fine = [F.normalize(map, dim=1) for map in fine]
        return flow + most_alike(fine[0], moved_back(fine[1], flow), 3)


class Patches(nn.Module):
    """Features of patches of 8 pixels, (B, features, rows, columns). Takes pictures from -1 to 1."""

    def __init__(self):
        super().__init__()
        torch.manual_seed(1)
        self.features = nn.Conv2d(3, 32, 8, stride=8, bias=False)

    def forward(self, picture: Tensor) -> Tensor:
        return self.features(picture.clamp(-1, 1))


class Mistaken(nn.Module):
    """A network for flow whose output or input is changed."""

    def __init__(self, output=lambda flow: flow, picture=lambda picture: picture):
        super().__init__()
        self.network, self.output, self.picture = Matching(), output, picture

    def forward(self, first: Tensor, second: Tensor) -> Tensor:
        return self.output(self.network(self.picture(first), self.picture(second)))


def only_with_blue_first(picture: Tensor) -> Tensor:
    """Nothing but grey where the first channel is the brightest, as red is in FlowCut's texture."""
    means = picture.mean(dim=(2, 3), keepdim=True)
    return picture * (means[:, :1] < means[:, 2:]).float()


@torch.jit.script
def only_where_wide(flow: Tensor) -> Tensor:
    """What a graph may do that was traced with wide pictures."""
    return flow if flow.shape[3] > flow.shape[2] else 0 * flow


def main(folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    networks = {
        "matching": Matching(),
        "backwards": Mistaken(output=lambda flow: -flow),
        "exchanged": Mistaken(output=lambda flow: flow.flip(1)),
        "eighths": Mistaken(output=lambda flow: flow / 8),
        "wide-only": Mistaken(output=only_where_wide),
        "blue-first": Mistaken(picture=only_with_blue_first),
        "patches": Patches(),
    }
    for name, network in networks.items():
        pictures = (torch.rand(1, 3, 64, 96),) * (1 if name == "patches" else 2)
        torch.jit.trace(network.eval(), pictures, check_trace=False).save(folder / f"{name}.pt")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
