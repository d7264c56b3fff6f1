"""Writes the TIFF files of testdata/golden/tiff with tifffile and imagecodecs.

    stacks.py FOLDER

Frame t of channel c and slice z is dark, with a bright square whose corner is at x = 2 + 3t, y = 2 + 4c + 8z.
"""

import sys
from pathlib import Path

import numpy as np
import tifffile

folder = Path(sys.argv[1])
FRAMES, HEIGHT, WIDTH = 5, 20, 24


def scene(dtype: str, dark: float, bright: float) -> np.ndarray:
    """With the axes TZCYX. The last frame is half as bright."""
    all_ = np.full((FRAMES, 2, 2, HEIGHT, WIDTH), dark, dtype)
    for t, z, c in np.ndindex(FRAMES, 2, 2):
        x, y = 2 + 3 * t, 2 + 4 * c + 8 * z
        all_[t, z, c, y : y + 4, x : x + 4] = bright if t < FRAMES - 1 else (dark + bright) / 2
    return all_


def write(name: str, data: np.ndarray, **options: object) -> None:
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    tifffile.imwrite(folder / name, data, **{"photometric": "minisblack", **options})


hyper = scene("u2", 1000, 1400)
one = hyper[:, 0, 0]
eight = scene("u1", 0, 255)[:, 0, 0]
write("plain.tif", one, metadata=None)
write("eight-packbits.tif", eight, compression="packbits")
write("inverted.tif", 255 - eight, photometric="miniswhite")
write("wide-tiles.tif", scene("u2", 0, 65534)[:, 0, 0] + (eight == 0), tile=(16, 16), compression="zlib")
write("lzw-big-endian.tif", one, compression="lzw", predictor=True, byteorder=">", rowsperstrip=7)
write("big.btf", one, bigtiff=True, compression="zlib")
write("signed.tif", scene("i2", -200, 200)[:, 0, 0], compression="zlib")
write("thirty-two.tif", scene("u4", 100_000, 900_000)[:, 0, 0], compression="zlib")
write("floats.tif", scene("f4", -3.5, 40.5)[:, 0, 0], compression="zlib", predictor=True)
write("colours.tif", np.stack([eight, 0 * eight, eight // 2], -1), photometric="rgb", compression="zlib")
write("imagej-slices.tif", one, imagej=True, metadata={"axes": "ZYX"})
write("imagej-one-directory.tif", one, imagej=True, truncate=True, byteorder=">", metadata={"axes": "TYX"})
write("zstd.tif", one, compression="zstd")
write(
    "imagej.tif",
    hyper,
    imagej=True,
    compression="zlib",
    resolution=(1 / 0.65, 1 / 0.65),
    metadata={"axes": "TZCYX", "finterval": 5, "tunit": "min", "unit": "\\u00B5m"},
)
sizes = {"PhysicalSizeX": 0.65, "PhysicalSizeY": 0.65, "PhysicalSizeXUnit": "µm"}
write(
    "time-first.ome.tif",
    hyper.transpose(2, 1, 0, 3, 4),
    compression="zlib",
    metadata={"axes": "CZTYX", "TimeIncrement": 300_000, "TimeIncrementUnit": "ms", **sizes},
)
write("shaped.tif", hyper, compression="zlib")
with tifffile.TiffWriter(folder / "positions.ome.tif") as file:
    for position in range(2):
        file.write(hyper[:, position, 0], photometric="minisblack", compression="zlib", metadata={"axes": "TYX"})
with tifffile.TiffWriter(folder / "with-thumbnail.tif") as file:
    file.write(one[0], metadata=None)
    file.write(one[0, ::4, ::4], subfiletype=1, metadata=None)

# Object 7 divides into 300 and 301 after frame 1.
labels = np.zeros((FRAMES, HEIGHT, WIDTH), "u2")
labels[:2, 8:12, 8:12] = 7
labels[2:, 2:6, 8:12] = 300
labels[2:, 14:18, 8:12] = 301
write("plain_labels.tif", labels.astype("i4"), compression="zlib")
for t in range(FRAMES):
    write(f"cells/01/t{t:03}.tif", one[t], compression="zlib")
    write(f"cells/01_GT/TRA/man_track{t:03}.tif", labels[t], compression="lzw")
write("cells/01_GT/SEG/man_seg002.tif", labels[2], compression="lzw")
(folder / "cells/01_GT/TRA/man_track.txt").write_text("7 0 1 0\n300 2 4 7\n301 2 4 7\n")
