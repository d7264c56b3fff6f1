"""The videos that speed.py times FlowCut on. They are mirrored and resized, so that none is an input of any tuning."""

import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from PIL import Image, ImageOps

SIZES = ("small", "large")


class Clip(NamedTuple):
    # Its path in the folder data.
    source: str
    width: int
    height: int
    # The frames of the small and of the large input.
    frames: tuple[int, int]
    # A longer input repeats the first so many frames of the source.
    period: int = sys.maxsize

    def length(self, size: str) -> int:
        return self.frames[SIZES.index(size)]

    def video(self, size: str, data: Path, folder: Path) -> Path:
        frames, stem = self.length(size), Path(self.source).stem
        video = folder / f"{stem}-{self.width}x{self.height}-{frames}" / f"{stem}.mp4"
        if not video.exists():
            video.parent.mkdir(parents=True, exist_ok=True)
            once, whole, period = folder / "once.mp4", folder / "whole.mp4", min(frames, self.period)
            encoding = f"-an -vf hflip,scale={self.width}:{self.height} -pix_fmt yuv420p -preset veryfast -g 60"
            ffmpeg("-i", data / self.source, *encoding.split(), "-frames:v", period, once)
            ffmpeg("-stream_loop", frames // period - 1, "-i", once, "-c", "copy", whole)
            whole.rename(video)
        return video


FIXED = Clip("counted/Videos/mouse-field.mp4", 960, 720, (150, 1500))
SCENE = Clip("footage/mouse.mp4", 480, 360, (60, 240))
MOVING = Clip("running_car.mp4", 960, 540, (8, 48))
PEOPLE = Clip("footage/children.mp4", 960, 540, (4, 16))
FULL_HD = Clip("footage/juggler.mp4", 1920, 1080, (24, 480), period=120)
RECORDING = Clip("footage/cars-from-above.mp4", 960, 540, (375, 3750), period=375)
ANNOTATED = Clip("davis17/Videos/pigs.mp4", 854, 480, (8, 40))


def ffmpeg(*arguments: object) -> None:
    subprocess.run(["ffmpeg", "-v", "error", "-nostdin", "-y", *map(str, arguments)], check=True)


def annotated_images(size: str, shared: Path, folder: Path) -> Path:
    """A folder whose subfolder taught is a COCO dataset of every fourth frame of ANNOTATED."""
    halves = folder / f"halves-{ANNOTATED.length(size)}"
    if not (halves / "taught/annotations.json").exists():
        video = ANNOTATED.video(size, shared / "data", folder)
        clips = video.parent / "set"
        for unfinished in (clips, halves):
            shutil.rmtree(unfinished, ignore_errors=True)
        shutil.copytree(video.parent, clips / "Videos", ignore=shutil.ignore_patterns(clips.name))
        (masks := clips / "Annotations" / video.stem).mkdir(parents=True)
        for mask in sorted((shared / "data/davis17/Annotations" / video.stem).iterdir())[: ANNOTATED.length(size)]:
            ImageOps.mirror(Image.open(mask)).save(masks / mask.name)
        subprocess.run([sys.executable, shared / "tools/halves.py", clips, halves], check=True, capture_output=True)
    return halves
