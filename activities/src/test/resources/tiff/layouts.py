"""Writes stacks and folders in many layouts with tifffile, and lists in cases.json what tifffile reads from them.

    layouts.py FOLDER [wide]

Each plane has one bright pixel, whose place is the number of that plane.
"wide" adds all orders of axes with all kinds of storage.
"""

import itertools
import json
import re
import sys
from collections.abc import Callable
from pathlib import Path

import numpy as np
import tifffile

folder = Path(sys.argv[1])
WIDE = sys.argv[2:] == ["wide"]
HEIGHT, WIDTH = 20, 24
SIZES = {"T": 5, "Z": 2, "C": 3}
cases: list[dict[str, object]] = []


def planes(axes: str, dtype: str = "u2", first: int = 0) -> np.ndarray:
    shape = [SIZES.get(axis, 5 if len(axes) == 1 else 2) for axis in axes]
    data = np.full((int(np.prod(shape)), HEIGHT * WIDTH), 20, dtype)
    data[np.arange(len(data)), first + np.arange(len(data))] = 120
    return data.reshape(*shape, HEIGHT, WIDTH)


def write(name: str, data: np.ndarray, **options: object) -> str:
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    tifffile.imwrite(folder / name, data, **{"photometric": "minisblack", **options})
    return name


def agree(name: str, series: int = 0, given: str = "", **expected: object) -> None:
    """Adds a case for each channel and slice that tifffile finds; FlowCut may be given another file or the folder."""
    with tifffile.TiffFile(folder / name) as file:
        data, axes = file.series[series].asarray(), file.series[series].axes
    if "S" in axes:
        data, axes = data.take(0, axes.index("S")), axes.replace("S", "")
    numbers, axes = data.reshape(*data.shape[:-2], -1).argmax(-1), re.sub("[IQ]", "T", axes[:-2])
    axes = axes if "T" in axes else axes.replace("Z", "T")
    for axis in "CZ":
        if axis not in axes:
            numbers, axes = numbers[..., None], axes + axis
    numbers = numbers.transpose([axes.index(axis) for axis in "CZT"])
    for c, z in np.ndindex(numbers.shape[:2]):
        plane = {"channel": c + 1 if numbers.shape[0] > 1 else 0, "slice": z + 1 if numbers.shape[1] > 1 else 0}
        cases.append({"input": given or name, **plane, "planes": numbers[c, z].tolist(), **expected})


def case(name: str, **expected: object) -> None:
    cases.append({"input": name, "channel": 0, "slice": 0, **expected})


def ome(images: list[str], uuid: str = "", more: str = "") -> str:
    inner = "".join(f'<Image ID="Image:{i}">{pixels}</Image>' for i, pixels in enumerate(images))
    root = f' UUID="urn:uuid:{uuid}"' if uuid else ""
    return (
        f'<?xml version="1.0"?><OME xmlns="http://www.openmicroscopy.org/Schemas/OME/2016-06"{root}>{inner}{more}</OME>'
    )


def pixels(inner: str, channels: int = 3, more: str = "") -> str:
    sizes = f'SizeX="{WIDTH}" SizeY="{HEIGHT}" SizeC="{channels}" SizeZ="1" SizeT="5"'
    return f'<Pixels ID="Pixels:0" DimensionOrder="XYCZT" Type="uint16" {sizes}{more}>{inner}</Pixels>'


def spread(name: str, file_of: Callable[[int, int], str], channels: int = 3, first: int = 0) -> tuple[dict, str]:
    """Deals the planes out to files, by channel. Returns the pages of each file, and the element that says so."""
    data = planes("TC", first=first)
    files: dict[str, list[np.ndarray]] = {}
    inner = ""
    for c, t in np.ndindex(channels, 5):
        file = file_of(t, c)
        pages = files.setdefault(f"{name}/{file}", [])
        inner += f'<TiffData FirstT="{t}" FirstC="{c}" IFD="{len(pages)}" PlaneCount="1">'
        inner += f'<UUID FileName="{file}">urn:uuid:{file}</UUID></TiffData>'
        pages.append(data[t, c])
    inner += "".join(
        f'<Plane TheT="{t}" TheC="{c}" TheZ="0" DeltaT="{7 + c + t * t}"/>' for c, t in np.ndindex(channels, 5)
    )
    return files, pixels(inner, channels, ' PhysicalSizeX="0.5" PhysicalSizeY="0.5"')


def write_set(files: dict, images: list[str], metadata: str = "") -> str:
    for name, pages in files.items():
        own = Path(name).name
        pointer = f'<BinaryOnly MetadataFile="{metadata}" UUID="urn:uuid:{metadata}"/>'
        text = ome([], own, pointer) if metadata not in ("", own) else ome(images, own)
        write(name, np.stack(pages), description=text, metadata=None)
    return next(iter(files))


def orders_and_storage() -> None:
    orders = ["".join(order) for n in (1, 2, 3) for order in itertools.permutations("TZC", n) if order != ("C",)]
    storage: list[dict[str, object]] = [{}]
    if WIDE:
        storage += [
            {"bigtiff": True},
            {"byteorder": ">"},
            {"compression": "zlib", "predictor": True},
            {"tile": (16, 16)},
        ]
    for i, options in enumerate(storage):
        for axes in orders if WIDE else ["TZC", "CZT", "ZTC", "CZ"]:
            for kind in ("ome.tif", "tif"):
                agree(write(f"{axes}-{i}.{kind}", planes(axes), metadata={"axes": axes + "YX"}, **options))
            if re.fullmatch("T?Z?C?", axes) and "bigtiff" not in options:
                agree(
                    write(
                        f"{axes}-{i}-imagej.tif", planes(axes), imagej=True, metadata={"axes": axes + "YX"}, **options
                    )
                )
    for dtype in ["u1", "i1", "i2", "u4", "i4", "f2", "f4", "f8"] if WIDE else []:
        agree(write(f"{dtype}.tif", planes("T", dtype)))
    for name, options in {"shaped.tif": {}, "ome.ome.tif": {}, "imagej.tif": {"imagej": True}}.items():
        colours = np.stack([planes("TZ", "u1")] * 3, -1)
        agree(write(f"rgb-{name}", colours, photometric="rgb", metadata={"axes": "TZYXS"}, **options))
    agree(write("planar.tif", np.stack([planes("T", "u1")] * 3, 1), photometric="rgb", planarconfig="separate"))
    agree(write("bare.tif", planes("T"), metadata=None, bigtiff=True))
    agree(write("truncated.tif", planes("TC"), truncate=True, metadata={"axes": "TCYX"}))
    agree(
        write(
            "order.tif",
            planes("CT"),
            description="ImageJ=1.54f\nimages=15\nchannels=3\nframes=5\norder=tzc\n",
            metadata=None,
        )
    )
    with tifffile.TiffWriter(folder / "pyramid.ome.tif") as file:
        file.write(planes("TC"), photometric="minisblack", subifds=1, metadata={"axes": "TCYX"})
        file.write(planes("TC")[..., ::2, ::2], photometric="minisblack", subfiletype=1)
    agree("pyramid.ome.tif")
    for name, contiguous in {"appended.tif": False, "contiguous.tif": True, "appended.ome.tif": False}.items():
        with tifffile.TiffWriter(folder / name) as file:
            for plane in planes("T"):
                file.write(plane, contiguous=contiguous)
        case(name, planes=[0, 1, 2, 3, 4])


def ambiguous() -> None:
    case(
        write("unnamed.tif", planes("TC")),
        channel=2,
        planes=[1, 4, 7, 10, 13],
        warning="is read as 5 times of 3 channels",
    )
    case(write("positions.tif", planes("RT"), metadata={"axes": "RTYX"}), refusal="other axes than time")
    case(write("angles.ome.tif", planes("TA"), metadata={"axes": "TAYX"}), refusal="further axis")
    case(write("no-axes.ome.tif", planes("T")), refusal="5 pages are declared as channels")
    case(write("volume.tif", planes("T"), volumetric=True, tile=(16, 16, 16)), refusal="volumetric")
    write("two.tif", planes("T"))
    case(write("two.tif", planes("T", first=5), append=True), planes=list(range(10)), warning="may be another series")


def sets_of_files() -> None:
    stated = {"times": [0, 1, 4, 9, 16], "pixel": 0.5}
    schemes: dict[str, tuple[Callable[[int, int], str], str]] = {
        "one": (lambda t, c: "a.ome.tif", ""),
        "by-time": (lambda t, c: f"a{'_1' * (t // 3)}.ome.tif", ""),
        "by-channel": (lambda t, c: f"a_{c}.ome.tif", ""),
        "by-frame": (lambda t, c: f"a_{t}.ome.tif", ""),
        "by-plane": (lambda t, c: f"a_{3 * t + c}.ome.tif", ""),
        "master": (lambda t, c: f"a_{t // 3}.ome.tif", "a_0.ome.tif"),
    }
    for name, (file_of, metadata) in schemes.items():
        files, element = spread(name, file_of)
        agree(write_set(files, [element], metadata), given=name, **stated)
    agree("master/a_0.ome.tif", given="master/a_1.ome.tif", **stated)
    files, element = spread("companion", lambda t, c: "a.ome.tif")
    write_set(files, [element], "a.companion.ome")
    (folder / "companion/a.companion.ome").write_text(ome([element], "a.companion.ome"))
    agree("one/a.ome.tif", given="companion", **stated)
    case(write_set(spread("orphan", lambda t, c: "a.ome.tif")[0], [], "a.companion.ome"), refusal="a.companion.ome")

    files, element = spread("last-page", lambda t, c: f"a{'_1' * (t // 4)}.ome.tif", channels=1)
    agree(write_set(files, [element]), given="last-page", **stated)
    files, element = spread("gap", lambda t, c: f"a_{t // 2}.ome.tif", channels=1)
    write_set(files, [element])
    (folder / "gap/a_1.ome.tif").unlink()
    case("gap", planes=[0, 3, 12], times=[0, 1, 16], warning="missing from its folder: a_1.ome.tif")
    (folder / "renamed.ome.tif").write_bytes((folder / "one/a.ome.tif").read_bytes())
    agree("one/a.ome.tif", given="renamed.ome.tif", **stated)
    stages = [spread("stages", lambda t, c, p=p: f"Pos{p}.ome.tif", first=20 * p) for p in range(2)]
    for files, _ in stages:
        write_set(files, [element for _, element in stages])
    agree("stages/Pos1.ome.tif", series=1, **stated)


def calibrations() -> None:
    def imagej(name: str, entries: str, per_unit: tuple[float, float] = (2, 2), tag: int = 1) -> str:
        text = f"ImageJ=1.54f\nimages=5\nframes=5\n{entries}\n".encode()
        return write(
            f"{name}.tif", planes("T"), description=text, metadata=None, resolution=per_unit, resolutionunit=tag
        )

    lengths = {
        "micrometer": 1,
        "Microns": 1,
        "µm": 1,
        "\\u00B5m": 1,
        "μm": 1,
        "nanometres": 1e-3,
        "mm": 1e3,
        "inch": 25400,
    }
    times = {
        "minutes": 60,
        "Sec": 1,
        "seconds": 1,
        "msec": 1e-3,
        "milliseconds": 1e-3,
        "hrs": 3600,
        "days": 86400,
        "µs": 1e-6,
    }
    for i, (length, time) in enumerate(zip(lengths, times, strict=True)):
        name = imagej(f"units{i}", f"unit={length}\nfinterval=2\ntunit={time}")
        case(name, pixel=lengths[length] / 2, times=[2 * times[time] * t for t in range(5)])
    case(imagej("furlong", "unit=furlong"), pixel=0, warning='"furlong" is not used')
    case(imagej("pixels", "unit=pixel", tag=3), pixel=0)
    case(imagej("oblong", "unit=um", (2, 4)), pixel=0.25, aspect=2)
    case(imagej("photo", "unit=inch", (72, 72), 2), pixel=0)
    case(imagej("saved-again", "unit=micron", (72, 72), 2), pixel=0)
    for i, (per_unit, unit, pixel) in enumerate(
        [(72, 2, 0), (72 / 2.54, 3, 0), (37.8, 3, 0), (72, 3, 0), (1, 3, 0), (2e4, 3, 0.5), (2, 5, 0.5)]
    ):
        case(write(f"tags{i}.tif", planes("T"), resolution=(per_unit, per_unit), resolutionunit=unit), pixel=pixel)
    case(write("dpi.ome.tif", planes("T"), metadata={"axes": "TYX", "PhysicalSizeX": 352.7778}), pixel=0)
    stamps = {"DeltaT": [0, 100, 200, 300, 400], "DeltaTUnit": ["ms"] * 5}
    name = write("stamps.ome.tif", planes("T"), metadata={"axes": "TYX", "TimeIncrement": 0.001, "Plane": stamps})
    case(name, times=[0, 0.1, 0.2, 0.3, 0.4], warning="the times of the planes are used")
    name = write(
        "zeros.ome.tif", planes("T"), metadata={"axes": "TYX", "TimeIncrement": 2, "Plane": {"DeltaT": [0] * 5}}
    )
    case(name, times=[0, 2, 4, 6, 8])


def folders() -> None:
    for t, frame in enumerate(planes("TC")):
        calibration = {"unit": "um", "finterval": 30, "axes": "CYX"}
        write(f"pages/t{t}.tif", frame, imagej=True, resolution=(4, 4), metadata=calibration)
        write(f"tags/t{t}.tif", frame[0], resolution=(2e4, 2e4), resolutionunit=3)
        write(f"mixed/t{t}.tif", frame[0], resolution=(2e4 + 1e3 * t,) * 2, resolutionunit=3)
        write(f"stamped/t{t}.ome.tif", frame[0], metadata={"axes": "YX", "Plane": {"DeltaT": [t * t]}})
    case("pages", planes=[0, 3, 6, 9, 12], warning="3 channels, of which the first")
    case("pages", channel=3, planes=[2, 5, 8, 11, 14], pixel=0.25, times=[0, 30, 60, 90, 120])
    case("tags", planes=[0, 3, 6, 9, 12], pixel=0.5)
    case("mixed", pixel=0, warning="calibrated differently")
    case("stamped", times=[0, 1, 4, 9, 16])


for part in (orders_and_storage, ambiguous, sets_of_files, calibrations, folders):
    part()
(folder / "cases.json").write_text(json.dumps(cases))
