#!/usr/bin/env python3
"""Compares `flowcut self-train --scene --sample` with labelling everything, on generated videos with ground truth.

    tools/benchmarks/sampling.py OUT recording|scenes

The recording has 4,800 frames of one arena. The scenes are twelve clips of 60 frames in three unlike arenas.
"""

import argparse
import json
import subprocess
from pathlib import Path
from typing import NamedTuple

import numpy as np
from PIL import Image

from measure import flowcut, result

WIDTH, HEIGHT, OBJECTS = 256, 192, 3


class Arena(NamedTuple):
    name: str
    ground: tuple[int, int, int]
    body: tuple[int, int, int]
    clips: int


ARENAS = (
    Arena("sand", (200, 180, 140), (70, 50, 40), 6),
    Arena("night", (30, 30, 40), (170, 170, 160), 3),
    Arena("grass", (60, 130, 60), (200, 70, 60), 3),
)


def write_clip(folder: Path, arena: Arena, number: int, frames: int) -> None:
    """Ellipses wander over a mottled ground, each in a lane of its own."""
    name, random = f"{arena.name}-{number}", np.random.default_rng([ARENAS.index(arena), number])
    mottle = Image.fromarray(random.normal(0, 8, (24, 32)).astype(np.float32)).resize((WIDTH, HEIGHT))
    ground = np.array(arena.ground) + np.array(mottle)[..., None]
    phases, speeds = random.uniform(0, 6, (OBJECTS, 3)), random.uniform(0.03, 0.07, (OBJECTS, 3))
    rows, columns = np.mgrid[:HEIGHT, :WIDTH]
    images, boxes = [], []
    for frame in range(frames):
        image = ground.copy()
        for lane, (across, down, turn) in enumerate(np.sin(phases + frame * speeds)):
            x, y = columns - WIDTH * (0.5 + 0.4 * across), rows - HEIGHT * (lane + 0.5 + 0.2 * down) / OBJECTS
            along, beside = x * np.cos(turn) + y * np.sin(turn), y * np.cos(turn) - x * np.sin(turn)
            inside = np.hypot(along / 20, beside / 11) < 1
            image[inside] = arena.body
            xs, ys = columns[inside], rows[inside]
            box = f"{xs.min() + 1},{ys.min() + 1},{np.ptp(xs) + 1},{np.ptp(ys) + 1}"
            boxes.append(f"{frame + 1},{lane + 1},{box},1,1,1\n")
        images.append(np.clip(image + random.normal(0, 2, (HEIGHT, WIDTH, 1)), 0, 255).astype(np.uint8).tobytes())
    encoder = f"ffmpeg -v error -y -f rawvideo -pix_fmt rgb24 -s {WIDTH}x{HEIGHT} -i - -pix_fmt yuv420p".split()
    subprocess.run([*encoder, str(folder / "Videos" / f"{name}.mp4")], input=b"".join(images), check=True)
    (folder / "gt" / f"{name}.txt").write_text("".join(boxes))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=Path)
    parser.add_argument("kind", choices=("recording", "scenes"))
    given = parser.parse_args()
    folder = given.out / given.kind
    for name in ("Videos", "gt"):
        (folder / name).mkdir(parents=True)
    if given.kind == "recording":
        write_clip(folder, ARENAS[0], 0, 4800)
    else:
        for arena in ARENAS:
            for number in range(arena.clips):
                write_clip(folder, arena, number, 60)

    def report(command: str, out: str, labels: str) -> None:
        cost = flowcut(*command.split(), folder / "Videos", "--out", folder / out, "-q")
        hota = result("evaluate", "mot", "--gt", folder, "--pred", folder / labels)["HOTA"]
        print(f"{command}: HOTA {hota:.3f}, {cost.cpu_seconds:.0f} CPU-seconds", flush=True)

    report("label", "all", "all")
    # The second command reuses the first round, so its time is that of the second.
    for rounds in (1, 2):
        report(f"self-train --scene --sample 2 --replace --rounds {rounds}", "loop", "loop/predicted")
        verdict = json.loads((folder / "loop/comparison.json").read_text())["verdict"]
        print(f"  {verdict}", flush=True)
        if not verdict["unlike"]:
            break


if __name__ == "__main__":
    main()
