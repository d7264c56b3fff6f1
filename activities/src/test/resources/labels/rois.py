"""Writes ImageJ's regions with roifile, for frames of 80x60 pixels.

rois.py FOLDER
"""

import sys
from pathlib import Path

import numpy as np
from roifile import ROI_OPTIONS, ROI_SUBTYPE, ROI_TYPE, ImagejRoi, roiwrite

folder = Path(sys.argv[1])
L_SHAPE = np.array([[10, 10], [30, 10], [30, 20], [20, 20], [20, 30], [10, 30]])


def outline(points: np.ndarray = L_SHAPE, kind: ROI_TYPE = ROI_TYPE.POLYGON, **fields: object) -> ImagejRoi:
    roi = ImagejRoi.frompoints(points)
    roi.roitype = kind
    for name, value in fields.items():
        setattr(roi, name, value)
    return roi


def box(kind: ROI_TYPE, **fields: object) -> ImagejRoi:
    return ImagejRoi(roitype=kind, left=40, top=20, right=60, bottom=30, **fields)


def ring(left: int, top: int, side: int) -> list[int]:
    return [0, left, top, 1, left + side, top, 1, left + side, top + side, 1, left, top + side, 4]


def save(name: str, rois: list[ImagejRoi]) -> None:
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    roiwrite(folder / name, rois, name=[f"{i}" for i in range(len(rois))], mode="w")


path = np.array(ring(10, 10, 20) + ring(15, 15, 10) + ring(53, 37, 5), "f4")
fine = {"options": ROI_OPTIONS.SUB_PIXEL_RESOLUTION, "version": 228, "xd": 40.6, "yd": 20.6, "widthd": 10, "heightd": 5}
shapes = [
    outline(),
    outline(kind=ROI_TYPE.FREEHAND),
    outline(L_SHAPE - 15, ROI_TYPE.TRACED),
    outline(L_SHAPE + 0.8),
    box(ROI_TYPE.RECT),
    box(ROI_TYPE.RECT, **fine),
    box(ROI_TYPE.OVAL),
    box(ROI_TYPE.RECT, rounded_rect_arc_size=10),
    box(ROI_TYPE.RECT, multi_coordinates=path, shape_roi_size=len(path)),
    outline(L_SHAPE[:2], ROI_TYPE.POINT),
    outline(kind=ROI_TYPE.POLYLINE),
    box(ROI_TYPE.LINE, x2=5, y2=5),
    box(ROI_TYPE.RECT, subtype=ROI_SUBTYPE.TEXT, text="note", text_name="Serif", version=228),
]
for i, roi in enumerate(shapes):
    roi.position = i + 1
save("shapes/RoiSet.zip", shapes)
(folder / "shapes/Results.csv").write_text(" ,Area,Mean,Min,Max\n1,300,80.5,3,200\n")
save("times.zip", [outline(c_position=1, z_position=z, t_position=t, name="left") for z, t in [(1, 3), (1, 7), (2, 9)]])
save("slices.zip", [outline(c_position=1, z_position=4, t_position=1)])
save("unplaced/RoiSet.zip", [outline()])
for frame in (3, 5):
    save(f"cellpose/frame_{frame}_rois.zip", [outline()])
    save(f"composites/frame_{frame}.zip", [outline(c_position=2, z_position=1, t_position=1)])
(folder / "loose").mkdir()
for name in ("0002-0020-0020", "0006-0020-0020"):
    outline(name=name).tofile(folder / f"loose/{name}.roi")
(folder / "cut.roi").write_bytes(outline().tobytes()[:70])
