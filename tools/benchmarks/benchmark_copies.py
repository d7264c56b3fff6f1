"""Makes copies of a set of clips that show the same objects, so that a method should get the same score on each."""

import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

import cv2
import numpy as np
from PIL import Image

COPIES = ("mirrored", "reversed", "smaller", "bars", "recoded")


def even(length: float) -> int:
    """H.264 needs even sides."""
    return 2 * round(length / 2)


class Change(NamedTuple):
    """What one of the COPIES does to a clip of this size and length, and to its ground truth."""

    copy: str
    width: int
    height: int
    frames: int

    def size(self) -> tuple[int, int]:
        """Without bars."""
        if self.copy == "smaller":
            return even(self.width * 2 / 3), even(self.height * 2 / 3)
        return self.width, self.height

    def bar(self) -> int:
        return even(self.height / 8) if self.copy == "bars" else 0

    def frame(self, number: int) -> int:
        return self.frames - 1 - number if self.copy == "reversed" else number

    def write_video(self, video: Path, to: Path) -> None:
        width, height = self.size()
        filters = {
            "mirrored": "hflip",
            "reversed": "reverse",
            "smaller": f"scale={width}:{height}:flags=lanczos,setsar=1",
            "bars": f"pad=h={height + 2 * self.bar()}:y={self.bar()}",
            "recoded": "null",
        }
        crf = 30 if self.copy == "recoded" else 12
        options = f"-vf {filters[self.copy]} -fps_mode passthrough -preset veryfast -crf {crf}"
        subprocess.run(["ffmpeg", "-v", "error", "-i", video, *options.split(), to], check=True)

    def write_stack(self, stack: Path, to: Path) -> None:
        """A microscope's stack is not compressed, so its recoded copy has half the signal and more noise."""
        pages = np.array(cv2.imreadmulti(str(stack), flags=cv2.IMREAD_UNCHANGED)[1])
        ordered = [pages[self.frame(number)] for number in range(self.frames)]
        values = np.array([cv2.resize(page, self.size(), interpolation=cv2.INTER_AREA) for page in ordered], float)
        if self.copy == "mirrored":
            values = values[:, :, ::-1]
        if self.copy == "recoded":
            deviation = float(np.percentile(values, 99) - np.percentile(values, 1)) / 50
            values = values / 2 + deviation * (3 + np.random.default_rng(0).standard_normal(values.shape))
        padded = np.pad(values, ((0, 0), (self.bar(), self.bar()), (0, 0)))
        cv2.imwritemulti(str(to), list(np.clip(np.rint(padded), 0, 256**pages.itemsize - 1).astype(pages.dtype)))

    def mask(self, mask: Image.Image) -> Image.Image:
        if self.copy == "mirrored":
            return mask.transpose(Image.Transpose.FLIP_LEFT_RIGHT)
        width, height = self.size()
        return mask.resize((width, height), Image.Resampling.NEAREST).crop((0, -self.bar(), width, height + self.bar()))

    def box(self, line: str) -> str:
        """A line of the MOTChallenge format, which counts frames and pixels from 1."""
        fields = line.split(",")
        across, down = self.size()[0] / self.width, self.size()[1] / self.height
        left, top, width, height = map(float, fields[2:6])
        if self.copy == "mirrored":
            left = self.width - (left - 1 + width) + 1
        box = ((left - 1) * across + 1, (top - 1) * down + 1 + self.bar(), width * across, height * down)
        frame = self.frame(int(fields[0]) - 1) + 1
        return ",".join([str(frame), fields[1], *(f"{number:g}" for number in box), *fields[6:]])


def write_clip(clip: Path, copy: str, to: Path) -> Change:
    if clip.suffix == ".tif":
        change = Change(copy, *Image.open(clip).size, cv2.imcount(str(clip)))
        change.write_stack(clip, to)
    else:
        capture = cv2.VideoCapture(str(clip))
        properties = (cv2.CAP_PROP_FRAME_WIDTH, cv2.CAP_PROP_FRAME_HEIGHT, cv2.CAP_PROP_FRAME_COUNT)
        change = Change(copy, *(int(capture.get(name)) for name in properties))
        change.write_video(clip, to)
    return change


def write_copy(clips: Path, copy: str, to: Path) -> Path:
    """Writes the videos, masks and boxes of a set, unless that was done before."""
    if to.exists():
        return to
    unfinished = to.with_suffix(".part")
    if unfinished.exists():
        shutil.rmtree(unfinished)
    (unfinished / "Videos").mkdir(parents=True)
    for video in sorted((clips / "Videos").iterdir()):
        change = write_clip(video, copy, unfinished / "Videos" / video.name)
        for mask in (clips / "Annotations" / video.stem).glob("*.png"):
            folder = unfinished / "Annotations" / video.stem
            folder.mkdir(parents=True, exist_ok=True)
            change.mask(Image.open(mask)).save(folder / f"{change.frame(int(mask.stem)):05d}.png")
        if (boxes := clips / "gt" / f"{video.stem}.txt").exists():
            (unfinished / "gt").mkdir(exist_ok=True)
            lines = boxes.read_text().splitlines()
            (unfinished / "gt" / boxes.name).write_text("".join(f"{change.box(line)}\n" for line in lines))
    return unfinished.rename(to)
