"""Draws the images of the documents that show labels on real footage."""

import json
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import cv2
import numpy as np
from cv2.typing import MatLike
from PIL import Image

from benchmark_runs import CLASSES, SAM, SIGLIP, Runs
from measure import flowcut
from screenshots import FOOTAGE, footage_labels

WHITE = (255, 255, 255)
THREE_CLIPS = ["cars-from-above", "people-indoors", "juggler"]
TWO_CLIPS = ["people-indoors", "juggler"]


def class_names(labels: Path) -> dict[tuple[str, int], str]:
    """The class of each track, by its clip and number."""
    file = json.loads((labels / "annotations.json").read_text())
    names = {category["id"]: category["name"] for category in file["categories"]}
    clips = {video["id"]: video["file_names"][0].split("/")[0] for video in file["videos"]}
    return {(clips[one["video_id"]], one["track_id"]): names[one["category_id"]] for one in file["annotations"]}


def middle_frame(runs: Runs, clip: str) -> tuple[int, MatLike]:
    video = runs.data / "footage" / f"{clip}.mp4"
    capture = cv2.VideoCapture(str(video))
    middle = sum(FOOTAGE[clip]) // 2
    capture.set(cv2.CAP_PROP_POS_FRAMES, middle)
    found, frame = capture.read()
    if not found:
        sys.exit(f"{video}: frame {middle} cannot be read")
    return middle, frame


def with_masks(runs: Runs, labels: Path, clip: str) -> MatLike:
    index, frame = middle_frame(runs, clip)
    masks = Image.open(labels / "masks" / clip / f"{index:05}.png")
    tracks, colours = np.array(masks), cv2.cvtColor(np.array(masks.convert("RGB")), cv2.COLOR_RGB2BGR)
    frame[tracks > 0] = cv2.addWeighted(frame, 0.55, colours, 0.8, 0)[tracks > 0]
    frame[cv2.morphologyEx(tracks, cv2.MORPH_GRADIENT, np.ones((3, 3), np.uint8)) > 0] = 255
    names = class_names(labels)
    for track in np.unique(tracks[tracks > 0]):
        if (name := names[clip, track]) != "object":
            y, x = (int(np.median(places)) for places in np.nonzero(tracks == track))
            (width, height), _ = cv2.getTextSize(name, cv2.FONT_HERSHEY_SIMPLEX, 1.1, 2)
            x -= width // 2
            cv2.rectangle(frame, (x - 6, y - height), (x + width + 6, y + 12), (0, 0, 0), cv2.FILLED)
            cv2.putText(frame, name, (x, y), cv2.FONT_HERSHEY_SIMPLEX, 1.1, WHITE, 2, cv2.LINE_AA)
    return frame


def with_polygons(runs: Runs, export: Path, clip: str) -> MatLike:
    index, frame = middle_frame(runs, clip)
    with zipfile.ZipFile(export / f"{clip}.zip") as archive:
        annotations = ElementTree.fromstring(archive.read("annotations.xml"))
    for polygon in annotations.iterfind(f"track/polygon[@frame='{index}'][@outside='0']"):
        points = np.array([pair.split(",") for pair in polygon.attrib["points"].split(";")], float).astype(np.int32)
        cv2.polylines(frame, [points], True, (80, 220, 40), 3, cv2.LINE_AA)
        for point in points.tolist():
            cv2.circle(frame, point, 2, WHITE, cv2.FILLED, cv2.LINE_AA)
    return frame


def small(frame: MatLike) -> MatLike:
    return cv2.resize(frame, (270 * frame.shape[1] // frame.shape[0], 270), interpolation=cv2.INTER_AREA)


def save(rows: list[list[MatLike]], file: Path) -> str:
    image = cv2.vconcat([cv2.hconcat([small(one) for one in row]) for row in rows])
    file.write_bytes(cv2.imencode(".jpg", image, [cv2.IMWRITE_JPEG_QUALITY, 85])[1].tobytes())
    return file.name


def draw(runs: Runs) -> Iterator[str]:
    images, export, default = runs.out / "images", runs.out / "footage/cvat", footage_labels(runs)
    yield save([[with_masks(runs, default, clip) for clip in FOOTAGE]], images / "labels.jpg")
    flowcut("export", default, "--format", "cvat", "--out", export)
    yield save([[with_polygons(runs, export, clip) for clip in THREE_CLIPS]], images / "cvat.jpg")
    runs.download(SIGLIP)
    named = footage_labels(runs, "named", f"--classes {CLASSES},ball", THREE_CLIPS)
    yield save([[with_masks(runs, named, clip) for clip in THREE_CLIPS]], images / "classes.jpg")
    runs.download(SAM)
    both = default, footage_labels(runs, "best", "--preset best", TWO_CLIPS)
    yield save([[with_masks(runs, labels, clip) for clip in TWO_CLIPS] for labels in both], images / "outlines.jpg")
