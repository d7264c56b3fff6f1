"""Writes the labels of one generated scene with their makers' tools, in each format and shape that they offer.

    python makers.py FOLDER TOOL...

The frames go to FOLDER/videos/pond, their ground truth to FOLDER/scene, and each export to FOLDER/TOOL/FORMAT-SHAPE.
A crab (identity 1) and a fish (identity 2) are in all frames. The class list begins with a class that nothing has.
"""

import json
import os
import sys
from pathlib import Path

import cv2
import numpy as np
from PIL import Image

WIDTH, HEIGHT, FRAMES = 160, 120, 3
CLASSES = ["heron", "crab", "fish"]
OBJECTS = (1, 2)
ROOT = Path(sys.argv[1]).resolve()


def ellipse(frame, identity):
    """Centre and radii."""
    return (36 + 9 * frame, 34, 24, 17) if identity == 1 else (118 - 9 * frame, 84, 18, 26)


def mask(frame, identity):
    x, y, a, b = ellipse(frame, identity)
    rows, columns = np.mgrid[:HEIGHT, :WIDTH] + 0.5
    return ((columns - x) / a) ** 2 + ((rows - y) / b) ** 2 <= 1


def corners(frame, identity):
    x, y, a, b = ellipse(frame, identity)
    return x - a, y - b, x + a, y + b


def polygon(frame, identity):
    x, y, a, b = ellipse(frame, identity)
    angles = np.arange(20 + 4 * identity) * 2 * np.pi / (20 + 4 * identity)
    return np.c_[x + a * np.cos(angles), y + b * np.sin(angles)]


def diamond(frame, identity):
    """A square on its corner."""
    x, y, _, _ = ellipse(frame, identity)
    return np.array([(x, y - 16), (x + 16, y), (x, y + 16), (x - 16, y)], float)


def keypoints(frame, identity):
    x, y, a, b = ellipse(frame, identity)
    return np.array([(x - a / 2, y), (x, y - b / 2), (x + a / 2, y), (x, y + b / 2)])


def image_file(frame):
    return ROOT / f"videos/pond/frame_{frame:06}.png"


def write_scene():
    for folder in "videos/pond", "scene":
        (ROOT / folder).mkdir(parents=True, exist_ok=True)
    for frame in range(FRAMES):
        ground = np.random.RandomState(1).randint(70, 130, (HEIGHT // 8, WIDTH // 8, 3), "u1")
        pixels = np.array(Image.fromarray(ground).resize((WIDTH, HEIGHT), Image.BICUBIC))
        pixels[mask(frame, 1)] = 230, 50, 40
        pixels[mask(frame, 2)] = 190, 220, 250
        Image.fromarray(pixels).save(image_file(frame))
        Image.fromarray((mask(frame, 1) + 2 * mask(frame, 2)).astype("u1")).save(ROOT / f"scene/{frame}.png")


def datumaro(out):
    import datumaro as dm

    def box(frame, identity, **rest):
        left, top, right, bottom = corners(frame, identity)
        return dm.Bbox(left, top, right - left, bottom - top, **rest)

    shapes = {
        "box": box,
        "polygon": lambda f, i, **rest: dm.Polygon(polygon(f, i).ravel().tolist(), **rest),
        "mask": lambda f, i, **rest: dm.Mask(mask(f, i), **rest),
        "ellipse": lambda f, i, **rest: dm.Ellipse(*corners(f, i), **rest),
        "points": lambda f, i, **rest: dm.Points(keypoints(f, i).ravel().tolist(), **rest),
        "oriented": lambda f, i, **rest: dm.components.annotation.RotatedBbox(
            *ellipse(f, i)[:2], 22.6, 22.6, 45, **rest
        ),
    }
    formats = {
        "coco": "box polygon mask ellipse points",
        "coco_instances": "box polygon mask",
        "cvat": "box polygon mask points",
        "voc": "box mask",
        "voc_instance_segmentation": "mask",
        "voc_segmentation": "mask",
        "yolo": "box",
        "yolo_ultralytics": "box",
        "mot_seq_gt": "box",
        "mots_png": "mask",
        "label_me": "box polygon mask",
        "datumaro": "mask",
        "kitti_detection": "box",
        "kitti_segmentation": "mask",
        "dota": "oriented",
        "open_images": "box",
        "camvid": "mask",
        "cityscapes": "mask",
        "segment_anything": "mask",
        "wider_face": "box",
    }
    for name, offered in formats.items():
        for shape in offered.split():
            items = [
                dm.DatasetItem(
                    image_file(frame).stem,
                    subset="val" if name == "yolo_ultralytics" and frame else "train",
                    media=dm.Image.from_file(str(image_file(frame)), size=(HEIGHT, WIDTH)),
                    attributes={"frame": frame + 1} if name.startswith("mot") else {},
                    annotations=[
                        shapes[shape](frame, i, id=2 * frame + i, label=i, attributes={"track_id": i}) for i in OBJECTS
                    ],
                )
                for frame in range(FRAMES)
            ]
            options = {"label_map": "source"} if name.startswith(("voc", "kitti_seg", "camvid", "city")) else {}
            dataset = dm.Dataset.from_iterable(items, categories=CLASSES)
            dataset.export(str(out / f"{name}-{shape}"), name, save_media=True, **options)


def supervision(out):
    import supervision as sv

    def with_hole(frame, identity):
        x, y, _, _ = ellipse(frame, identity)
        pixels = mask(frame, identity)
        pixels[y - 1 : y + 2, x - 1 : x + 2] = False
        return pixels

    def detections(frame, shape):
        masks = {"mask": mask, "hole": with_hole}.get(shape)
        return sv.Detections(
            xyxy=np.array([corners(frame, i) for i in OBJECTS], float),
            class_id=np.array(OBJECTS),
            tracker_id=np.array(OBJECTS),
            mask=np.array([masks(frame, i) for i in OBJECTS]) if masks else None,
            data={"xyxyxyxy": np.array([diamond(frame, i) for i in OBJECTS])} if shape == "oriented" else {},
        )

    files = [str(image_file(frame)) for frame in range(FRAMES)]
    for shape in "box", "mask", "hole", "oriented":
        dataset = sv.DetectionDataset(CLASSES, files, {files[f]: detections(f, shape) for f in range(FRAMES)})

        def paths(name, *parts, shape=shape):
            return [str(out / f"{name}-{shape}" / part) for part in parts]

        dataset.as_yolo(*paths("yolo", "images", "labels", "data.yaml"), is_obb=shape == "oriented")
        if shape != "oriented":
            dataset.as_coco(*paths("coco", "images", "annotations.json"))
        if shape in ("box", "mask"):
            dataset.as_pascal_voc(*paths("voc", "images", "annotations"))
            dataset.as_labelme(*paths("labelme", "images", "images"))
        if shape == "box":
            dataset.as_createml(*paths("createml", "images", "annotations.json"))
    for name, sink in ("csv", sv.CSVSink), ("json", sv.JSONSink):
        with sink(str(out / f"{name}-box/pond.{name}")) as opened:
            for frame in range(FRAMES):
                opened.append(detections(frame, "box"), {"frame": frame})


def ultralytics(out):
    os.environ.update(YOLO_OFFLINE="1", YOLO_AUTOINSTALL="false", YOLO_VERBOSE="false", YOLO_CONFIG_DIR=str(ROOT))
    import torch
    from ultralytics.engine.results import Results

    def result(frame, shape, tracked):
        def rows(place):
            return torch.tensor([[*place(i), *[i] * tracked, 0.9 - 0.013 * frame, i] for i in OBJECTS])

        parts = {"boxes": rows(lambda i: corners(frame, i))}
        points = torch.tensor(np.array([keypoints(frame, i) for i in OBJECTS]))
        if shape == "oriented":
            parts = {"obb": rows(lambda i: (*ellipse(frame, i)[:2], 22.6, 22.6, np.pi / 4))}
        elif shape == "mask":
            parts["masks"] = torch.tensor(np.array([mask(frame, i) for i in OBJECTS])).float()
        elif shape == "pose":
            parts["keypoints"] = torch.cat([points, torch.full((2, 4, 1), 0.97)], 2)
        elif shape == "pose2d":
            parts["keypoints"] = points
        return Results(cv2.imread(str(image_file(frame))), "pond.mp4", dict(enumerate(CLASSES)), **parts)

    for shape in "box", "mask", "oriented", "pose", "pose2d":
        for name in "predict", "predict_conf", "track", "track_conf":
            for frame in range(FRAMES):
                # As the predictor names the frames of a video.
                file = out / f"{name}-{shape}/labels/pond_{frame + 1}.txt"
                result(frame, shape, name.startswith("track")).save_txt(file, save_conf=name.endswith("conf"))


def label_studio(out):
    from label_studio_sdk.converter import Converter, brush

    def percent(points):
        return (np.array(points, float).reshape(-1, 2) * 100 / (WIDTH, HEIGHT)).tolist()

    def rectangle(frame, identity):
        (left, top), (right, bottom) = percent(corners(frame, identity))
        return {"x": left, "y": top, "width": right - left, "height": bottom - top, "rotation": 0}

    def oriented(frame, identity):
        (x, y), (width, height) = percent([diamond(frame, identity)[0], (22.6, 22.6)])
        return {"x": x, "y": y, "width": width, "height": height, "rotation": 45}

    def round_shape(frame, identity):
        (x, y), (a, b) = percent(ellipse(frame, identity))
        return {"x": x, "y": y, "radiusX": a, "radiusY": b, "rotation": 0}

    def point(frame, identity):
        x, y = percent(ellipse(frame, identity))[0]
        return {"x": x, "y": y, "width": 0.5}

    def painted(frame, identity):
        return {"format": "rle", "rle": brush.mask2rle(mask(frame, identity).astype("u1") * 255)}

    shapes = {
        "box": ("RectangleLabels", rectangle, "COCO YOLO YOLO_OBB VOC JSON JSON_MIN CSV"),
        "oriented": ("RectangleLabels", oriented, "YOLO_OBB"),
        "polygon": ("PolygonLabels", lambda f, i: {"points": percent(polygon(f, i))}, "COCO YOLO JSON"),
        "ellipse": ("EllipseLabels", round_shape, "JSON"),
        "points": ("KeyPointLabels", point, "COCO"),
        "mask": ("BrushLabels", painted, "BRUSH_TO_COCO BRUSH_TO_PNG BRUSH_TO_NUMPY"),
    }
    out.mkdir()
    for shape, (tag, value, formats) in shapes.items():
        labels = "".join(f'<Label value="{name}" model_index="{i}"/>' for i, name in enumerate(CLASSES))
        config = f'<View><Image name="image" value="$image"/><{tag} name="label" toName="image">{labels}</{tag}></View>'
        tasks = []
        for frame in range(FRAMES):
            # An uploaded file gets eight hexadecimal digits before its name.
            name = f"{('5be1a0c7', 'e04d77b2', '91305561')[frame]}-{image_file(frame).name}"
            (ROOT / "upload/1").mkdir(parents=True, exist_ok=True)
            (ROOT / "upload/1" / name).write_bytes(image_file(frame).read_bytes())
            results = [
                {
                    "id": f"r{frame}{i}",
                    "type": tag.lower(),
                    "from_name": "label",
                    "to_name": "image",
                    "original_width": WIDTH,
                    "original_height": HEIGHT,
                    "value": {**value(frame, i), tag.lower(): [CLASSES[i]]},
                }
                for i in OBJECTS
            ]
            annotation = {"id": frame + 1, "completed_by": 1, "result": results}
            tasks.append({"id": frame + 1, "data": {"image": f"/data/upload/1/{name}"}, "annotations": [annotation]})
        source = ROOT / f"upload/{shape}.json"
        source.write_text(json.dumps(tasks))
        for name in formats.split():
            converter = Converter(config, str(ROOT), upload_dir=str(ROOT / "upload"), download_resources=False)
            target = out / f"{name.lower()}-{shape}"
            target.mkdir()
            converter.convert(str(source), str(target), name, is_dir=False)


write_scene()
for tool in sys.argv[2:]:
    {"datumaro": datumaro, "supervision": supervision, "ultralytics": ultralytics, "label-studio": label_studio}[tool](
        ROOT / tool
    )
