#!/usr/bin/env python3
"""Teaches FlowCut to decide which pixels are objects, on clips that are put together of its own labels.

  train_fusion.py out/labels... --work out/fusion --out out/fusion.onnx

Each FOLDER is the output of flowcut label for folders of pictures. The clips, and the cues that this checkout finds in them, are
kept in the work folder; a second call trains on those that are there. Needs requirements.txt, and ./mvnw verify to have run.
"""
import argparse
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import fusion
import train_objectness
from footage import Footage
from scenes import Scene

CHECKOUT = Path(__file__).resolve().parents[2]
CLASSES = [CHECKOUT / part for part in ("activities/target/test-classes", "activities/target/classes", "worker/target/lib/*")]


def generate(labels: list[Path], clips: int, work: Path) -> None:
    videos = [Footage.read(frames) for subject in train_objectness.videos(labels, every=1).values() for frames in subject]
    videos = [video for video in videos if all((tracks == 1).any() for tracks in video.tracks)]
    if not videos:
        raise SystemExit(f"{labels[0]}: no video has an object in all of its frames")
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        list(threads.map(lambda seed: Scene(videos, seed).write(work / "clips" / f"{seed:04}", work / "truth" / f"{seed:04}"), range(clips)))


def find_cues(work: Path) -> None:
    subprocess.run(["java", "-XX:+UseParallelGC", "-cp", os.pathsep.join(map(str, CLASSES)), "io.flowcut.activities.propose.foreground.CuesWriter",
                    work / "clips", work / "cues.part"], check=True)
    (work / "cues.part").rename(work / "cues")


def main(given: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labels", type=Path, nargs="+", metavar="FOLDER", help="output of flowcut label")
    parser.add_argument("--work", type=Path, required=True, metavar="FOLDER", help="takes 10 MB a clip")
    parser.add_argument("--out", type=Path, required=True, metavar="FILE")
    parser.add_argument("--clips", type=int, default=260)
    parser.add_argument("--steps", type=int, default=8000)
    options = parser.parse_args(given)
    work = options.work
    if not (work / "cues").exists():
        if work.exists() and any(work.iterdir()):
            raise SystemExit(f"{work}: is not empty, and has no finished cues; name another folder")
        generate(options.labels, options.clips, work)
        find_cues(work)
    clips = [fusion.Clip.read(cues, work / "truth" / cues.name) for cues in sorted((work / "cues").iterdir())]
    options.out.write_bytes(fusion.exported(fusion.train(clips, options.steps)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
