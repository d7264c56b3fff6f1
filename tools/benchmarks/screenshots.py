"""Takes the screenshots of the documents in Chromium: the report, the review and MLflow."""

import io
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

from PIL import Image
from selenium import webdriver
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
        page.find_element(By.ID, "to-editor").click()
        page.find_element(By.XPATH, "//select[@id='videos']/option[contains(., 'breakdance')]").click()
        yield save(page, runs.out / "images/review-player.jpg")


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
