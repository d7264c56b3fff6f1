"""Runs a detector in Python for FlowCut, which starts this file and talks to it through standard input and output.

Each request and each answer is one line of JSON. The first request names the model. Each later one says where a batch
of images is in the memory that both processes share, or begins a window for a model that tracks. Such a model asks for
the window's images, and reports each result by itself. It needs only NumPy, and runs on Python 3.9 or newer.
"""

from __future__ import annotations

import ast
import contextlib
import ctypes
import fcntl
import importlib.metadata
import importlib.util
import json
import mmap
import os
import pickle
import platform
import resource
import select
import shutil
import signal
import sys
import sysconfig
import threading
import traceback
import types
import weakref
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, BinaryIO, NoReturn

from flowcut_results import Batch, ContractError

if TYPE_CHECKING:
    from numpy.typing import NDArray

# FlowCut skips what comes before this line, such as the output of a wrapper script.
GREETING = b"\nflowcut-host\n"

# The working directory of a trainer, and of a model that it has trained. It is removed with this file.
WORKING = Path(__file__).with_name("working")

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36

# Files of the system, of installed packages and of their settings are no part of a model.
FOREIGN_FOLDERS = ("/proc/", "/sys/", "/dev/", "/etc/", "/usr/share/", sysconfig.get_path("stdlib") + "/")
FOREIGN_NAMES = ("/site-packages/", "/dist-packages/", "/.config/")
MOST_FILES = 1000

PIP_NAMES = {"cv2": "opencv-python-headless", "PIL": "pillow", "sklearn": "scikit-learn", "skimage": "scikit-image"}


class OutsideFiles:
    """The files that Python opens for a model and that its digest leaves out, such as weights at an absolute path."""

    def __init__(self, folder: Path) -> None:
        self.folder = f"{folder}/"
        self.read: set[str] = set()
        self.written: set[str] = set()
        sys.addaudithook(self.note)

    def note(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event != "open" or not isinstance(arguments[0], (str, bytes, os.PathLike)):
            return
        file = os.path.abspath(os.fsdecode(arguments[0]))
        if file.startswith(FOREIGN_FOLDERS) or any(name in file for name in FOREIGN_NAMES):
            return
        if "/__pycache__/" in file:
            # Python does not open a module's source while its compiled form is up to date.
            with contextlib.suppress(ValueError):
                file = importlib.util.source_from_cache(file)
        is_in_digest = file.startswith(self.folder) and "/." not in file[len(self.folder) - 1 :]
        files = self.read if arguments[2] & os.O_ACCMODE == os.O_RDONLY else self.written
        if not is_in_digest and len(files) < MOST_FILES:
            files.add(file)

    def inputs(self) -> list[str]:
        """A file that the model also writes is its log or its cache."""
        return sorted(self.read - self.written)


class Model:
    """The user's code."""

    def __init__(self, request: dict[str, Any]) -> None:
        self.folder = Path(request["folder"])
        # A model of one file runs from a copy, but messages name the file that its user edits.
        self.file: str = request["file"]
        self.is_one_file: bool = request["oneFile"]
        # The line that is blamed for a wrong result, which has no traceback.
        self.place = self.file

    def execute(self, directory: Path) -> types.ModuleType:
        """Nothing is imported from the working directory, unless that is the model's own folder."""
        os.chdir(directory)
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
        if self.is_one_file and (isinstance(error, FileNotFoundError) or self.names_file_beside_it()):
            return f"; {as_folder}"
        return ""

    def names_file_beside_it(self) -> bool:
        """Native libraries report a missing file with any type of error, so the code is searched for its name."""
        nodes = ast.walk(ast.parse((self.folder / "model.py").read_bytes()))
        texts = [node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)]
        return any(
            os.path.isfile(Path(self.file).parent / text) and not os.path.exists(self.folder / text) for text in texts
        )


class Detector(Model):
    """The user's model, which is loaded once."""

    def __init__(self, request: dict[str, Any]) -> None:
        super().__init__(request)
        self.floor: float = request["floor"]
        # The folder with what a trainer has written; empty for any other model.
        self.weights: str = request["weights"]
        self.classes: list[str] = []
        self.device = "cpu"
        self.outside = OutsideFiles(self.folder)
        self.tracks = False
        self.function: Callable[[Any], Any] | None = None

    def load(self, device: str, may_use_cpu: bool, words: list[str]) -> dict[str, Any]:
        # It is imported here, so that its absence is reported like that of any other package.
        import numpy  # noqa: F401

        if not self.weights:
            return self.call_load(self.execute(self.folder), device, may_use_cpu, words)
        WORKING.mkdir()
        entries = [*self.folder.iterdir(), *Path(self.weights).iterdir()]
        for name, entry in {entry.name: entry for entry in entries}.items():
            (WORKING / name).symlink_to(entry)
        with refusing_pickles():
            return self.call_load(self.execute(WORKING), device, may_use_cpu, words)

    def call_load(self, module: types.ModuleType, device: str, may_use_cpu: bool, words: list[str]) -> dict[str, Any]:
        declared = getattr(module, "CLASSES", None)
        if declared is not None and not is_list_of_names(declared):
            raise ContractError(f"CLASSES must be a list of names, but is {declared!r:.80}")
        self.tracks = hasattr(module, "load_tracker")
        name = "load_tracker" if self.tracks else "load"
        load = getattr(module, name, None)
        if not callable(load):
            raise ContractError("it has no function load(device, classes) or load_tracker(device, classes)")
        self.classes = list(declared or words)
        if not self.classes:
            raise ContractError("it has no CLASSES, so --classes must give the text prompts")
        self.blame(load)
        if may_use_cpu and torch_cannot_use(device):
            device = "cpu"
        try:
            self.function = load(device, list(self.classes))
        except Exception:
            # The model may have imported PyTorch only in this call.
            if not (may_use_cpu and torch_cannot_use(device)):
                raise
            device = "cpu"
            self.function = load(device, list(self.classes))
        if not callable(self.function):
            raise ContractError(f"{name} must return a function, but returns {type(self.function).__name__}")
        self.blame(self.function)
        self.device = device
        return {
            "classes": self.classes,
            "takesWords": declared is None,
            "packages": self.packages(),
            "device": device,
            "place": self.place,
            "tracks": self.tracks,
        }

    def detect(self, images: list[NDArray[Any]]) -> dict[str, Any]:
        assert self.function is not None
        batch = Batch(images[0].shape[:2], self.classes, self.floor, self.tracks)
        if self.tracks:
            # Images that do not follow each other are windows of one frame.
            encoded = [result for image in images for result in self.follow(iter([image]), 1, batch)]
            return {"results": encoded, **self.report(batch)}
        results = self.function(list(images))
        if isinstance(results, types.GeneratorType):
            results = list(results)
        if not isinstance(results, (list, tuple)):
            raise ContractError(f"the function must return a list of results, but returns {type(results).__name__}")
        if len(results) != len(images):
            raise ContractError(f"the function returns {len(results)} results for {len(images)} images")
        return {"results": batch.encode(results), **self.report(batch)}

    def track(self, window: dict[str, int], connection: Connection) -> dict[str, Any]:
        batch = Batch((window["height"], window["width"]), self.classes, self.floor, self.tracks)
        with contextlib.closing(connection.frames(window["window"])) as frames:
            for result in self.follow(frames, window["window"], batch):
                connection.send({"result": result})
        return self.report(batch)

    def follow(self, frames: Iterator[NDArray[Any]], count: int, batch: Batch) -> Iterator[dict[str, Any]]:
        assert self.function is not None
        results = self.function(frames)
        if not isinstance(results, Iterable) or isinstance(results, Mapping):
            raise ContractError(
                f"the function must yield a result for each frame, but returns {type(results).__name__}"
            )
        given = 0
        for result in results:
            if (given := given + 1) > count:
                raise ContractError(f"the function yields more results than its {count} frames")
            yield from batch.encode([result])
        if given < count:
            raise ContractError(f"the function yields {given} results for {count} frames")

    def report(self, batch: Batch) -> dict[str, Any]:
        return {"warnings": sorted(batch.warnings), "files": self.outside.inputs(), "memory": self.memory()}

    def memory(self) -> dict[str, int] | None:
        """The bytes that a further process would need, and those that are free on the GPU. Only PyTorch tells them."""
        torch = sys.modules.get("torch")
        if torch is None or self.device == "cpu" or not torch.cuda.is_initialized():
            return None
        return {
            "host": 1024 * resource.getrusage(resource.RUSAGE_SELF).ru_maxrss,
            "gpu": torch.cuda.max_memory_reserved(self.device),
            "freeOnGpu": torch.cuda.mem_get_info(self.device)[0],
        }


class Connection:
    """The pipes to FlowCut, and the memory that it writes images to. It reuses a place when no array refers to it."""

    def __init__(self) -> None:
        self.requests, self.answers = open_pipes()
        self.memory: mmap.mmap | bytes = b""
        self.released: list[int] = []
        # A model that tracks may ask for frames in one thread while it yields results in another.
        self.lock = threading.Lock()

    def send(self, answer: dict[str, Any]) -> None:
        sys.stdout.flush()
        with self.lock:
            released = [self.released.pop() for _ in range(len(self.released))]
            self.answers.write(json.dumps({**answer, "released": released}).encode() + b"\n")
            self.answers.flush()

    def frames(self, count: int) -> Generator[NDArray[Any], None, None]:
        while count:
            self.send({"more": True})
            images = self.images(json.loads(self.requests.readline()))
            count -= len(images)
            while images:
                yield images.pop(0)

    def images(self, request: dict[str, Any]) -> list[NDArray[Any]]:
        import numpy as np

        if len(self.memory) < request["bytes"]:
            with open(request["memory"], "r+b") as file:
                self.memory = mmap.mmap(file.fileno(), request["bytes"])
        height, width = request["height"], request["width"]
        images = []
        for offset in request["offsets"]:
            pixels = np.frombuffer(self.memory, np.uint8, height * width * 3, offset)
            weakref.finalize(pixels, self.released.append, offset)
            images.append(pixels.reshape(height, width, 3))
        return images


@contextlib.contextmanager
def refusing_pickles() -> Iterator[None]:
    """Weights may come from a registry, so they must not name code. PyTorch's weights_only does not use this event."""
    loading = True

    def refuse(event: str, arguments: tuple[Any, ...]) -> None:
        if loading and event == "pickle.find_class":
            raise pickle.UnpicklingError(
                f"trained weights must be data, but a pickle asks for {'.'.join(arguments)};"
                " use safetensors, ONNX, or torch.load with weights_only=True"
            )

    sys.addaudithook(refuse)
    try:
        yield
    finally:
        loading = False


def torch_cannot_use(device: str) -> bool:
    """Whether the model has imported a PyTorch that lacks CUDA, a new enough driver, or kernels for this GPU."""
    torch = sys.modules.get("torch")
    if torch is None or device == "cpu":
        return False
    try:
        torch.ones(1, device=device).add(1).cpu()
    except Exception as error:
        print(f"PyTorch cannot use {device}: {error}", file=sys.stderr)
        return True
    return False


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


def attempt(model: Model, work: Callable[..., dict[str, Any]], *arguments: object) -> dict[str, Any]:
    try:
        return work(*arguments)
    except (Exception, SystemExit) as error:
        traceback.print_exc()
        return {"error": model.describe(error), "image": error.image if isinstance(error, ContractError) else None}


def open_pipes() -> tuple[BinaryIO, BinaryIO]:
    """The requests and the answers."""
    # From here on, whatever the model or its native libraries print goes to standard error, and they read nothing.
    requests, answers = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    nothing = os.open(os.devnull, os.O_RDWR)
    os.dup2(nothing, 0)
    os.dup2(2, 1)
    # FlowCut would wait for a dead model for as long as a process that it has forked holds the pipes open.
    os.register_at_fork(after_in_child=lambda: [os.dup2(nothing, pipe.fileno()) for pipe in (requests, answers)])
    # With a larger pipe, the model need not wait until its answer is read. Only Linux has this, and it may refuse.
    with contextlib.suppress(AttributeError, OSError):
        fcntl.fcntl(answers, fcntl.F_SETPIPE_SZ, 1 << 20)
    answers.write(GREETING)
    answers.flush()
    return requests, answers


def serve() -> None:
    connection = Connection()
    first = json.loads(connection.requests.readline())
    model = Detector(first)
    connection.send(attempt(model, model.load, first["device"], first["mayUseCpu"], first["words"]))
    for line in connection.requests:
        request = json.loads(line)
        if "window" in request:
            connection.send(attempt(model, model.track, request, connection))
        else:
            connection.send(attempt(model, model.detect, connection.images(request)))


def end_orphans() -> None:
    """Ends the processes that have left the model's group. On Linux, they become children of this one."""
    while orphans := [int(process.name) for process in Path("/proc").glob("[0-9]*") if is_child(process)]:
        for orphan in orphans:
            os.kill(orphan, signal.SIGKILL)
            os.waitpid(orphan, 0)


def is_child(process: Path) -> bool:
    try:
        return int((process / "stat").read_bytes().rpartition(b")")[2].split()[1]) == os.getpid()
    except OSError:
        # It has ended meanwhile, or belongs to another user.
        return False


def supervise(child: int, pass_on_sigterm: bool) -> NoReturn:
    """Ends the model and all that it has started when FlowCut is gone or says so, or when the model has crashed.

    This takes a process of its own, since a model that hangs in native code runs no thread and no signal handler.
    """
    stop: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _: os.kill(child, number) if pass_on_sigterm else stop.append(number))
    # The kernel closes FlowCut's end of the pipe however FlowCut ends.
    pipe = select.poll()
    pipe.register(0, select.POLLHUP)
    ended = status = 0
    while not (ended == child or stop or pipe.poll(0 if ended else 100)):
        ended, status = os.waitpid(-1, os.WNOHANG)
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child, signal.SIGKILL)
    if ended != child:
        # The model itself may have left its group.
        os.kill(child, signal.SIGKILL)
        _, status = os.waitpid(child, 0)
    end_orphans()
    shutil.rmtree(Path(__file__).parent, ignore_errors=True)
    code = os.waitstatus_to_exitcode(status)
    os._exit(code if code >= 0 else 128 - code)


def main(work: Callable[[], None], pass_on_sigterm: bool) -> None:
    # Ctrl-C on a terminal is for FlowCut, which lets the running batch finish.
    with contextlib.suppress(PermissionError):
        os.setsid()
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    child = os.fork()
    # Both processes make the child the leader of a group, so that it is one whichever of them runs first.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.setpgid(child, 0)
    if child:
        supervise(child, pass_on_sigterm)
    if sys.platform == "linux":
        # Should somebody kill the supervising process, the kernel ends this one.
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    work()


if __name__ == "__main__":
    main(serve, pass_on_sigterm=False)
