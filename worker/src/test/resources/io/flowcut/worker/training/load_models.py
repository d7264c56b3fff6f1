"""Loads models as mlflow.pyfunc, runs them on their example and on two frames, and prints their outputs' names."""

import json
import sys

import mlflow
import numpy as np
from PIL import Image

uri, frame_file, *sources = sys.argv[1:]
mlflow.set_tracking_uri(uri)
frame = np.array(Image.open(frame_file).convert("RGB"))
names = []
for source in sources:
    model = mlflow.pyfunc.load_model(source)
    for frames in model.input_example, np.stack([frame, np.roll(frame, 2, 1)])[:, :50, :70]:
        outputs = model.predict(frames)
        for promised in model.metadata.signature.outputs.inputs:
            values = outputs[promised.name]
            assert values.dtype == promised.type and np.isfinite(values).all(), (source, promised)
            assert all(a in (-1, b) for a, b in zip(promised.shape, values.shape, strict=True)), (source, promised)
    names.append(" ".join(outputs))
print(json.dumps(names))
