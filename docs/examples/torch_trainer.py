from pathlib import Path
from typing import Any

import numpy as np
import supervision as sv
import torch
from scipy import ndimage

FORMAT = "yolo"
NET = torch.nn.Sequential(torch.nn.Conv2d(3, 32, 7, padding=3), torch.nn.ReLU(), torch.nn.Conv2d(32, 1, 7, padding=3))


def train(data: Path, out: Path, run: Any) -> None:
    frames = sv.DetectionDataset.from_yolo(f"{data}/images/train", f"{data}/labels/train", f"{data}/data.yaml", True)
    done, weights = torch.load(run.restored / "state.pt") if run.restored else (0, NET.state_dict())
    NET.to(run.device).load_state_dict(weights)
    optimizer = torch.optim.Adam(NET.parameters(), lr=1e-3)
    for epoch in range(done + 1, run.params.get("epochs", 10) + 1):
        for _, bgr, objects in frames:
            logits = NET(torch.tensor(bgr, device=run.device).flip(2).permute(2, 0, 1) / 128 - 1)[0]
            target = torch.zeros_like(logits) if objects.mask is None else torch.tensor(objects.mask.any(0)).to(logits)
            optimizer.zero_grad()
            (loss := torch.nn.functional.binary_cross_entropy_with_logits(logits, target)).backward()
            optimizer.step()
        run.log({"loss": loss.item()}, epoch)
        torch.save((epoch, NET.state_dict()), out / "state.pt")
        run.save(out)
    torch.save(NET.state_dict(), out / "net.pt")


def load(device: str, classes: list[str]) -> Any:
    NET.to(device).requires_grad_(False).load_state_dict(torch.load("net.pt", map_location=device))

    def detect(rgb: Any) -> sv.Detections:
        score = NET(torch.tensor(rgb, device=device).permute(2, 0, 1) / 128 - 1)[0].sigmoid().cpu().numpy()
        regions, count = ndimage.label(ndimage.binary_opening(score > 0.5, iterations=2))
        masks = regions == np.arange(1, count + 1)[:, None, None]
        return sv.Detections(sv.mask_to_xyxy(masks), masks, np.array([score[m].mean() for m in masks]), np.zeros(count))

    return lambda images: [detect(rgb) for rgb in images]
