"""Runs a registered model on a frame in three ways, and prints how its instances compare with a mask file, as JSON."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import mlflow
import numpy as np
import onnx
import onnxruntime
import requests
from PIL import Image

uri, source, frame_file, mask_file = sys.argv[1:]
mlflow.set_tracking_uri(uri)
frame = Image.open(frame_file).convert("RGB")
frames = np.array(frame)[None]
tracks = np.array(Image.open(mask_file))

folder = Path(mlflow.artifacts.download_artifacts(source, dst_path=str(Path(__file__).parent / "download")))
onnx.checker.check_model(mlflow.onnx.load_model(str(folder)))
session = onnxruntime.InferenceSession(folder / "model.onnx")
names = json.loads(session.get_modelmeta().custom_metadata_map["classes"])


def instances(outputs):
    found = []
    for score, logits, classes in zip(*(outputs[name][0] for name in ("scores", "masks", "classes")), strict=True):
        if score >= 0.3:
            mask = np.array(Image.fromarray(np.float32(logits)).resize(frame.size, Image.BILINEAR)) > 0
            ious = [(mask & (tracks == i)).sum() / (mask | (tracks == i)).sum() for i in range(1, tracks.max() + 1)]
            found.append({"class": names[np.argmax(classes)], "iou": max(ious)})
    return found


def posted():
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    programs = Path(sys.executable).parent
    server = subprocess.Popen(
        [programs / "mlflow", "models", "serve", "-m", source, "--env-manager", "local", "--port", str(port)],
        env=os.environ | {"PATH": f"{programs}:{os.environ['PATH']}", "MLFLOW_TRACKING_URI": uri},
        stdout=sys.stderr,
        start_new_session=True,
    )
    try:
        while server.poll() is None:
            try:
                answer = requests.post(f"http://127.0.0.1:{port}/invocations", json={"inputs": frames.tolist()})
            except requests.ConnectionError:
                time.sleep(0.25)
                continue
            assert answer.ok, answer.text
            return answer.json()["predictions"]
        raise SystemExit("mlflow models serve has ended")
    finally:
        if server.poll() is None:
            os.killpg(server.pid, signal.SIGTERM)
            server.wait()


model = mlflow.pyfunc.load_model(str(folder))
outputs = model.predict(frames)
for output in model.metadata.signature.outputs.inputs:
    assert outputs[output.name].shape == (1, *output.shape[1:]), output
assert model.predict(np.repeat(frames[:, :50, :37], 2, 0))["masks"].shape == (2, *outputs["masks"].shape[1:])
direct = dict(zip(("scores", "masks", "classes"), session.run(None, {"frames": frames}), strict=True))
print(
    json.dumps(
        {
            "flavors": list(model.metadata.flavors),
            "requirements": Path(mlflow.pyfunc.get_model_dependencies(str(folder))).read_text().split(),
            "onnxruntime": instances(direct),
            "pyfunc": instances(outputs),
            "rest": instances(posted()),
        }
    )
)
