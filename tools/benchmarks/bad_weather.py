"""Adds weather, or the faults of a camera, to the fixed cameras of long_recordings.py.

    bad_weather.py RECORDINGS OUT [KIND...] --cameras 2 --seed 0

Each kind gets a folder in OUT, with recordings of 320x180 and their events. So `long_recordings.py score OUT/KIND
clips.csv` tells how many of the selected clips show an object. Weather comes and goes, and is in front of the objects.
Faults leave the events alone.
"""

import argparse
import csv
import subprocess
from collections.abc import Callable
from pathlib import Path

import cv2
import numpy as np

WIDTH, HEIGHT, RATE = 320, 180, 25
ROWS, COLUMNS = np.mgrid[:HEIGHT, :WIDTH].astype(np.float32)
Random = np.random.Generator
# Takes a frame, its time in seconds, and the strength of the weather from 0 to 1.
Effect = Callable[[np.ndarray, float, float], np.ndarray]


def noise(random: Random, grain: int) -> np.ndarray:
    coarse = random.standard_normal((HEIGHT // grain + 2, WIDTH // grain + 2)).astype(np.float32)
    return cv2.resize(coarse, (WIDTH, HEIGHT), interpolation=cv2.INTER_CUBIC)


def warped(image: np.ndarray, across: np.ndarray | float, down: np.ndarray | float) -> np.ndarray:
    x, y = (COLUMNS + across).astype(np.float32), (ROWS + down).astype(np.float32)
    return cv2.remap(image, x, y, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT)


def blended(frame: np.ndarray, other: np.ndarray | float, opacity: np.ndarray) -> np.ndarray:
    return np.asarray(frame + (other - frame) * opacity.clip(0, 1)[..., None])


def wind(random: Random) -> Effect:
    leaves = np.array([40, 100, 50], np.float32) + 35 * (noise(random, 3) + noise(random, 9))[..., None]
    x, y = random.choice([35, 285]), random.uniform(30, 150)
    bush = (np.hypot(COLUMNS - x, ROWS - y) + 9 * noise(random, 10) < 50).astype(np.float32)

    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        sway = 5 * strength * np.sin(5 * time + ROWS / 20 + COLUMNS / 35)
        return blended(frame, warped(leaves, sway, sway / 3), warped(bush, sway, sway / 3))

    return effect


def flag(random: Random) -> Effect:
    x, y = random.uniform(20, 250), random.uniform(10, 60)
    cloth = ((x < COLUMNS) & (x + 45 > COLUMNS) & (y < ROWS) & (y + 27 > ROWS)).astype(np.float32)
    stripes = np.where(((ROWS - y) // 9 % 2 == 0)[..., None], [40, 40, 200], [230, 230, 230]).astype(np.float32)

    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        wave = strength * (COLUMNS - x).clip(0, 45) / 7 * np.sin(9 * time - COLUMNS / 7)
        return blended(frame, warped(stripes, 0, wave), warped(cloth, 0, wave))

    return effect


def water(random: Random) -> Effect:
    ripples = [noise(random, 4), noise(random, 5)]

    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        waves = warped(ripples[0], 0, 9 * time) + warped(ripples[1], 14 * time, 0)
        glitter = 60 * strength * (waves - 1).clip(0) * (ROWS > 135)
        return np.asarray(warped(frame, 2 * strength * waves * (ROWS > 135), 0) + glitter[..., None])

    return effect


def streaks(random: Random, most: int, lengths: tuple[int, int], widths: tuple[int, int], blur: float) -> Effect:
    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        opacity = np.zeros((HEIGHT, WIDTH), np.float32)
        angle = 1.4 + 0.4 * np.sin(time / 5)
        for _ in range(random.poisson(most * strength)):
            x, y, length = random.uniform(0, WIDTH), random.uniform(0, HEIGHT), random.uniform(*lengths)
            end = (int(x + length * np.cos(angle)), int(y + length * np.sin(angle)))
            cv2.line(opacity, (int(x), int(y)), end, random.uniform(0.3, 0.9), int(random.integers(*widths)))
        return blended(frame, 245, cv2.GaussianBlur(opacity, (0, 0), blur))

    return effect


def specks(random: Random, most: int, speed: float, wobble: float) -> Effect:
    """Bright dots that can be followed from frame to frame."""
    starts, sizes = random.uniform(0, 1, (most, 2)) * (WIDTH, HEIGHT), random.uniform(1, 3.5, most)
    phases = random.uniform(0, 7, (most, 2))

    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        opacity = np.zeros((HEIGHT, WIDTH), np.float32)
        places = starts + time * speed * sizes[:, None] * (0.3, 1) + wobble * np.sin(time * phases + phases)
        for (x, y), size in zip((places % (WIDTH, HEIGHT))[: int(most * strength)], sizes, strict=False):
            cv2.circle(opacity, (int(x), int(y)), round(size), 0.9, -1)
        return blended(frame, 250, cv2.GaussianBlur(opacity, (0, 0), 0.8))

    return effect


def veil(random: Random, level: float, grain: int, speed: float) -> Effect:
    layers = [noise(random, grain), noise(random, grain // 2)]

    def effect(frame: np.ndarray, time: float, strength: float) -> np.ndarray:
        density = warped(layers[0], speed * time, 0) + 0.5 * warped(layers[1], 1.4 * speed * time, speed * time / 3)
        return blended(frame, level, 0.6 * strength * (density - 0.7).clip(0, 1))

    return effect


def faults(random: Random, kinds: list[str]) -> Effect:
    """Each period of seven seconds begins with a fault of three."""
    order = random.permutation(kinds)

    def effect(frame: np.ndarray, time: float, _: float) -> np.ndarray:
        kind, row = order[int(time / 7) % len(order)], 60 + int(time / 7) * 37 % 70
        match kind if time % 7 < 3 else "":
            case "grey":
                frame[:] = 128
            case "smear":
                frame[row:] = frame[row]
            case "no signal":
                screen = np.full(frame.shape, (160, 20, 10), np.uint8)
                frame[:] = cv2.putText(screen, "NO SIGNAL", (115, 95), cv2.FONT_HERSHEY_SIMPLEX, 0.5, (255, 255, 255))
            case "static":
                frame[:] = random.uniform(0, 255, (HEIGHT, WIDTH, 1))
            case "green":
                frame[row:] = (0, 135, 0)
            case "bars":
                frame[:] = 190 * ((COLUMNS // 40).astype(int)[..., None] >> np.arange(3) & 1)
        return frame

    return effect


KINDS: dict[str, Callable[[Random], Effect]] = {
    "clear": lambda _: lambda frame, _time, _strength: frame,
    "wind": wind,
    "drizzle": lambda random: streaks(random, 7, (6, 40), (3, 9), 2),
    "snow": lambda random: specks(random, 40, 18, 3),
    "mist": lambda random: veil(random, 225, 40, 60),
    "lost-signal": lambda random: faults(random, ["grey", "smear"]),
    "rain": lambda random: streaks(random, 40, (10, 30), (1, 3), 0.6),
    "insects": lambda random: specks(random, 5, 0, 30),
    "shadows": lambda random: veil(random, 0, 60, 90),
    "water": water,
    "flag": flag,
    "other-faults": lambda random: faults(random, ["no signal", "static", "green", "bars"]),
}


def film(source: Path, target: Path, effect: Effect, spared: list[tuple[float, float]], phase: float) -> None:
    reader = cv2.VideoCapture(str(source))
    command = f"ffmpeg -v error -y -f rawvideo -pix_fmt bgr24 -s {WIDTH}x{HEIGHT} -r {RATE} -i - -preset veryfast"
    with subprocess.Popen([*command.split(), "-pix_fmt", "yuv420p", str(target)], stdin=subprocess.PIPE) as encoder:
        assert encoder.stdin
        for number in range(int(reader.get(cv2.CAP_PROP_FRAME_COUNT))):
            time = number / RATE
            frame = cv2.resize(reader.read()[1], (WIDTH, HEIGHT), interpolation=cv2.INTER_AREA).astype(np.float32)
            if not any(start - 1 <= time <= end + 1 for start, end in spared):
                frame = effect(frame, time, float(np.clip(0.6 + 0.8 * np.sin(time / 6 + phase), 0, 1)))
            encoder.stdin.write(frame.clip(0, 255).astype(np.uint8).tobytes())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("recordings", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("kinds", nargs="*", choices=list(KINDS))
    parser.add_argument("--cameras", type=int, default=2)
    parser.add_argument("--seed", type=int, default=0)
    given = parser.parse_args()
    events = list(csv.DictReader((given.recordings / "events.csv").read_text().splitlines()))
    cameras = sorted((given.recordings / "Videos").glob("fixed-*.mp4"))
    for kind in given.kinds or KINDS:
        random = np.random.default_rng([given.seed, list(KINDS).index(kind)])
        folder = given.out / kind / "Videos"
        folder.mkdir(parents=True, exist_ok=True)
        rows = []
        for index in random.permutation(len(cameras))[: given.cameras]:
            own = [event for event in events if event["path"] == cameras[index].name]
            times = [(float(event["start"]), float(event["end"])) for event in own]
            spared = times if kind in ("lost-signal", "other-faults") else []
            film(cameras[index], folder / cameras[index].name, KINDS[kind](random), spared, random.uniform(0, 7))
            rows += own
        with (folder.parent / "events.csv").open("w", newline="") as file:
            writer = csv.DictWriter(file, list(events[0]))
            writer.writeheader()
            writer.writerows(rows)


if __name__ == "__main__":
    main()
