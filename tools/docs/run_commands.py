#!/usr/bin/env python3
"""Runs the commands of README.md and docs/ as a reader would type them.

    tools/docs/run_commands.py [--list]

Every block of indented or fenced commands has a mark in the line before it: `<!-- run -->`, `<!-- run N -->` for its first N
lines, `<!-- run N-M -->` for those lines, `<!-- run with services -->` for what needs Temporal, S3 and MLflow, which
then run beside it, `<!-- run in the same shell -->` for what needs the variables and background processes of the block before it,
`<!-- file NAME -->` for a file that the reader writes, or `<!-- not run: why -->`. A block without a mark is an
error.

The blocks run in their order, README.md first, in one folder that has what the pages take for granted: `./flowcut`, a video
`clip.mp4` with its truth in `clip/masks`, folders `videos/` and `sample/`, the same as a benchmark in `DAVIS/` and
`valid.json`, masks of a frame in `first-frames/`, a recording `mice.mp4`, labels in `out/monday` and `out/tuesday`, videos in S3, and
networks with random weights in `exported/`. Coarse
settings keep it to some minutes; the commands themselves are not changed. --list names every block of commands and whether
it runs; --only PAGE runs the blocks of one page, after those of README.md and of the pages that it builds on.

FLOWCUT_REFERENCE_PYTHON (a Python with OpenCV, for the videos), FLOWCUT_READERS_PYTHON (with pandas), TORCH_PYTHON (for the
networks), FLOWCUT_DETECTORS_PYTHON (with Ultralytics), TEMPORAL_CLI (Temporal's server), MLFLOW_BIN and S3PROXY_JAR are needed.
"""

import dataclasses
import hashlib
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = [ROOT / "README.md", ROOT / "CONTRIBUTING.md",
         # The pages that start servers of their own come first, so that the shared ones are started only once.
         *sorted((ROOT / "docs").glob("*.md"), key=lambda page: (not page.name.startswith("cluster"), page.name)),
         ROOT / "helm/flowcut/README.md", ROOT / "tools/README.md"]
MARK = re.compile(r"<!-- (?:run(?: (?:(?P<first>\d+)-)?(?P<last>\d+))?(?P<services> with services)?|(?P<continues>run in the same shell)|not run: (?P<why>.+)|file (?P<file>[\w./]+)) -->$")
COMMAND = re.compile(r"(\./|flowcut |helm |python|curl |export |[A-Z_]+=\S+ (\./)?flowcut|cd |worker/|tools/|activities/|torch/|sdk/|analysis/|\w+=|skopeo |osv-scanner |git |for |docker |java |echo |kubectl |temporal |sudo |mkdir |mv |kill |yolo )")
SECONDS = 1800
# The pages that use what another one than README.md leaves: SAM, and labels in S3.
BUILDS_ON = {"docs/models.md": "docs/detectors.md", "docs/prompts.md": "docs/detectors.md", "docs/mlflow.md": "docs/cluster.md"}
# Java hashes and decrypts large models quickly only with its optimising compiler.
WITH_LARGE_MODELS = ("classes.md", "detectors.md", "models.md", "prompts.md")

QUICK = {"FLOWCUT_FEATURES_SIZE": "160x160", "FLOWCUT_FLOW_MAX_SIDE": "160", "FLOWCUT_CRF_ITERATIONS": "2",
         "FLOWCUT_TRAINING_STEPS": "2", "FLOWCUT_TRAINING_BATCH": "1", "FLOWCUT_ROUNDS_MIN_SCORE": "0",
         "MLFLOW_SERVER_ENABLE_JOB_EXECUTION": "false",
         "FLOWCUT_JAVA_OPTS": "-XX:TieredStopAtLevel=1 -Xmx900m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote",
         "PIP_COMPILE": "0", "GOFLAGS": "'-gcflags=all=-N -l -dwarf=false'"}

# A video of the frames in a folder, and the same frames as JPEGs.
PICTURES = """
import cv2, glob, os, sys
names = sorted(glob.glob(sys.argv[1] + "/*"))
frames = [cv2.imread(name) for name in names]
for folder in sys.argv[3:]:
    os.makedirs(folder)
    for name, frame in zip(names, frames):
        cv2.imwrite(os.path.join(folder, os.path.splitext(os.path.basename(name))[0] + ".jpg"), frame)
height, width = frames[0].shape[:2]
out = cv2.VideoWriter(sys.argv[2], cv2.VideoWriter_fourcc(*"mp4v"), 24, (width, height))
for frame in frames:
    out.write(frame)
out.release()
"""

# Two dark animals that wander through a light arena, before a fixed camera.
ANIMALS = """
import cv2, numpy as np, sys
out = cv2.VideoWriter(sys.argv[1], cv2.VideoWriter_fourcc(*"mp4v"), 25, (240, 240))
for t in np.arange(100) / 25:
    frame = np.full((240, 240, 3), 200, np.uint8)
    for pace, y in (2.0, 30), (-1.3, 140):
        centre = (120 + 95 * np.sin(pace * t), y + 12 * np.cos(pace * t))
        cv2.ellipse(frame, (centre, (28, 14), 20 * np.sin(3 * t)), (40, 40, 40), -1, cv2.LINE_AA)
    out.write(frame)
out.release()
"""


@dataclasses.dataclass
class Block:
    """A block of commands, or a file: where it begins, all of its lines, those that run, and what its mark says beside."""
    line: int
    commands: list
    wanted: list
    services: bool
    why: str
    file: str = ""
    continues: bool = False


def blocks(page):
    """The blocks of commands of a page."""
    found, lines = [], page.read_text().splitlines()
    index, mark = 0, None
    while index < len(lines):
        line = lines[index]
        marked = MARK.match(line.strip())
        if marked:
            mark = marked
        elif line.startswith(("```", "    ")):
            start, text = index, []
            if line.startswith("```"):
                index += 1
                while not lines[index].startswith("```"):
                    text.append(lines[index])
                    index += 1
            else:
                while index < len(lines) and (lines[index].startswith("    ") or not lines[index].strip()):
                    text.append(lines[index][4:])
                    index += 1
                index -= 1
            while text and not text[-1].strip():
                text.pop()
            if mark and mark["file"]:
                found.append(Block(start + 1, text, text, False, "", mark["file"]))
            elif text and COMMAND.match(text[0]):
                if mark is None:
                    sys.exit(f"{page}:{start + 1}: commands without a mark that says whether they run (tools/docs/run_commands.py)")
                wanted = [] if mark["why"] else text[int(mark["first"] or 1) - 1:int(mark["last"] or len(text))]
                found.append(Block(start + 1, text, wanted, bool(mark["services"]), mark["why"] or "", continues=bool(mark["continues"])))
            elif mark:
                sys.exit(f"{page}:{start + 1}: marked to run, but no commands")
            mark = None
        elif line.strip():
            if mark:
                sys.exit(f"{page}:{index + 1}: a mark without a block behind it")
        index += 1
    return found


def scripts(page: pathlib.Path) -> list[Block]:
    """The blocks of a page that run. Those that share a shell are joined into one."""
    joined: list[Block] = []
    for block in blocks(page):
        if block.continues:
            if not joined or joined[-1].file:
                sys.exit(f"{page}:{block.line}: no commands run before this block, so it has no shell to share")
            joined[-1].wanted += block.wanted
        elif block.wanted:
            joined.append(block)
    return joined


def make_demo(folder: pathlib.Path, environment: dict[str, str]) -> None:
    """Writes a small demo to `made`, and gives the later commands an archive of its classes, which saves each job some seconds."""
    first = dict(environment)
    # The launcher has such an archive only where it has built the program itself, which it has not in a whole run of CI.
    subprocess.run(["./flowcut", "--version"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    if not any((ROOT / "worker/target").glob("classes-*.aot")):
        first["FLOWCUT_JAVA_OPTS"] += f" -XX:ArchiveClassesAtExit={folder}/classes.jsa"
        environment["FLOWCUT_JAVA_OPTS"] += f" -XX:SharedArchiveFile={folder}/classes.jsa"
    subprocess.run(["./flowcut", "demo", "--frames", "6", "--size", "160x120", "--quiet", "--out", "made"], cwd=folder, env=first, check=True)


def export_network(name: str, folder: pathlib.Path) -> None:
    """Puts a network with random weights into `exported`. It is kept for later runs, until the exporter changes."""
    scripts = b"".join(path.read_bytes() for path in sorted((ROOT / "tools/models").iterdir()) if path.is_file())
    kept = pathlib.Path.home() / ".cache/flowcut/models-docs" / hashlib.sha256(scripts).hexdigest()[:16] / name
    if not (kept / "card.json").exists():
        subprocess.run([os.environ["TORCH_PYTHON"], ROOT / "tools/models/export_models.py", name, "--random-weights", "--out", kept],
                       check=True, stdout=subprocess.DEVNULL, env={**os.environ, "OMP_NUM_THREADS": "1"})
    shutil.copytree(kept, folder / "exported" / name)


def prepare(folder):
    """What the pages take for granted."""
    (folder / "tools").symlink_to(ROOT / "tools")
    (folder / "torch").symlink_to(pathlib.Path(os.environ["TORCH_PYTHON"]).parent.parent)
    (folder / "serving").symlink_to(pathlib.Path(os.environ["MLFLOW_BIN"]).parent.parent)
    (folder / "s3proxy.jar").symlink_to(os.environ["S3PROXY_JAR"])
    (folder / "yolo-env").symlink_to(pathlib.Path(os.environ["FLOWCUT_DETECTORS_PYTHON"]).parent.parent)
    (folder / "venv").symlink_to(pathlib.Path(os.environ["FLOWCUT_REFERENCE_PYTHON"]).parent.parent)
    (folder / "analysis").symlink_to(pathlib.Path(os.environ["FLOWCUT_READERS_PYTHON"]).parent.parent)
    subprocess.run([os.environ["FLOWCUT_REFERENCE_PYTHON"], "-c", ANIMALS, folder / "mice.mp4"], check=True)
    (folder / "bin").mkdir()
    (folder / "flowcut").symlink_to(ROOT / "flowcut")
    (folder / "bin/flowcut").symlink_to(ROOT / "flowcut")
    (folder / "bin/temporal").symlink_to(os.environ["TEMPORAL_CLI"])
    environment = {**os.environ, **QUICK, "FLOWCUT_MODELS_CACHE": f"{folder}/models", "PATH": f"{folder}/bin:{os.environ['PATH']}"}
    for name in list(environment):
        if name.startswith(("TEMPORAL_ADDRESS", "MLFLOW_TRACKING", "OTEL_", "AWS_", "FLOWCUT_STORAGE_")):
            del environment[name]
    make_demo(folder, environment)
    made = folder / "made"
    frames, masks = made / "demo-clip/frames", made / "demo-clip/masks"
    clip = folder / "clip"
    shutil.copytree(frames, clip / "frames")
    shutil.copytree(masks, clip / "masks")
    benchmark = folder / "DAVIS"
    subprocess.run([os.environ["FLOWCUT_REFERENCE_PYTHON"], "-c", PICTURES, clip / "frames", folder / "clip.mp4",
                    *(benchmark / "JPEGImages/480p" / name for name in ("a", "b"))], check=True)
    for name in ("a", "b"):
        shutil.copytree(masks, benchmark / "Annotations_unsupervised/480p" / name)
    (folder / "videos").mkdir()
    shutil.copytree(frames, folder / "videos/a")
    (folder / "first-frames/a").mkdir(parents=True)
    shutil.copy(min(masks.iterdir()), folder / "first-frames/a")
    # As JPEGs: of two videos with the same bytes the later one would reuse results, and `flowcut plan` refuses such a run.
    shutil.copytree(benchmark / "JPEGImages/480p/b", folder / "videos/b")
    for name, day in (("a", "monday"), ("b", "tuesday")):
        subprocess.run(["./flowcut", "label", f"videos/{name}", "--out", f"out/{day}", "--quiet"], cwd=folder, env=environment, check=True)
    # With a scratch folder of its own, so that the run computes everything and its time can be planned with.
    subprocess.run(["./flowcut", "label", "videos/", "--out", "out/valid", "--quiet", "--set", f"storage.scratch={folder}/new"],
                   cwd=folder, env=environment, check=True)
    shutil.copy(folder / "out/valid/annotations.json", folder / "valid.json")
    shutil.copytree(folder / "videos", folder / "sample")
    if (ROOT.parent / "shared").is_dir():
        (folder.parent / "shared").symlink_to(ROOT.parent / "shared")
    # A folder of the S3 server is a bucket.
    for bucket in ("labels", "work", "videos/clips"):
        (folder / "s3" / bucket).mkdir(parents=True)
    bucket = folder / "s3/videos"
    shutil.copytree(clip / "frames", bucket / "clips/a/frames")
    shutil.copy(folder / "clip.mp4", bucket / "b.mp4")
    (bucket / "manifest.jsonl").write_text('{"video_id": "b", "uri": "s3://videos/b.mp4"}\n')
    return environment


class Services:
    """Temporal, S3, MLflow and a worker: begun when a block needs them, ended before one that has a server itself."""

    def __init__(self, folder, environment):
        self.folder, self.environment, self.running = folder / "services", environment, []
        self.named = {"TEMPORAL_ADDRESS": "127.0.0.1:7233", "AWS_ACCESS_KEY_ID": "reader", "AWS_SECRET_ACCESS_KEY": "reader-key",
                      "FLOWCUT_STORAGE_URI": "s3://work/artifacts", "FLOWCUT_STORAGE_ENDPOINT": "http://127.0.0.1:9000",
                      "FLOWCUT_STORAGE_PATH_STYLE": "true", "MLFLOW_TRACKING_URI": "http://127.0.0.1:5000"}

    def start(self, name, command, ready, environment=None):
        """Starts a program and waits until its port answers, or its log has the text."""
        log = self.folder / f"{name}.log"
        process = subprocess.Popen(command, cwd=self.folder.parent, env=environment or self.environment, stdin=subprocess.DEVNULL,
                                   stdout=log.open("w"), stderr=subprocess.STDOUT)
        self.running.append(process)
        end = time.monotonic() + SECONDS
        while not (ready in log.read_text() if isinstance(ready, str) else answers(ready)):
            if process.poll() is not None or time.monotonic() > end:
                sys.exit(f"{name} did not start: {log.read_text()[-3000:]}")
            time.sleep(0.2)

    def variables(self):
        """The environment with what names them."""
        if not self.running:
            self.folder.mkdir(exist_ok=True)
            self.start("temporal", [os.environ["TEMPORAL_CLI"], "server", "start-dev", "--headless"], 7233)
            properties = self.folder / "s3proxy.properties"
            properties.write_text("s3proxy.endpoint=http://127.0.0.1:9000\ns3proxy.authorization=aws-v2-or-v4\n"
                                  "s3proxy.identity=reader\ns3proxy.credential=reader-key\n"
                                  f"jclouds.provider=filesystem-nio2\njclouds.filesystem.basedir={self.folder.parent}/s3\n")
            self.start("s3", ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-jar", os.environ["S3PROXY_JAR"], "--properties", properties], 9000)
            self.start("mlflow", [os.environ["MLFLOW_BIN"], "server", "--port", "5000", "--workers", "1", "--backend-store-uri",
                                  f"sqlite:///{self.folder}/mlflow.db", "--artifacts-destination", self.folder / "mlflow"], 5000)
            self.start("worker", ["./flowcut", "worker"], "worker ready", {**self.environment, **self.named})
        return {**self.environment, **self.named}

    def stop(self):
        while self.running:
            process = self.running.pop()
            process.terminate()
            try:
                process.wait(60)
            except subprocess.TimeoutExpired:
                process.kill()


def answers(port):
    """Whether something listens on a port of this machine."""
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", port)) == 0


def run_block(commands, folder, environment):
    """Runs a block; returns its output when it fails, else None. What it left running is ended."""
    process = subprocess.Popen(["bash", "-euo", "pipefail", "-c", "\n".join(commands)], cwd=folder, env=environment,
                               stdin=subprocess.DEVNULL, stdout=(folder / "block.log").open("w"), stderr=subprocess.STDOUT,
                               start_new_session=True)
    try:
        code = process.wait(SECONDS)
    except subprocess.TimeoutExpired:
        code = f"none within {SECONDS} s"
    finally:
        # Before servers are ended, whose last words would hide the cause.
        said = (folder / "block.log").read_text(errors="replace")[-3000:]
        try:
            os.killpg(process.pid, signal.SIGTERM)
            time.sleep(2)
            os.killpg(process.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass
    return None if code == 0 else f"exit code {code}:\n{said}"


def run_page(page, folder, environment, services):
    """Runs the blocks of a page; returns whether each passed."""
    passed = []
    if page.name in WITH_LARGE_MODELS:
        options = environment["FLOWCUT_JAVA_OPTS"].replace("-XX:TieredStopAtLevel=1", "")
        environment = {**environment, "FLOWCUT_JAVA_OPTS": options}
    if page.name == "tutorial.md":
        # A trainer refuses the settings of FlowCut's own models.
        environment = {name: value for name, value in environment.items() if not name.startswith("FLOWCUT_TRAINING_")}
    for block in scripts(page):
        if block.file:
            (folder / block.file).parent.mkdir(parents=True, exist_ok=True)
            (folder / block.file).write_text("\n".join(block.commands) + "\n")
            continue
        start = time.monotonic()
        if any("temporal server" in command for command in block.wanted):
            services.stop()
        problem = run_block(block.wanted, folder, services.variables() if block.services else environment)
        print(f"{'failed' if problem else 'ok'} {page.relative_to(ROOT)}:{block.line} {time.monotonic() - start:.0f} s", flush=True)
        if problem:
            print(problem)
        passed.append(not problem)
    return passed


def main():
    if sys.argv[1:] == ["--list"]:
        for page in PAGES:
            for block in blocks(page):
                says = "runs" if block.wanted else f"not run ({block.why})"
                print(f"{page.relative_to(ROOT)}:{block.line}: {says}: {block.commands[0]}")
        return
    only = [ROOT / page for name in sys.argv[2:] for page in (name, BUILDS_ON.get(name, name))] if sys.argv[1:2] == ["--only"] else PAGES
    left = sum(not block.wanted for page in PAGES for block in blocks(page))
    passed = []
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(1) as background:
        folder = pathlib.Path(temporary) / "reader"
        folder.mkdir()
        # Only one page needs the networks, so the pages before it need not wait for them.
        models = ROOT / "docs/models.md"
        exports = [background.submit(export_network, name, folder) for name in ("dino-vits8", "raft-large") if models in only]
        environment = prepare(folder)
        services = Services(folder, environment)
        try:
            for page in PAGES:
                if page == models:
                    for export in exports:
                        export.result()
                if page in only or page == PAGES[0]:
                    passed += run_page(page, folder, environment, services)
        finally:
            services.stop()
    print(f"{left} blocks of commands are not run here; --list says why of each")
    print(f"{sum(passed)} passed, {passed.count(False)} failed")
    sys.exit(0 if passed and all(passed) else 1)


if __name__ == "__main__":
    main()
