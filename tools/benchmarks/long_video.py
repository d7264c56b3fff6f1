#!/usr/bin/env python3
"""What length costs: the time and peak memory to label and export a video, and one that is ten times as long.

    tools/benchmarks/long_video.py OUT [--frames 1200] [--size 160x120] [--repeat 1] [-- OPTIONS OF flowcut label]

It needs NumPy and OpenCV. OUT must not be there yet. The videos show a fixed camera. One object is there all the time,
so that its track is as long as the video, and others cross. FLOWCUT names another program than ./flowcut.
"""

import argparse
import math
import pathlib

import cv2
import numpy as np

from idle_footage import scene, texture
from measure import Cost, flowcut

FORMATS = {"coco": "json", "ytvis": "json", "cvat": "zip"}


def film(path: pathlib.Path, frames: int, width: int, height: int, repeat: int, seed: int = 0) -> None:
    writer = cv2.VideoWriter(str(path), cv2.VideoWriter.fourcc(*"mp4v"), 25, (width, height))
    skin = texture(2 + seed, width, height, (200, 90, 60))
    for frame, (image, _) in enumerate(scene(frames // repeat, width, height, 1)):
        x = round(width * (0.5 + 0.3 * math.sin(frame / 15)))
        mask = np.zeros((height, width), np.uint8)
        cv2.circle(mask, (x, 7 * height // 8), height // 9, (1,), -1)
        image[mask > 0] = np.roll(skin, x, axis=1)[mask > 0]
        for _ in range(repeat):
            writer.write(image)
    writer.release()


def costs(video: pathlib.Path, options: list[str]) -> dict[str, Cost]:
    out = video.with_suffix("")
    scratch = ("--set", f"storage.scratch={out}-scratch", "--set", "storage.scratchLimit=200000000")
    found = {"label": flowcut("label", video, "--out", out, *scratch, *options)}
    for name, ending in FORMATS.items():
        found[f"export {name}"] = flowcut("export", out, "--format", name, "--out", f"{out}-{name}.{ending}")
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=pathlib.Path)
    parser.add_argument("--frames", type=int, default=1200, help="of the shorter video")
    parser.add_argument("--size", default="160x120")
    parser.add_argument("--repeat", type=int, default=1, help="shows each frame so often: many masks for little work")
    parser.add_argument("options", nargs="*")
    given = parser.parse_intermixed_args()
    width, height = map(int, given.size.split("x"))
    out = given.out.resolve()
    out.mkdir(parents=True)

    measured = []
    for frames in (given.frames, 10 * given.frames):
        film(out / f"{frames}.mp4", frames, width, height, given.repeat)
        measured.append(costs(out / f"{frames}.mp4", given.options))
    for name, short in measured[0].items():
        long = measured[1][name]
        print(
            f"{name}: {short.seconds:.0f} s and {long.seconds:.0f} s ({long.seconds / short.seconds:.1f} times),"
            f" {short.mebibytes:.0f} MiB and {long.mebibytes:.0f} MiB ({long.mebibytes / short.mebibytes:.2f} times)"
        )


if __name__ == "__main__":
    main()
