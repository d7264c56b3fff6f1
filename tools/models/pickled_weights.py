"""Reads what torch.save wrote, without torch.load.

FlowCut's engine needs exports of torch 2.7.1, in which a file can corrupt memory in spite of weights_only=True
(CVE-2026-24747). Here a file only describes its tensors. They are made after it has been read, and only if they lie
within the bytes that it has.
"""

import pickle
import zipfile
from collections import OrderedDict
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import IO, Any, NamedTuple

import torch

STORAGES = {
    "FloatStorage": torch.float32,
    "DoubleStorage": torch.float64,
    "HalfStorage": torch.float16,
    "BFloat16Storage": torch.bfloat16,
    "LongStorage": torch.int64,
    "IntStorage": torch.int32,
    "ShortStorage": torch.int16,
    "CharStorage": torch.int8,
    "ByteStorage": torch.uint8,
    "BoolStorage": torch.bool,
}
# A file of torch 1.5 or older begins with a magic number, a version, and a description of the machine.
OLD_HEADERS = 3


class View(NamedTuple):
    storage: str
    offset: int
    shape: tuple[int, ...]
    strides: tuple[int, ...]


class Reader(pickle.Unpickler):
    def __init__(self, file: IO[bytes]) -> None:
        super().__init__(file)
        self.types: dict[str, torch.dtype] = {}

    def find_class(self, module: str, name: str) -> object:
        allowed: dict[str, object] = {
            "collections.OrderedDict": OrderedDict,
            # The checkpoint of a whole training has its arguments, and the milestones of its schedule.
            "argparse.Namespace": SimpleNamespace,
            "collections.Counter": dict,
            "torch._utils._rebuild_tensor_v2": lambda *arguments: View(*arguments[:4]),
            "torch._utils._rebuild_parameter": lambda view, *_: view,
            **{f"torch.{storage}": storage for storage in STORAGES},
        }
        if f"{module}.{name}" not in allowed:
            raise pickle.UnpicklingError(f"it asks for {module}.{name}, which is no part of a tensor")
        return allowed[f"{module}.{name}"]

    def persistent_load(self, reference: tuple[str, ...]) -> str:
        _, storage, key, *_ = reference
        self.types[key] = STORAGES[storage]
        return key


def tensor(view: View, numbers: torch.Tensor) -> torch.Tensor:
    if 0 in view.shape:
        return numbers.new_empty(view.shape)
    last = view.offset + sum((length - 1) * stride for length, stride in zip(view.shape, view.strides, strict=True))
    if min([view.offset, *view.shape, *view.strides]) < 0 or last >= len(numbers):
        raise pickle.UnpicklingError("a tensor reaches beyond its stored numbers")
    return numbers.as_strided(view.shape, view.strides, view.offset)


def with_tensors(content: object, types: dict[str, torch.dtype], stored: Callable[[str], bytes]) -> object:
    if isinstance(content, View):
        data, dtype = bytearray(stored(content.storage)), types[content.storage]
        return tensor(content, torch.frombuffer(data, dtype=dtype) if data else torch.empty(0, dtype=dtype))
    if isinstance(content, dict):
        return {key: with_tensors(value, types, stored) for key, value in dict.items(content)}
    return content


def load(path: Path) -> Any:
    """Tensors are made in dictionaries at any depth, and nowhere else."""
    with path.open("rb") as file:
        if file.peek().startswith(b"PK"):
            archive = zipfile.ZipFile(file)
            folder = archive.namelist()[0].split("/")[0]
            reader = Reader(archive.open(f"{folder}/data.pkl"))
            return with_tensors(reader.load(), reader.types, lambda key: archive.read(f"{folder}/data/{key}"))
        for _ in range(OLD_HEADERS):
            Reader(file).load()
        reader = Reader(file)
        content = reader.load()
        stored = {
            key: file.read(int.from_bytes(file.read(8), "little") * reader.types[key].itemsize)
            for key in Reader(file).load()
        }
        return with_tensors(content, reader.types, stored.__getitem__)
