"""Takes the screenshots of the documents in Chromium: the report, the review, Temporal and MLflow."""

import io
import os
import runpy
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Container, Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote

import numpy as np
from PIL import Image
from selenium import webdriver
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from benchmark_runs import SAM, Runs
from cluster import listens
from measure import FLOWCUT, flowcut

ROOT = Path(__file__).resolve().parents[2]
# Selenium itself gives up on an answer after two minutes.
PATIENCE_SECONDS = 100
IMAGES_LOADED = """return [...document.images]
    .filter(image => image.offsetParent && image.getBoundingClientRect().top < innerHeight)
    .every(image => image.complete)"""
# The clips whose licences allow images of them, with their first frame and the one after their last.
FOOTAGE = {"cars-from-above": (195, 225), "people-indoors": (232, 262), "juggler": (0, 30), "mouse": (0, 600)}
# The size of a generated clip.
WIDTH, HEIGHT = 432, 240


def installed(program: str) -> str:
    return shutil.which(program) or sys.exit(f"{program}: not on the PATH")


@contextmanager
def browser(width: int, height: int) -> Iterator[webdriver.Chrome]:
    options = webdriver.ChromeOptions()
    options.binary_location = installed("chromium")
    # The sandbox does not start as root, and all pages are local ones.
    for argument in ("--headless", "--no-sandbox", "--hide-scrollbars"):
        options.add_argument(argument)
    with webdriver.Chrome(options, webdriver.ChromeService(installed("chromedriver"))) as page:
        size = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        page.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
        page.implicitly_wait(PATIENCE_SECONDS)
        yield page


@contextmanager
def server(*command: object) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
        list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True
    ) as process:
        try:
            yield process
        finally:
            os.killpg(process.pid, signal.SIGTERM)


def save(page: webdriver.Chrome, file: Path, height: int | None = None) -> str:
    # Canvases and charts give no sign of being drawn.
    time.sleep(15)
    WebDriverWait(page, PATIENCE_SECONDS).until(lambda _: page.execute_script(IMAGES_LOADED))
    image = Image.open(io.BytesIO(page.get_screenshot_as_png())).convert("RGB")
    image.crop((0, 0, image.width, height or image.height)).save(file, quality=80, optimize=True)
    return file.name


def report(runs: Runs) -> Iterator[str]:
    if not (file := runs.out / "demo/report.html").exists():
        flowcut("demo", "--out", file.parent, "-q")
    with browser(1100, 1022) as page:
        page.get(file.as_uri())
        yield save(page, runs.out / "images/report.jpg")


def footage_labels(runs: Runs, name: str = "labels", options: str = "", only: Container[str] = FOOTAGE) -> Path:
    labels, clips = runs.out / "footage" / name, runs.out / "footage/clips.csv"
    if not (labels / "report.html").exists():
        clips.parent.mkdir(exist_ok=True)
        rows = [
            f"{runs.data}/footage/{clip}.mp4,{start},{end}" for clip, (start, end) in FOOTAGE.items() if clip in only
        ]
        clips.write_text("\n".join(["path,start_frame,end_frame", *rows]))
        flowcut("label", clips, "--out", labels, *options.split(), f"--set=storage.uri={clips.parent}/store", "-q")
    return labels


def review(runs: Runs) -> Iterator[str]:
    store = f"--set=storage.uri={runs.out}/footage/store"
    with server(FLOWCUT, "review", footage_labels(runs), "--serve", store) as process, browser(1360, 350) as page:
        assert process.stdout is not None
        page.get(process.stdout.readline().strip())
        page.find_element(By.CSS_SELECTOR, ".tile img")
        yield save(page, runs.out / "images/review.jpg")


def generate_mice(folder: Path, options: str) -> Path:
    """Makes the sample of a tutorial, and returns the folder of its videos."""
    if not folder.exists():
        flowcut("generate", "--kind", "mice", *options.split(), "--out", folder, "-q")
    return folder / "frames"


def press(page: webdriver.Chrome, words: str) -> None:
    page.find_element(By.XPATH, f"//button[starts-with(., '{words}') and not(@disabled)]").click()


def drag(page: webdriver.Chrome, start: tuple[float, float], end: tuple[float, float], answer: str = "") -> None:
    """Drags between two pixels of a frame of the mice, or clicks on one, and answers the page's question."""
    canvas = page.find_element(By.CSS_SELECTOR, "#canvas:not(.loading)")
    zoom = canvas.size["width"] / WIDTH
    actions = ActionChains(page)
    left, top = start[0] - WIDTH / 2, start[1] - HEIGHT / 2
    actions.move_to_element_with_offset(canvas, round(left * zoom), round(top * zoom))
    actions.click_and_hold().move_by_offset(round((end[0] - start[0]) * zoom), round((end[1] - start[1]) * zoom))
    actions.release().perform()
    if answer:
        reply(page, answer)


def reply(page: webdriver.Chrome, answer: str) -> None:
    page.find_element(By.CSS_SELECTOR, ".question input")
    ActionChains(page).send_keys(answer + "\n").perform()


def tutorials(runs: Runs) -> Iterator[str]:
    yield from main_tutorial(runs)
    yield from animals_tutorial(runs)


def animals_tutorial(runs: Runs) -> Iterator[str]:
    """Follows docs/animals.md and docs/learning.md."""
    runs.download(SAM)
    mice = generate_mice(runs.out / "mice", "--clips 1 --objects 2 --frames 200")
    first_masks = np.array(Image.open(runs.out / "mice/masks/mice1-00000/00000.png"))
    with tempfile.TemporaryDirectory() as work:
        tracked, marked = Path(work) / "out/mice", Path(work) / "out/marked"
        flowcut("label", mice, "--count", "2", "--out", tracked, "-q")
        with server(FLOWCUT, "review", tracked, "--serve") as process, browser(1280, 800) as page:
            assert process.stdout is not None
            page.get(process.stdout.readline().strip())
            page.find_element(By.CSS_SELECTOR, ".tile img")
            press(page, "Player")
            page.find_element(By.CSS_SELECTOR, "#suspects .contact").click()
            yield save(page, runs.out / "images/review-contacts.jpg")
            press(page, "Measure")
            for tool, start, end, answer in (
                ("Scale", (16, 224), (416, 224), "40 cm"),
                ("Zone", (108, 60), (324, 180), "centre"),
                ("Line", (216, 16), (216, 224), "middle"),
            ):
                press(page, tool)
                drag(page, start, end, answer)
                page.find_element(By.XPATH, f"//div[@id='figures']/button[contains(., '{answer}')]")
            press(page, "Frame rate")
            reply(page, "25")
            yield save(page, runs.out / "images/review-measure.jpg")
        with server(FLOWCUT, "review", mice, "--out", marked, "--serve") as process, browser(1280, 800) as page:
            assert process.stdout is not None
            page.get(process.stdout.readline().strip())
            page.find_element(By.XPATH, "//output[starts-with(., 'frame 0 ')]")
            for mouse in (1, 2):
                y, x = np.argwhere(first_masks == mouse).mean(axis=0)
                drag(page, (x, y), (x, y))
            page.find_element(By.XPATH, "//b[. = 'This frame has 2 objects.']")
            yield save(page, runs.out / "images/review-marking.jpg")


def type_into(shell: subprocess.Popen[str], *lines: str) -> str:
    """Waits until a shell has run the lines, and returns what they printed."""
    assert shell.stdin is not None and shell.stdout is not None
    print(*lines, "echo END", sep="\n", file=shell.stdin, flush=True)
    printed = ""
    while (line := shell.stdout.readline()) != "END\n":
        printed += line or sys.exit(f"failed: {lines}")
    return printed


def main_tutorial(runs: Runs) -> Iterator[str]:
    """Types the commands of docs/tutorial.md, and gives their output too.

    It needs temporal, S3PROXY_JAR, and FLOWCUT_DETECTORS_PYTHON with Ultralytics.
    """
    installed("temporal")
    if any(map(listens, (5000, 7233, 8233, 9000))):
        sys.exit("the tutorial needs the ports 5000, 7233, 8233 and 9000")
    blocks = runpy.run_path(str(ROOT / "tools/docs/run_commands.py"))["blocks"](ROOT / "docs/tutorial.md")
    run = [block.commands for block in blocks if block.wanted]
    sample, select, label, train, compare, again, services, label_in_s3, kill, champion, stop = run
    os.environ.update(MLFLOW_DISABLE_TELEMETRY="true", MLFLOW_SERVER_ENABLE_JOB_EXECUTION="false")
    images = runs.out / "images"
    with tempfile.TemporaryDirectory() as work, server("bash", "-e") as shell:
        Path(work, "flowcut").symlink_to(FLOWCUT)
        Path(work, "serving").symlink_to(sys.prefix)
        Path(work, "s3proxy.jar").symlink_to(os.environ["S3PROXY_JAR"])
        Path(work, "yolo-env").symlink_to(Path(os.environ["FLOWCUT_DETECTORS_PYTHON"]).parents[1])
        out = Path(work, "out/cages")
        yield type_into(shell, f"cd '{work}'", *sample, *select, *label)
        with server(FLOWCUT, "review", out / "labels", "--serve") as process, browser(1360, 560) as page:
            assert process.stdout is not None
            page.get(process.stdout.readline().strip())
            page.find_element(By.CSS_SELECTOR, ".tile img")
            yield save(page, images / "tutorial-review.jpg")
        yield type_into(shell, *train, *compare, *again)
        predicted = next(out.glob("comparison/predicted-*/labels.png"))
        Image.open(predicted).convert("RGB").save(images / "tutorial-predicted.jpg", quality=80)
        yield type_into(shell, *services, *label_in_s3)
        with browser(1400, 860) as page:
            job = quote(Path(work, "cluster/s3/lab/labels/.flowcut/job").read_text().strip(), safe="")
            page.get(f"http://127.0.0.1:8233/namespaces/default/workflows/{job}")
            show_timeline(page, "Write annotations.json")
            yield save(page, images / "temporal-finished.png")
            open_mlflow(page, "http://127.0.0.1:5000")
            page.get("http://127.0.0.1:5000/#/experiments/1/runs")
            page.find_element(By.PARTIAL_LINK_TEXT, "label labels").click()
            yield save(page, images / "mlflow-labelling.png")
            yield type_into(shell, *kill)
            page.get("http://127.0.0.1:5000/#/experiments/1/runs")
            page.refresh()
            page.find_element(By.PARTIAL_LINK_TEXT, "train ").click()
            yield save(page, images / "mlflow-training.png")
        yield type_into(shell, *champion, *stop)


def show_timeline(page: webdriver.Chrome, last_step: str) -> None:
    page.find_element(By.XPATH, f"//*[contains(., '{last_step}')]")
    heading = page.find_element(By.XPATH, "//button[contains(., 'Descending')]")
    page.execute_script("arguments[0].style.scrollMargin = '60px'; arguments[0].scrollIntoView()", heading)


def open_mlflow(page: webdriver.Chrome, address: str) -> None:
    page.get(f"{address}/#/experiments/1/runs")
    page.find_element(By.CSS_SELECTOR, "[data-component-id='mlflow.assistant.chat_panel.close']").click()
    page.find_element(By.XPATH, "//*[text()='Model training']").click()
