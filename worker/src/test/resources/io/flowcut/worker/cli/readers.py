"""Reads what flowcut export wrote with the readers of the tools that it is for, and holds it against the true masks.

    readers.py LABELS EXPORTS

EXPORTS holds cvat, yolo, coco, labelstudio, table, ctc and tiff, each exported from all of LABELS, and cells, in which one divides.
"""
import glob
import json
import os
import sys
import tempfile
import zipfile

import datumaro
import duckdb
import numpy as np
import pandas
import pycocotools.mask
import supervision
import tifffile
from label_studio_sdk.converter import brush
from label_studio_sdk.label_interface import LabelInterface
from movement.io import load_bboxes
from movement.kinematics import compute_path_length
from PIL import Image
from traccuracy.loaders import load_ctc_data

labels, exports = sys.argv[1:]
truth = {}
for file in glob.glob(f"{labels}/masks/*/*.png"):
    picture = np.array(Image.open(file))
    video, frame = file.split(os.sep)[-2:]
    truth[video, int(frame[:-4])] = {int(track): picture == track for track in np.unique(picture) if track}
videos = sorted({video for video, _ in truth})
frames = len(truth) // len(videos)
objects = sum(len(masks) for masks in truth.values())
assert len(videos) == 3 and objects > 20


def close(found, expected):
    """The same mask but for what a polygon loses."""
    return (found & expected).sum() / (found | expected).sum() > 0.85


def best(found, masks):
    """The track of the mask that is meant."""
    return max(masks, key=lambda track: (found & masks[track]).sum() / (found | masks[track]).sum())


# CVAT, by Datumaro: frames, the numbers of tracks, areas.
for video in videos:
    with tempfile.TemporaryDirectory() as folder:
        zipfile.ZipFile(f"{exports}/cvat/{video}.zip").extractall(folder)
        read = datumaro.Dataset.import_from(folder, "cvat")
        seen = 0
        for item in read:
            masks = truth[video, item.attributes["frame"]]
            shapes = [shape for shape in item.annotations if not shape.attributes["outside"]]
            assert sorted(shape.group for shape in shapes) == sorted(masks), (video, item.id)
            for shape in shapes:
                height, width = masks[shape.group].shape
                filled = pycocotools.mask.decode(pycocotools.mask.frPyObjects([shape.points], height, width))[..., 0]
                assert close(filled > 0, masks[shape.group]), (video, item.id, shape.group)
                assert abs(shape.get_area() / masks[shape.group].sum() - 1) < 0.15
            seen += len(shapes)
        assert seen == sum(len(masks) for (name, _), masks in truth.items() if name == video)

# COCO, by Datumaro and by supervision: every pixel, and the numbers of tracks.
read = datumaro.Dataset.import_from(f"{exports}/coco", "coco")
assert len(read) == len(truth)
for item in read:
    video, frame = item.id.rsplit("_", 1)
    masks = truth[video, int(frame)]
    found = [shape for shape in item.annotations if shape.type == datumaro.AnnotationType.mask]
    assert sorted(mask.attributes["track_id"] for mask in found) == sorted(masks)
    for mask in found:
        assert (mask.image == masks[mask.attributes["track_id"]]).all()
        assert mask.get_area() == masks[mask.attributes["track_id"]].sum()
    assert item.media.data.shape[:2] == next(iter(masks.values())).shape
splits = [
    supervision.DetectionDataset.from_coco(
        f"{exports}/coco/images/{side}", f"{exports}/coco/annotations/instances_{side}.json", force_masks=True)
    for side in ("train", "val")
]
read = supervision.DetectionDataset.merge(splits)
assert read.classes == ["object"] and len(read) == len(truth) and all(len(split) > 0 for split in splits)
assert sum(len(detections) for _, _, detections in read) == objects
with tempfile.TemporaryDirectory() as folder:
    read.as_coco(f"{folder}/images", f"{folder}/annotations.json")

# YOLO, by supervision: masks, and no video on two sides.
sides, seen = {}, 0
for side in "train", "val":
    read = supervision.DetectionDataset.from_yolo(
        f"{exports}/yolo/images/{side}", f"{exports}/yolo/labels/{side}", f"{exports}/yolo/data.yaml", force_masks=True)
    assert read.classes == ["object"] and len(read) > 0
    for path, _, detections in read:
        video, frame = os.path.basename(path)[:-4].rsplit("_", 1)
        assert sides.setdefault(video, side) == side
        masks = truth[video, int(frame)]
        assert sorted(best(mask, masks) for mask in detections.mask) == sorted(masks)
        assert all(close(mask, masks[best(mask, masks)]) for mask in detections.mask)
        seen += len(detections)
assert sorted(sides) == videos and seen == objects

# Label Studio, by its SDK: tasks fit their templates; masks have every pixel, and boxes are those of the masks.
for kind, count in ("video", len(videos)), ("images", len(truth)):
    template = LabelInterface(open(f"{exports}/labelstudio/{kind}.xml").read())
    template.validate()
    tasks = json.load(open(f"{exports}/labelstudio/{kind}.json"))
    assert len(tasks) == count
    for task in tasks:
        (prediction,) = task["predictions"]
        assert template.validate_prediction(prediction, return_errors=True) == []
        path = next(iter(task["data"].values())).split("?d=")[1]
        assert os.path.getsize(f"{exports}/{path}") > 0
        video = path.split("/")[2].split(".")[0]
        for region in prediction["result"]:
            track, value = int(region["id"].split("-")[1]), region["value"]
            if kind == "images":
                mask = truth[video, int(path.split("/")[3][:-4])][track]
                assert (brush.decode_rle(value["rle"]).reshape(*mask.shape, 4)[..., 3] > 0).tolist() == mask.tolist()
                continue
            assert value["framesCount"] == frames
            for box in value["sequence"]:
                rows, columns = np.nonzero(truth[video, box["frame"] - 1][track])
                height, width = truth[video, box["frame"] - 1][track].shape
                assert abs(box["x"] / 100 * width - columns.min()) < 1e-6
                assert abs((box["y"] + box["height"]) / 100 * height - rows.max() - 1) < 1e-6

# The Cell Tracking Challenge, by traccuracy, which checks its rules; the stacks, by tifffile.
for video in videos:
    expected = np.array([sum(track * mask for track, mask in truth[video, t].items()) for t in range(frames)])
    assert np.array_equal(tifffile.imread(f"{exports}/tiff/{video}.tif"), expected)
    result = load_ctc_data(f"{exports}/ctc/{video}_RES")
    assert np.array_equal(result.segmentation > 0, expected > 0)
    assert len(result.nodes) == sum(len(truth[video, t]) for t in range(frames))
cells = load_ctc_data(f"{exports}/cells/01_RES")
(division,) = cells.get_divisions()
assert sorted(cells.nodes[child]["segmentation_id"] for child in cells.graph.successors(division)) == [300, 301]

# Tables, by pandas and DuckDB: both formats hold the same, and that is what NumPy measures.
pandas.set_option("io.parquet.engine", "fastparquet")
tables = {name: pandas.read_parquet(f"{exports}/table/{name}.parquet") for name in ("positions", "tracks")}
for name, table in tables.items():
    csv, parquet = f"{exports}/table/{name}.csv", f"{exports}/table/{name}.parquet"
    pandas.testing.assert_frame_equal(pandas.read_csv(csv), table.astype({"parent": float} if name == "tracks" else {}))
    assert duckdb.read_csv(csv).fetchall() == duckdb.read_parquet(parquet).fetchall()
assert len(tables["positions"]) == objects
for row in tables["positions"].itertuples():
    rows, columns = np.nonzero(truth[row.video, row.frame][row.track])
    assert np.allclose([row.x, row.y, row.area], [columns.mean() + 0.5, rows.mean() + 0.5, len(rows)], atol=1e-3)
    variances = np.linalg.eigvalsh(np.cov(columns, rows, bias=True)) + 1 / 12
    assert np.allclose([row.minor_axis, row.major_axis], 4 * variances**0.5, atol=1e-2)

# By movement, which has no reader of plain tables: its path lengths are the tracks' distances.
for video, rows in tables["positions"].groupby("video"):
    grid = rows.set_index(["frame", "track"]).to_xarray()
    position, shape = (grid[pair].to_dataarray().transpose("frame", ..., "track").values for pair in (["x", "y"], ["width", "height"]))
    lengths = compute_path_length(load_bboxes.from_numpy(position, shape, fps=25).position)
    assert np.allclose(lengths, tables["tracks"].query("video == @video").sort_values("track").distance, atol=0.01)
print("every tool reads the labels as they are")
