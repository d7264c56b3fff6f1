"""A cluster on this machine for the benchmarks: S3 at a distance, Temporal, and workers that can be killed.

TEMPORAL_CLI names Temporal's server, and S3PROXY_JAR the S3 server. All of them listen on 127.0.0.1.
"""

import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from typing import Any

from measure import FLOWCUT, mebibytes

BUCKET = "benchmark"


def free_port() -> int:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])


@contextlib.contextmanager
def server(command: list[object], port: int, log: pathlib.Path) -> Iterator[None]:
    with log.open("w") as output, subprocess.Popen(list(map(str, command)), stdout=output, stderr=output) as process:
        try:
            while not listens(port):
                if process.poll() is not None:
                    sys.exit(f"{command[0]} did not start; see {log}")
                time.sleep(0.2)
            yield
        finally:
            process.terminate()


def listens(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


class DistantS3:
    """One bucket, whose objects are the files of a folder."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.bucket = folder / "s3" / BUCKET
        self.bucket.mkdir(parents=True)

    def uri(self, path: pathlib.Path) -> str:
        return f"s3://{BUCKET}/{path.relative_to(self.bucket)}"

    def requests(self) -> int:
        with (self.folder / "requests.log").open() as lines:
            return sum(1 for _ in lines)

    @contextlib.contextmanager
    def serve(self, milliseconds: float) -> Iterator[None]:
        """Points the environment of this process, and so that of FlowCut, at the bucket."""
        near, far = free_port(), free_port()
        properties = self.folder / "s3proxy.properties"
        properties.write_text(
            f"s3proxy.endpoint=http://127.0.0.1:{near}\ns3proxy.authorization=aws-v2-or-v4\n"
            "s3proxy.identity=benchmark\ns3proxy.credential=benchmark\n"
            f"jclouds.provider=filesystem-nio2\njclouds.filesystem.basedir={self.bucket.parent}\n"
        )
        os.environ.pop("AWS_SESSION_TOKEN", None)
        os.environ.update(
            AWS_ACCESS_KEY_ID="benchmark",
            AWS_SECRET_ACCESS_KEY="benchmark",
            AWS_REGION="us-east-1",
            FLOWCUT_STORAGE_ENDPOINT=f"http://127.0.0.1:{far}",
            FLOWCUT_STORAGE_PATH_STYLE="true",
        )
        s3proxy: list[object] = ["java", "-Xmx512m", "-jar", os.environ["S3PROXY_JAR"], "--properties", properties]
        script = pathlib.Path(__file__).with_name("distant_s3.py")
        delay: list[object] = [sys.executable, script, far, near, milliseconds, self.folder / "requests.log"]
        with server(s3proxy, near, self.folder / "s3proxy.log"), server(delay, far, self.folder / "delay.log"):
            yield


class Temporal:
    """A development server, which is asked through its HTTP API."""

    def __init__(self) -> None:
        self.port, self.http_port = free_port(), free_port()
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def serve(self, log: pathlib.Path) -> contextlib.AbstractContextManager[None]:
        command: list[object] = [os.environ.get("TEMPORAL_CLI", "temporal"), "server", "start-dev", "--headless"]
        command += ["--ip", "127.0.0.1", "--port", self.port, "--http-port", self.http_port, "--log-level", "error"]
        return server(command, self.http_port, log)

    def ask(self, path: str, body: dict[str, Any] | None = None) -> dict[str, Any]:
        url = f"http://127.0.0.1:{self.http_port}/api/v1/namespaces/default/{path}"
        with self.opener.open(url, None if body is None else json.dumps(body).encode(), timeout=60) as answer:
            return dict(json.load(answer))

    def backlog(self) -> int:
        """The activities that wait in the queue cpu, which is what KEDA scales by."""
        queue = self.ask("task-queues/flowcut-cpu?taskQueueType=TASK_QUEUE_TYPE_ACTIVITY&reportStats=true")
        return int(queue.get("stats", {}).get("approximateBacklogCount", 0))


class Workers:
    """Workers as on machines of their own: each has a scratch folder that no other sees, and that is lost with it."""

    def __init__(self, temporal: Temporal, store: str, folder: pathlib.Path) -> None:
        self.command = [FLOWCUT, "worker", "--temporal", f"127.0.0.1:{temporal.port}", "--set", f"storage.uri={store}"]
        self.folder = folder
        self.running: dict[int, tuple[subprocess.Popen[bytes], pathlib.Path]] = {}
        self.started = 0
        self.cpu_seconds = 0.0
        self.mebibytes = 0.0

    def start(self, core: int | None = None) -> None:
        """With a core, the worker runs on that one alone, which needs Linux."""
        self.started += 1
        home = self.folder / f"worker-{self.started}"
        home.mkdir(parents=True)
        pinned = [] if core is None else ["taskset", "--cpu-list", str(core)]
        command = [*pinned, *self.command, "--set", f"storage.scratch={home / 'scratch'}"]
        with (home / "log").open("w") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log)
        self.running[process.pid] = (process, home)

    def await_all(self) -> None:
        for process, home in self.running.values():
            while "worker ready" not in (home / "log").read_text():
                if process.poll() is not None:
                    sys.exit(f"a worker did not start; see {home / 'log'}")
                time.sleep(0.2)

    def check(self) -> None:
        """Ends the benchmark when a worker has ended by itself, as for lack of memory."""
        for pid, (process, home) in list(self.running.items()):
            if process.poll() is None:
                continue
            if "worker ready" in (home / "log").read_text():
                sys.exit(f"a worker ended with exit code {process.returncode}; see {home / 'log'}")
            # On a busy machine, a new worker may not reach Temporal in time. Kubernetes would start it again too.
            print(f"a worker did not start, and is replaced; see {home / 'log'}", file=sys.stderr)
            self.kill(pid)
            self.start()

    def kill(self, pid: int) -> None:
        process, home = self.running.pop(pid)
        if process.poll() is None:
            process.kill()
            _, _, used = os.wait4(pid, 0)
            self.cpu_seconds += used.ru_utime + used.ru_stime
            self.mebibytes = max(self.mebibytes, mebibytes(used))
        shutil.rmtree(home / "scratch", ignore_errors=True)

    def close(self) -> None:
        for pid in list(self.running):
            self.kill(pid)
