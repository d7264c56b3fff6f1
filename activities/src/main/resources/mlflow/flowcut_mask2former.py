"""Runs a VideoMask2Former that FlowCut trained, as MLflow's flavour python_function.

The network reads the same model.json and model.safetensors as FlowCut does, so the folder holds its weights once. It is
more than an ONNX file can hold, since its input includes OpenCV's optical flow. Images are (frames, rows, columns,
channels) throughout. The classes of the Java package `mask2former` explain the parts of the same names.
"""

import json
from pathlib import Path
from typing import Any

import cv2
import numpy as np
import onnxruntime
from numpy.lib.stride_tricks import sliding_window_view
from numpy.typing import NDArray
from safetensors.numpy import load_file

Array = NDArray[Any]

MEAN = np.array([0.485, 0.456, 0.406], np.float32)
DEVIATION = np.array([0.229, 0.224, 0.225], np.float32)
EPSILON = 1e-5
GROUP_CHANNELS = 8
LEVELS = 3
POINTS = 4
PATCH = 14
# As in ObjectnessNetwork.java: the patches of a frame, and the fewest pixels along the side of a patch.
PATCHES = 640
FINEST = 9


def resized(image: Array, height: int, width: int) -> Array:
    """An image of bytes at another size: area means along a side that shrinks, linear along one that grows."""
    across = cv2.INTER_AREA if width < image.shape[1] else cv2.INTER_LINEAR
    down = cv2.INTER_AREA if height < len(image) else cv2.INTER_LINEAR
    # OpenCV takes area means of four channels at most.
    planes = (cv2.resize(p, (width, len(p)), interpolation=across) for p in np.moveaxis(image.astype(np.float32), 2, 0))
    values = np.dstack([cv2.resize(plane, (width, height), interpolation=down) for plane in planes])
    return (values + 0.5).astype(np.uint8)


def without_camera(flow: Array) -> Array:
    """A flow field less the homography that most of it follows."""
    height, width, _ = flow.shape
    pixels = np.dstack(np.meshgrid(np.arange(width), np.arange(height))).astype(np.float32)
    step = max(2, max(width, height) // 54)
    grid = np.s_[step // 2 :: step, step // 2 :: step]
    source, target = pixels[grid].reshape(-1, 1, 2), (pixels + flow)[grid].reshape(-1, 1, 2)
    tolerance = max(width, height) / 432
    camera, _ = cv2.findHomography(source, target, cv2.RANSAC, tolerance)
    if camera is None:
        return flow
    for _ in range(3):
        errors = np.linalg.norm(cv2.perspectiveTransform(source, camera) - target, axis=(1, 2))
        inliers = errors < max(tolerance / 2, 2.5 * float(np.median(errors)))
        better, _ = cv2.findHomography(source[inliers], target[inliers])
        camera = camera if better is None else better
    return pixels + flow - cv2.perspectiveTransform(pixels, camera)


def motion(frames: Array) -> Array:
    """What moves against the camera: its direction, with the length compressed, and the logarithm of its length."""
    channels = np.zeros(frames.shape, np.float32)
    if len(frames) == 1:
        return channels
    estimator: Any = cv2.DISOpticalFlow.create(cv2.DISOPTICAL_FLOW_PRESET_MEDIUM)
    estimator.setFinestScale(0)
    estimator.setPatchSize(4)
    estimator.setPatchStride(3)
    estimator.setGradientDescentIterations(12)
    grey = [cv2.cvtColor(frame, cv2.COLOR_RGB2GRAY) for frame in frames]
    for t in range(len(frames)):
        direction = -1 if t == len(frames) - 1 else 1
        flow = direction * without_camera(estimator.calc(grey[t], grey[t + direction], None))
        length = np.linalg.norm(flow, axis=-1, keepdims=True)
        channels[t] = np.concatenate([flow / np.hypot(0.5, length), np.log1p(length)], -1)
    return channels


def descriptors(objectness: Any, frame: Array, height: int, width: int) -> Array:
    """The patch descriptors of a frame at a size, rounded to bytes as they were in training."""
    patch = max(FINEST, (frame.shape[0] * frame.shape[1] / PATCHES) ** 0.5)
    rows, columns = (max(1, int(side / patch + 0.5)) for side in frame.shape[:2])
    image = cv2.resize(frame, (PATCH * columns, PATCH * rows), interpolation=cv2.INTER_AREA)
    feed = {objectness.get_inputs()[0].name: image.transpose(2, 0, 1)[None].astype(np.float32) / 255}
    patches = objectness.run(None, feed)[3].reshape(rows, columns, -1)
    levels = np.clip(np.round(128 + 16 * patches), 0, 255)
    return (resized(levels, height, width).astype(np.float32) - 128) / 32


def relu(values: Array) -> Array:
    return np.maximum(values, 0)


def softmax(values: Array) -> Array:
    powers = np.exp(values - values.max(-1, keepdims=True))
    return powers / powers.sum(-1, keepdims=True)


def standardised(values: Array, axes: tuple[int, ...]) -> Array:
    mean = values.mean(axes, np.float64, keepdims=True)
    variance = values.var(axes, np.float64, keepdims=True)
    return ((values - mean) / np.sqrt(variance + EPSILON)).astype(np.float32)


def windows(images: Array, size: int, stride: int) -> Array:
    """The square around every pixel that the stride reaches, as two further axes; zeros lie outside."""
    border = (size // 2, size // 2)
    padded = np.pad(images, ((0, 0), border, border, (0, 0)))
    return sliding_window_view(padded, (size, size), (1, 2))[:, ::stride, ::stride]


def scaled(images: Array, like: Array) -> Array:
    """Images at the size of others: bilinear, with antialiasing."""
    for axis in 1, 2:
        before, after = images.shape[axis], like.shape[axis]
        centres = (np.arange(after)[:, None] + 0.5) * before / after - 0.5
        taps = relu(1 - np.abs(np.arange(before) - centres) / max(1, before / after))
        taps = (taps / taps.sum(1, keepdims=True)).astype(np.float32)
        images = np.moveaxis(np.tensordot(taps, images, (1, axis)), 0, axis)
    return images


def subsampled(images: Array, like: Array) -> Array:
    """The same without antialiasing, to a size that is smaller by an even factor."""
    frames, height, width, _ = like.shape
    factor = images.shape[1] // height
    centre = slice(factor // 2 - 1, factor // 2 + 1)
    return images.reshape(frames, height, factor, width, factor, -1)[:, :, centre, :, centre].mean((2, 4))


def position_codes(frames: int, height: int, width: int, channels: int, *, in_time: bool = True) -> Array:
    """Sines and cosines of the frame, row and column of each token: (tokens, channels)."""

    def along(length: int, count: int) -> Array:
        numbers = np.arange(count)
        angles = 2 * np.pi * np.arange(1, length + 1)[:, None] / length / 10_000 ** (2 * (numbers // 2) / count)
        return np.where(numbers % 2 == 0, np.sin(angles), np.cos(angles))

    rows, columns = np.broadcast_arrays(along(height, channels // 2)[:, None], along(width, channels // 2))
    codes = in_time * along(frames, channels)[:, None, None] + np.concatenate([rows, columns], -1)
    return codes.reshape(-1, channels).astype(np.float32)


def sampled(image: Array, points: Array) -> Array:
    """Bilinear samples of (rows, columns, heads, C) at x and y in pixels, (tokens, heads, points, 2); 0 outside."""
    height, width, heads, _ = image.shape
    head = np.arange(heads)[:, None]
    total = np.zeros((*points.shape[:-1], image.shape[-1]), np.float32)
    for corner in (0, 0), (0, 1), (1, 0), (1, 1):
        pixel = np.floor(points).astype(int) + corner
        inside = pixel.clip(0, (width - 1, height - 1))
        share = ((1 - np.abs(points - pixel)) * (pixel == inside)).prod(-1, keepdims=True)
        total += share * image[inside[..., 1], inside[..., 0], head]
    return total


class Mask2Former:
    def __init__(self, folder: Path) -> None:
        self.config = json.loads((folder / "model.json").read_text())["network"]
        self.published = self.config.get("published", False)
        self.weights = load_file(folder / "model.safetensors")
        self.objectness = onnxruntime.InferenceSession(folder / "objectness.onnx") if self.config["look"] else None

    def predict(self, frames: Array, params: dict[str, Any] | None = None) -> dict[str, Array]:
        """The scores (queries) and mask logits (queries, frames, rows, columns) of one clip of RGB frames."""
        return self.decode_masks(*self.decode_pixels(self.backbone(frames)))

    def has(self, name: str) -> bool:
        return f"{name}.weight" in self.weights

    def dense(self, name: str, values: Array) -> Array:
        return values @ self.weights[f"{name}.weight"].T + self.weights[f"{name}.bias"]

    def convolution(self, name: str, images: Array, stride: int = 1) -> Array:
        kernel = self.weights[f"{name}.weight"]
        products = np.tensordot(windows(images, kernel.shape[-1], stride), kernel, ((3, 4, 5), (1, 2, 3)))
        return products + self.weights.get(f"{name}.bias", 0)

    def affine(self, name: str, values: Array) -> Array:
        return values * self.weights[f"{name}.weight"] + self.weights[f"{name}.bias"]

    def layer_norm(self, name: str, values: Array) -> Array:
        return self.affine(name, standardised(values, (-1,)))

    def group_norm(self, name: str, images: Array, groups: int) -> Array:
        grouped = images.reshape(len(images), -1, groups, images.shape[-1] // groups)
        return self.affine(name, standardised(grouped, (1, 3)).reshape(images.shape))

    def backbone_norm(self, name: str, images: Array) -> Array:
        if f"{name}.running_mean" not in self.weights:
            return self.group_norm(name, images, images.shape[-1] // GROUP_CHANNELS)
        deviation = np.sqrt(self.weights[f"{name}.running_var"] + EPSILON)
        return self.affine(name, (images - self.weights[f"{name}.running_mean"]) / deviation)

    def feed_forward(self, name: str, values: Array) -> Array:
        return self.dense(f"{name}.linear2", relu(self.dense(f"{name}.linear1", values)))

    def block(self, name: str, images: Array, stride: int) -> Array:
        # A bottleneck has its stride in the middle.
        strides = (1, stride, 1) if self.has(f"{name}.conv3") else (stride, 1)
        values = images
        for i, step in enumerate(strides, 1):
            values = self.backbone_norm(f"{name}.bn{i}", self.convolution(f"{name}.conv{i}", values, step))
            values = relu(values) if i < len(strides) else values
        if self.has(f"{name}.downsample.0"):
            images = self.backbone_norm(
                f"{name}.downsample.1", self.convolution(f"{name}.downsample.0", images, stride)
            )
        return relu(values + images)

    def backbone(self, frames: Array) -> list[Array]:
        """The features at the strides 2, 4, 8, 16 and 32."""
        height, width = self.config["height"], self.config["width"]
        images = np.stack([resized(frame, height, width) for frame in frames])
        values = self.convolution("backbone.conv1", (images.astype(np.float32) / 255 - MEAN) / DEVIATION, 2)
        if self.config["motion"]:
            values += self.convolution("backbone.motion", motion(images), 2)
        features = [relu(self.backbone_norm("backbone.bn1", values))]
        values = windows(features[0], 3, 2).max((-2, -1))
        for stage in range(1, 5):
            number = 0
            while self.has(f"backbone.layer{stage}.{number}.conv1"):
                values = self.block(f"backbone.layer{stage}.{number}", values, 2 if stage > 1 and number == 0 else 1)
                number += 1
            if stage == 1 and self.objectness:
                cells = np.stack([descriptors(self.objectness, frame, height // 4, width // 4) for frame in frames])
                values += self.convolution("backbone.look", cells)
            features.append(values)
        return features

    def deformable_attention(self, name: str, tokens: Array, queries: Array, sizes: list[tuple[int, int]]) -> Array:
        """Each token of a frame attends to a few points around its own place in every level."""
        count, heads = len(tokens), self.config["heads"]
        offsets = self.dense(f"{name}.sampling_offsets", queries).reshape(count, heads, LEVELS, POINTS, 2)
        shares = softmax(self.dense(f"{name}.attention_weights", queries).reshape(count, heads, -1))
        shares = shares.reshape(count, heads, LEVELS, POINTS, 1)
        grids = [np.meshgrid((np.arange(w) + 0.5) / w, (np.arange(h) + 0.5) / h) for h, w in sizes]
        centres = np.concatenate([np.dstack(grid).reshape(-1, 1, 1, 2) for grid in grids])
        values = np.split(self.dense(f"{name}.value_proj", tokens), np.cumsum([h * w for h, w in sizes]))
        parts = []
        for level, (height, width) in enumerate(sizes):
            points = centres * (width, height) - 0.5 + offsets[:, :, level]
            samples = sampled(values[level].reshape(height, width, heads, -1), points)
            parts.append((samples * shares[:, :, level]).sum(2))
        return self.dense(f"{name}.output_proj", np.sum(parts, 0).reshape(count, -1))

    def encode(self, levels: list[Array]) -> list[Array]:
        """The deformable encoder, on the levels from fine to coarse."""
        frames, channels = len(levels[0]), self.config["channels"]
        sizes = [(level.shape[1], level.shape[2]) for level in levels]
        codes = zip(sizes, self.weights["pixels.encoder.level_embed"], strict=True)
        in_time = not self.published
        places = np.concatenate([position_codes(1, *size, channels, in_time=in_time) + code for size, code in codes])
        tokens = np.concatenate([level.reshape(frames, -1, channels) for level in levels], 1)
        for i in range(self.config["encoderLayers"]):
            name = f"pixels.encoder.layer{i}"
            attended = np.stack([self.deformable_attention(name, frame, frame + places, sizes) for frame in tokens])
            tokens = self.layer_norm(f"{name}.norm1", tokens + attended)
            tokens = self.layer_norm(f"{name}.norm2", tokens + self.feed_forward(name, tokens))
        parts = np.split(tokens, np.cumsum([h * w for h, w in sizes[:-1]]), 1)
        return [part.reshape(level.shape) for part, level in zip(parts, levels, strict=True)]

    def projection(self, name: str, images: Array) -> Array:
        channels = self.config["channels"]
        groups = max(1, min(32, channels // GROUP_CHANNELS))
        values = self.convolution(f"pixels.{name}.conv", images)
        return self.group_norm(f"pixels.{name}.norm", values, groups if channels % groups == 0 else 1)

    def decode_pixels(self, features: list[Array]) -> tuple[list[Array], Array, Array]:
        """The levels that the queries attend to, from coarse to fine; the features of masks; and the foreground."""
        levels = [self.projection(f"lateral{i}", features[i]) for i in range(1, 5)]
        if "pixels.encoder.level_embed" in self.weights:
            levels[1:] = self.encode(levels[1:])
        for i in (0,) if self.published else (2, 1, 0):
            levels[i] = relu(self.projection(f"output{i + 1}", levels[i] + scaled(levels[i + 1], levels[i])))
        fine = levels[0]
        if self.config["fineMasks"]:
            lateral = self.projection("lateral0", features[0])
            fine = relu(lateral + scaled(fine, lateral))
        foreground = np.zeros(1, np.float32) if self.published else self.convolution("pixels.foreground", fine)
        return levels[:0:-1], self.convolution("pixels.masks", fine), foreground

    def attention(self, name: str, queries: Array, keys: Array, values: Array, bias: Array | float = 0) -> Array:
        q, k, v = (
            self.dense(f"{name}.{part}", tokens).reshape(len(tokens), self.config["heads"], -1).swapaxes(0, 1)
            for part, tokens in (("query", queries), ("key", keys), ("value", values))
        )
        mixed = softmax(q @ k.swapaxes(1, 2) / q.shape[-1] ** 0.5 + bias) @ v
        return self.dense(f"{name}.out", mixed.swapaxes(0, 1).reshape(queries.shape))

    def masks(self, queries: Array, features: Array, foreground: Array) -> Array:
        code = self.dense("masks.mask_embed0", self.layer_norm("masks.norm", queries))
        for i in 1, 2:
            code = self.dense(f"masks.mask_embed{i}", relu(code))
        return features @ code.T + foreground

    def decode_masks(self, levels: list[Array], features: Array, foreground: Array) -> dict[str, Array]:
        queries, places = self.weights["masks.query_feat"], self.weights["masks.query_embed"]
        reduced = subsampled if self.published else scaled
        for i in range(self.config["layers"]):
            name, level = f"masks.layer{i}", levels[i % LEVELS]
            tokens = level.reshape(-1, level.shape[-1]) + self.weights["masks.level_embed"][i % LEVELS]
            outside = reduced(self.masks(queries, features, foreground), level).reshape(len(tokens), -1).T < 0
            # A query whose mask is empty looks everywhere.
            bias = np.float32(-3e4) * (outside & ~outside.all(1, keepdims=True))
            keys = tokens + position_codes(*level.shape)
            seen = self.attention(f"{name}.cross", queries + places, keys, tokens, bias)
            queries = self.layer_norm(f"{name}.cross_norm", queries + seen)
            seen = self.attention(f"{name}.self", queries + places, queries + places, queries)
            queries = self.layer_norm(f"{name}.self_norm", queries + seen)
            queries = self.layer_norm(f"{name}.norm", queries + self.feed_forward(name, queries))
        scores = softmax(self.dense("masks.class_embed", self.layer_norm("masks.norm", queries)))[:, 0]
        return {"scores": scores, "maskLogits": np.moveaxis(self.masks(queries, features, foreground), -1, 0)}


def _load_pyfunc(folder: str) -> Mask2Former:
    """MLflow calls this by its name."""
    return Mask2Former(Path(folder))
