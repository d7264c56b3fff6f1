"""Writes the table of the operators that ONNX Runtime's CUDA provider has, by asking that provider.

It needs Linux and cc, but no GPU.

pip install onnxruntime-gpu==VERSION
python tools/models/cuda_kernels.py >activities/src/main/resources/model/cuda-kernels.txt
"""

import collections
import ctypes
import itertools
import pathlib
import subprocess
import tempfile
from typing import Any

import onnxruntime
from onnxruntime.capi import _pybind_state as state

NEWEST_OPSET = {"": 23, "com.microsoft": 1}
TYPES = ("float", "float16", "double", "int64", "int32", "int8", "uint8", "bool")
OPEN_END = 2**31 - 1


def load_stubs(folder: pathlib.Path) -> None:
    """The providers list their kernels without calling NVIDIA's libraries, but do not load without them."""
    providers = list(pathlib.Path(state.__file__).parent.glob("libonnxruntime_providers_*.so"))
    symbols: dict[str, set[str]] = {"libcurand.so.10": set(), "libnvonnxparser.so.10": set()}
    for symbol in subprocess.check_output(["nm", "-Duj", *providers], text=True).split():
        name, _, library = symbol.partition("@")
        if library.startswith("libcu") or (name.startswith(("create", "get")) and not library):
            symbols.setdefault(library or "libnvinfer.so.10", set()).add(name)
    for library, names in symbols.items():
        (folder / "stub.c").write_text("".join(f"long {name}() {{ return 0; }}\n" for name in names))
        (folder / "stub.map").write_text(library + " { global: *; };")
        link = f"-Wl,--version-script=stub.map,-soname,{library}"
        subprocess.check_call(["cc", "-shared", "-fPIC", "-o", library, "stub.c", link], cwd=folder)
        ctypes.CDLL(str(folder / library))


def types(kernels: list[Any], schemas: list[Any], opset: int) -> str:
    """The types for which an operator finds a kernel in this opset, by ONNX Runtime's rule for versions."""
    schema = max(
        (one for one in schemas if one.since_version <= opset), key=lambda one: one.since_version, default=None
    )
    if schema is None or not schema.inputs:
        return ""
    data = schema.inputs[1 if schema.name == "Where" else 0]
    found = set()
    for kernel in kernels:
        first, last = kernel.version_range
        if first == schema.since_version or first < schema.since_version <= last < OPEN_END:
            found |= set(kernel.type_constraints.get(data.typeStr, data.types)) & set(data.types)
    return " ".join(name for name in TYPES if f"tensor({name})" in found)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        load_stubs(pathlib.Path(folder))
    kernels = collections.defaultdict(list)
    for kernel in state.get_all_opkernel_def():
        if kernel.provider == "CUDAExecutionProvider" and kernel.domain in NEWEST_OPSET:
            kernels[kernel.domain, kernel.op_name].append(kernel)
    schemas = collections.defaultdict(list)
    for schema in state.get_all_operator_schema():
        schemas[schema.domain, schema.name].append(schema)
    print(f"# The CUDA kernels of onnxruntime-gpu {onnxruntime.__version__}, as its get_all_opkernel_def() lists them.")
    print("# Written by tools/models/cuda_kernels.py. Operator, first and last opset of the graph, types of the data.")
    for (domain, name), own in sorted(kernels.items()):
        by_opset = {opset: types(own, schemas[domain, name], opset) for opset in range(1, NEWEST_OPSET[domain] + 1)}
        for names, group in itertools.groupby(by_opset, by_opset.get):
            opsets = list(group)
            if names:
                print(f"{domain}.{name}".lstrip("."), opsets[0], opsets[-1], names)


if __name__ == "__main__":
    main()
