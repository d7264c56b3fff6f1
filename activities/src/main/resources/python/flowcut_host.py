"""Runs a detector in Python for FlowCut, which starts this file and talks to it through standard input and output.

Each request and each answer is one line of JSON. The first request names the model. Each later one is followed by the
pixels of a batch of images. This file needs only NumPy, and runs on Python 3.9 or newer.
"""

from __future__ import annotations

import ast
import contextlib
import ctypes
import fcntl
import importlib.metadata
import json
import os
import platform
import select
import shutil
import signal
import sys
import traceback
import types
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, BinaryIO, NoReturn

if TYPE_CHECKING:
    from numpy.typing import NDArray

# FlowCut skips what comes before this line, such as the output of a wrapper script.
GREETING = b"\nflowcut-host\n"

PR_SET_PDEATHSIG = 1

PIP_NAMES = {"cv2": "opencv-python-headless", "PIL": "pillow", "sklearn": "scikit-learn", "skimage": "scikit-image"}


class ContractError(Exception):
    """The model does not give what FlowCut needs of it."""


class Model:
    """The user's model, which is loaded once."""

    def __init__(self, request: dict[str, Any]) -> None:
        self.folder = Path(request["folder"])
        # A model of one file runs from a copy, but messages name the file that its user edits.
        self.file: str = request["file"]
        self.is_one_file: bool = request["oneFile"]
        self.floor: float = request["floor"]
        self.classes: list[str] = []
        self.function: Callable[[list[NDArray[Any]]], Any] | None = None
        # The line that is blamed for a wrong result, which has no traceback.
        self.place = self.file

    def load(self, device: str, words: list[str]) -> dict[str, Any]:
        # It is imported here, so that its absence is reported like that of any other package.
        import numpy  # noqa: F401

        module = self.execute()
        declared = getattr(module, "CLASSES", None)
        if declared is not None and not is_list_of_names(declared):
            raise ContractError(f"CLASSES must be a list of names, but is {declared!r:.80}")
        load = getattr(module, "load", None)
        if not callable(load):
            raise ContractError("it has no function load(device, classes)")
        self.classes = list(declared or words)
        if not self.classes:
            raise ContractError("it has no CLASSES, so --classes must give the words to look for")
        self.blame(load)
        self.function = load(device, list(self.classes))
        if not callable(self.function):
            raise ContractError(f"load must return a function, but returns {type(self.function).__name__}")
        self.blame(self.function)
        return {"classes": self.classes, "takesWords": declared is None, "packages": self.packages()}

    def execute(self) -> types.ModuleType:
        os.chdir(self.folder)
        sys.path.insert(0, str(self.folder))
        sys.argv = [self.file]
        module = types.ModuleType("model")
        module.__file__ = str(self.folder / "model.py")
        sys.modules["model"] = module
        exec(compile(Path(module.__file__).read_bytes(), self.file, "exec", dont_inherit=True), module.__dict__)
        return module

    def blame(self, function: object) -> None:
        """Notes where a function or a callable object is defined, if that is in the model's own code."""
        while hasattr(function, "__wrapped__"):
            function = function.__wrapped__
        code = getattr(function, "__code__", None) or getattr(type(function).__call__, "__code__", None)
        if code is not None and self.owns(code.co_filename):
            self.place = f"{code.co_filename}:{code.co_firstlineno}"

    def owns(self, file: str) -> bool:
        return file == self.file or self.folder in Path(file).parents

    def packages(self) -> str:
        """The versions of Python and of the packages that the model's own code imports."""
        names = {"numpy", "torch"}
        for module in list(sys.modules.values()):
            file = vars(module).get("__file__") if isinstance(module, types.ModuleType) else None
            if isinstance(file, str) and file.endswith(".py") and self.owns(file):
                names |= imported_names(Path(file))
        versions = {name: package_version(name) for name in sorted(names) if name in sys.modules}
        known = [f"{name} {version}" for name, version in versions.items() if version]
        return ", ".join([f"Python {platform.python_version()}", *known])

    def detect(self, images: NDArray[Any]) -> dict[str, Any]:
        assert self.function is not None
        results = self.function(list(images))
        if isinstance(results, types.GeneratorType):
            results = list(results)
        if not isinstance(results, (list, tuple)):
            raise ContractError(f"the function must return a list of results, but returns {type(results).__name__}")
        if len(results) != len(images):
            raise ContractError(f"the function returns {len(results)} results for {len(images)} images")
        return {"results": [encode(result, images.shape[1:3], len(self.classes), self.floor) for result in results]}

    def describe(self, error: BaseException) -> str:
        """One line with the last place in the model's own code that an error has passed."""
        if isinstance(error, ContractError):
            return f"{self.place}: {error}"
        if isinstance(error, SyntaxError) and error.filename and self.owns(error.filename):
            return f"{error.filename}:{error.lineno}: {type(error).__name__}: {error.msg}"
        own = [frame for frame in traceback.extract_tb(error.__traceback__) if self.owns(frame.filename)]
        place = f"{own[-1].filename}:{own[-1].lineno}" if own else self.place
        text = "out of memory" if isinstance(error, MemoryError) else " ".join(str(error).split())
        return f"{place}: {type(error).__name__}: {text:.600}{self.remedy(error)}"

    def remedy(self, error: BaseException) -> str:
        as_folder = "a model that reads files beside it must be a folder with model.py"
        if isinstance(error, ModuleNotFoundError) and error.name:
            name = error.name.split(".")[0]
            if self.is_one_file and any(Path(self.file).with_name(one).exists() for one in (name, f"{name}.py")):
                return f"; {as_folder}"
            return f"; install it with: {sys.executable} -m pip install {PIP_NAMES.get(name, name)}"
        return f"; {as_folder}" if self.is_one_file and isinstance(error, FileNotFoundError) else ""


def is_list_of_names(value: object) -> bool:
    return (
        isinstance(value, (list, tuple))
        and all(isinstance(name, str) and name.strip() for name in value)
        and any(name != "N/A" for name in value)
    )


def imported_names(file: Path) -> set[str]:
    modules = []
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Import):
            modules += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom) and node.module and node.level == 0:
            modules.append(node.module)
    return {module.split(".")[0] for module in modules}


def package_version(name: str) -> str:
    """Empty for the standard library and for the model's own modules."""
    try:
        return importlib.metadata.version(name)
    except importlib.metadata.PackageNotFoundError:
        # A module such as cv2 has another name than its package.
        module = vars(sys.modules[name])
        return str(module.get("__version__", "")) if "-packages" in str(module.get("__file__")) else ""


def field(result: object, name: str) -> Any:
    return without_torch(result.get(name) if isinstance(result, Mapping) else getattr(result, name, None))


def without_torch(value: Any) -> Any:
    """A tensor of PyTorch may lie on a GPU, and NumPy lacks its bfloat16."""
    if not hasattr(value, "detach"):
        return value
    tensor = value.detach().cpu()
    return (tensor.float() if tensor.is_floating_point() else tensor).numpy()


def numbers(result: object, name: str, shape: tuple[int, ...]) -> NDArray[Any]:
    """A field as finite numbers. A shape that begins with -1 allows any count."""
    import numpy as np

    value = field(result, name)
    if value is None:
        raise ContractError(f"a result of the type {type(result).__name__} has no {name}")
    try:
        array = np.asarray(value, dtype=np.float64)
    except (TypeError, ValueError) as error:
        raise ContractError(f"{name} is no array of numbers: {error}") from error
    if array.size == 0 and shape[0] <= 0:
        return array.reshape(0, *shape[1:])
    if array.ndim == 0 or array.shape[1:] != shape[1:] or shape[0] not in (-1, len(array)):
        raise ContractError(f"{name} has the shape {array.shape}, but must have {str(shape).replace('-1', 'N')}")
    if not np.isfinite(array).all():
        raise ContractError(f"{name} has a value that is not finite")
    return array


def encode(result: object, size: tuple[int, ...], classes: int, floor: float) -> dict[str, Any]:
    """Checks the result of one image, and keeps the objects whose confidence reaches the floor."""
    boxes = numbers(result, "xyxy", (-1, 4))
    scores = numbers(result, "confidence", (len(boxes),))
    ids = numbers(result, "class_id", (len(boxes),))
    masks = field(result, "mask")
    if masks is not None and not (hasattr(masks, "__len__") and len(masks) == len(boxes)):
        raise ContractError(f"mask must have the shape {(len(boxes), *size)}, with one mask for each box")
    objects = []
    for index, box in enumerate(boxes.tolist()):
        score, class_id = float(scores[index]), float(ids[index])
        if not 0 <= score <= 1:
            raise ContractError(f"confidence must be from 0 to 1, but is {score:g}")
        if not (class_id.is_integer() and 0 <= class_id < classes):
            raise ContractError(f"class_id must be a whole number from 0 to {classes - 1}, but is {class_id:g}")
        if box[2] < box[0] or box[3] < box[1]:
            raise ContractError(f"xyxy must be left, top, right and bottom, but is {box}")
        if score >= floor:
            runs = [] if masks is None else run_lengths(masks[index], size)
            objects.append({"box": box, "score": score, "classId": int(class_id), "runs": runs})
    return {"masks": masks is not None, "objects": objects}


def run_lengths(given: object, size: tuple[int, ...]) -> list[int]:
    """A mask in COCO's form, which counts down the columns. Transposing it would take longer than all the rest."""
    import numpy as np

    mask = np.asarray(without_torch(given))
    if mask.shape != size or mask.dtype.kind not in "biuf":
        raise ContractError(f"each mask must have the shape {size} of its image, but one is {mask.shape} {mask.dtype}")
    if mask.dtype != bool:
        mask = mask > 0.5
    height, width = size
    rows = np.flatnonzero(mask.any(axis=1))
    if rows.size == 0:
        return [height * width]
    band = mask[rows[0] : rows[-1] + 1]
    columns = np.flatnonzero(band.any(axis=0))
    crop = band[:, columns[0] : columns[-1] + 1]
    edges = np.empty((crop.shape[0] + 1, crop.shape[1]), dtype=bool)
    edges[0], edges[-1] = crop[0], crop[-1]
    np.not_equal(crop[1:], crop[:-1], out=edges[1:-1])
    y, x = np.divmod(np.flatnonzero(edges), crop.shape[1])
    changes = np.sort((x + columns[0]) * height + y + rows[0])
    return np.diff(changes, prepend=0, append=height * width).tolist()


def read_images(request: dict[str, int], requests: Any) -> NDArray[Any]:
    import numpy as np

    images = np.empty((request["count"], request["height"], request["width"], 3), dtype=np.uint8)
    if requests.readinto(images.reshape(-1)) != images.size:
        raise EOFError("FlowCut has stopped in the middle of a batch")
    return images


def answer(answers: BinaryIO, model: Model, work: Callable[..., dict[str, Any]], *arguments: object) -> None:
    try:
        content = work(*arguments)
    except (Exception, SystemExit) as error:
        traceback.print_exc()
        content = {"error": model.describe(error), "breaksContract": isinstance(error, ContractError)}
    sys.stdout.flush()
    answers.write(json.dumps(content).encode() + b"\n")
    answers.flush()


def serve() -> None:
    # From here on, whatever the model or its native libraries print goes to standard error, and they read nothing.
    requests, answers = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    # A larger pipe takes fewer switches between the processes. Only Linux has this, and it may refuse the size.
    with contextlib.suppress(AttributeError, OSError):
        fcntl.fcntl(requests, fcntl.F_SETPIPE_SZ, 1 << 20)
    answers.write(GREETING)
    answers.flush()
    first = json.loads(requests.readline())
    model = Model(first)
    answer(answers, model, model.load, first["device"], first["words"])
    while line := requests.readline():
        answer(answers, model, model.detect, read_images(json.loads(line), requests))


def supervise(child: int) -> NoReturn:
    """Ends the model and all that it has started when FlowCut is gone or says so, or when the model has crashed.

    This takes a process of its own, since a model that hangs in native code runs no thread and no signal handler.
    """
    stop: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _: stop.append(number))
    # The kernel closes FlowCut's end of the pipe however FlowCut ends.
    pipe = select.poll()
    pipe.register(0, select.POLLHUP)
    ended = status = 0
    while not (ended or stop or pipe.poll(100)):
        ended, status = os.waitpid(child, os.WNOHANG)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child, signal.SIGKILL)
    if not ended:
        _, status = os.waitpid(child, 0)
    shutil.rmtree(Path(__file__).parent, ignore_errors=True)
    code = os.waitstatus_to_exitcode(status)
    os._exit(code if code >= 0 else 128 - code)


def main() -> None:
    # Ctrl-C on a terminal is for FlowCut, which lets the running batch finish.
    with contextlib.suppress(PermissionError):
        os.setsid()
    child = os.fork()
    # Both processes make the child the leader of a group, so that it is one whichever of them runs first.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.setpgid(child, 0)
    if child:
        supervise(child)
    if sys.platform == "linux":
        # Should somebody kill the supervising process, the kernel ends this one.
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    serve()


if __name__ == "__main__":
    main()
