"""Takes the screenshots of the documents in Chromium: the report, the review and MLflow."""

import io
import math
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from PIL import Image, ImageDraw
from selenium import webdriver
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from benchmark_runs import Runs
from measure import FLOWCUT, flowcut

# Selenium itself gives up on an answer after two minutes.
PATIENCE_SECONDS = 100
IMAGES_LOADED = """return [...document.images]
    .filter(image => image.offsetParent && image.getBoundingClientRect().top < innerHeight)
    .every(image => image.complete)"""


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
        list(map(str, command)), stdout=subprocess.PIPE, text=True, start_new_session=True
    ) as process:
        try:
            yield process
        finally:
            os.killpg(process.pid, signal.SIGTERM)


def save(page: webdriver.Chrome, file: Path) -> str:
    # Canvases and charts give no sign of being drawn.
    time.sleep(15)
    WebDriverWait(page, PATIENCE_SECONDS).until(lambda _: page.execute_script(IMAGES_LOADED))
    Image.open(io.BytesIO(page.get_screenshot_as_png())).convert("RGB").save(file, quality=80, optimize=True)
    return file.name


def report(runs: Runs) -> Iterator[str]:
    if not (file := runs.out / "demo/report.html").exists():
        flowcut("demo", "--out", file.parent, "-q")
    with browser(1100, 985) as page:
        page.get(file.as_uri())
        yield save(page, runs.out / "images/report.jpg")


def review(runs: Runs) -> Iterator[str]:
    with server(FLOWCUT, "review", runs.labels("davis17-detector"), "--serve") as process, browser(1440, 860) as page:
        assert process.stdout is not None
        page.get(process.stdout.readline().strip())
        page.find_element(By.CSS_SELECTOR, ".tile img")
        yield save(page, runs.out / "images/review.jpg")


def mouse_at(mouse: int, frame: int) -> tuple[float, float]:
    """Each of two mice runs in loops of its own, and they brush against each other once."""
    seconds = frame / 25
    if mouse == 0:
        return 240 + 150 * math.sin(0.9 * seconds + 3.6), 150 + 75 * math.sin(1.7 * seconds)
    return 240 + 140 * math.cos(1.1 * seconds), 215 + 70 * math.sin(0.6 * seconds + 1)


def draw_mice(folder: Path) -> None:
    """Writes eight seconds of two mice in an arena that is 400 pixels wide."""
    folder.mkdir(parents=True, exist_ok=True)
    for frame in range(200):
        image = Image.new("RGB", (480, 360), (96, 100, 106))
        pen = ImageDraw.Draw(image)
        # A plain border would be cropped as bars.
        for left in range(-360, 480, 24):
            pen.line((left, 0, left + 360, 360), fill=(130, 134, 140), width=8)
        pen.rectangle((40, 30, 440, 330), fill=(205, 200, 190))
        for mouse in (0, 1):
            (x, y), (next_x, next_y) = mouse_at(mouse, frame), mouse_at(mouse, frame + 1)
            heading = math.atan2(next_y - y, next_x - x)
            for along, radius in ((-7, 11), (2, 10), (12, 6)):
                centre = (x + along * math.cos(heading), y + along * math.sin(heading))
                pen.circle(centre, radius, fill=(60 + 25 * mouse, 50, 45))
        image.save(folder / f"{frame:05}.png")


def press(page: webdriver.Chrome, words: str) -> None:
    page.find_element(By.XPATH, f"//button[starts-with(., '{words}') and not(@disabled)]").click()


def drag(page: webdriver.Chrome, start: tuple[float, float], end: tuple[float, float], answer: str = "") -> None:
    """Drags between two pixels of a frame of the mice, or clicks on one, and answers the page's question."""
    canvas = page.find_element(By.CSS_SELECTOR, "#canvas:not(.loading)")
    zoom = canvas.size["width"] / 480
    actions = ActionChains(page)
    actions.move_to_element_with_offset(canvas, round((start[0] - 240) * zoom), round((start[1] - 180) * zoom))
    actions.click_and_hold().move_by_offset(round((end[0] - start[0]) * zoom), round((end[1] - start[1]) * zoom))
    actions.release().perform()
    if answer:
        page.find_element(By.CSS_SELECTOR, ".question input")
        ActionChains(page).send_keys(answer + "\n").perform()


def tutorials(runs: Runs) -> Iterator[str]:
    """Follows docs/animals.md and docs/review.md on a generated recording."""
    with tempfile.TemporaryDirectory() as work:
        mice, tracked, marked = (Path(work) / name for name in ("mice", "out/mice", "out/marked"))
        draw_mice(mice)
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
                ("Scale", (40, 330), (440, 330), "40 cm"),
                ("Zone", (140, 105), (340, 255), "centre"),
                ("Line", (240, 30), (240, 330), "middle"),
            ):
                press(page, tool)
                drag(page, start, end, answer)
                page.find_element(By.XPATH, f"//div[@id='figures']/button[contains(., '{answer}')]")
            yield save(page, runs.out / "images/review-measure.jpg")
        with server(FLOWCUT, "review", mice, "--out", marked, "--serve") as process, browser(1280, 800) as page:
            assert process.stdout is not None
            page.get(process.stdout.readline().strip())
            page.find_element(By.XPATH, "//output[starts-with(., 'frame 0 ')]")
            for mouse in (0, 1):
                drag(page, mouse_at(mouse, 0), mouse_at(mouse, 0))
            page.find_element(By.XPATH, "//b[. = 'This frame has 2 objects.']")
            yield save(page, runs.out / "images/review-marking.jpg")


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def mlflow(runs: Runs) -> Iterator[str]:
    outputs = [runs.labels(name) for name in ("davis17", "davis17-sam")]
    for labels in outputs:
        flowcut("evaluate", "davis", "--gt", runs.data / "davis17/Annotations", "--pred", labels / "masks")
    training = runs.model("davis17").parent
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    address = f"http://127.0.0.1:{port}"
    os.environ.update(MLFLOW_DISABLE_TELEMETRY="true", MLFLOW_SERVER_ENABLE_JOB_EXECUTION="false")

    def push(output: Path) -> None:
        # Receipts of an earlier call are those of another server.
        for receipt in output.glob(".flowcut/tracking/*.sent"):
            receipt.unlink()
        environment = os.environ | {"MLFLOW_TRACKING_URI": address}
        subprocess.run([FLOWCUT, "tracking", "push", output], env=environment, stdout=subprocess.DEVNULL, check=True)

    with tempfile.TemporaryDirectory() as store:
        options = (
            f"--backend-store-uri=sqlite:///{store}/mlflow.db",
            f"--artifacts-destination={store}",
            "--workers=1",
            "--uvicorn-opts=--no-access-log",
        )
        with server(sys.executable, "-m", "mlflow", "server", f"--port={port}", *options), browser(1500, 760) as page:
            WebDriverWait(page, 3 * PATIENCE_SECONDS).until(lambda _: listens(port))
            for labels in outputs:
                push(labels)
            page.get(f"{address}/#/experiments/1/runs")
            page.find_element(By.CSS_SELECTOR, "[data-component-id='mlflow.assistant.chat_panel.close']").click()
            page.find_element(By.XPATH, "//*[text()='Model training']").click()
            page.get(f"{address}/#/experiments/1/runs?compareRunsMode=CHART")
            # Without a mouse, the toolbars of the charts never hide.
            page.execute_script("document.head.insertAdjacentHTML('beforeend', '<style>.modebar{display:none}')")
            page.find_element(By.CSS_SELECTOR, "input[placeholder*='metric charts']").send_keys("davis.*-Mean")
            yield save(page, runs.out / "images/mlflow-comparison.png")
            push(training)
            page.refresh()
            page.find_element(By.PARTIAL_LINK_TEXT, "train ").click()
            yield save(page, runs.out / "images/mlflow-training.png")
