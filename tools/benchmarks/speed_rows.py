"""The rows of speed.py, and their baselines. Case in speed_case.py explains the placeholders."""

import shutil
from collections.abc import Callable
from functools import partial
from pathlib import Path

from measure import Cost
from speed_case import Case, Work
from speed_inputs import ANNOTATED, FIXED, FULL_HD, MOVING, PEOPLE, RECORDING, SCENE, SIZES, Clip
from speed_servers import Service, click, copy_of, name_track, open_review, video_id

FFMPEG = "ffmpeg -v error -nostdin -i {video}"
REFERENCE = "{python} {shared}/reference"
LABEL = "{flowcut} label {video} --out {out}"
BUSY = f"{LABEL} --detector {{shared}}/tools/busy_model.py"
COCO_EVALUATION = """import sys
from pycocotools import coco, cocoeval
truth = coco.COCO(sys.argv[1])
found = truth.loadRes([one | dict(score=1) for one in truth.dataset['annotations']])
evaluation = cocoeval.COCOeval(truth, found)
evaluation.evaluate()
evaluation.accumulate()"""
SERVICE = Service()


def steps(template: str, *counts: int) -> Callable[[Case], Cost]:
    """A command in which STEPS depends on the size."""
    return lambda case: case.time(template.replace("STEPS", str(counts[SIZES.index(case.size)])))


def on_copy(labels: str, template: str) -> Callable[[Case], Cost]:
    """A command that changes {out}, which starts as a copy of another row's output."""

    def run(case: Case) -> Cost:
        copy_of(labels, case)
        return case.time(template)

    return run


def prompted(case: Case) -> Cost:
    left, top = case.clip.width // 3, case.clip.height // 4
    (case.folder / f"{video_id(case)}.txt").write_text(f"1,1,{left},{top},{left},{2 * top},1,-1,-1,-1\n")
    return case.time(f"{LABEL} --prompts {{folder}}/{video_id(case)}.txt")


def plain_detect(case: Case) -> Cost:
    shutil.copyfile(case.benchmark.shared / "tools/busy_model.py", case.folder / "model.py")
    return case.time(f"{REFERENCE}/plain_detect.py {{folder}} {{out}} {{video}}")


def plain_head(case: Case) -> Cost:
    # The script also predicts a set of clips, which is empty here.
    (case.folder / "Annotations").mkdir()
    Path(str(case["out"])).mkdir()
    backbone = "{root}/activities/src/main/resources/model/objectness/model.onnx"
    return steps(f"{REFERENCE}/plain_head.py {backbone} {{folder}} {{annotated}} {{out}} STEPS", 3, 75)(case)


def decoding(clip: Clip) -> str:
    return f"decode-{Path(clip.source).stem}"


BASELINES = {
    **{
        decoding(clip): Work("FFmpeg decodes", clip, f"{FFMPEG} -f null -")
        for clip in (FIXED, MOVING, PEOPLE, FULL_HD, RECORDING, ANNOTATED, SCENE)
    },
    "fixed_tracker": Work("`fixed_tracker.py`", FIXED, f"{REFERENCE}/fixed_tracker.py {{out}} {{video}}"),
    "plain_detect": Work("`plain_detect.py`", FULL_HD, plain_detect),
    "plain_head": Work("`plain_head.py`", ANNOTATED, plain_head),
    "plain_predict": Work(
        "`plain_predict.py`", ANNOTATED, f"{REFERENCE}/plain_predict.py {{train}}/model/model.onnx {{out}} {{video}}"
    ),
    "jpeg": Work("FFmpeg writes JPEG", FULL_HD, f"{FFMPEG} -q:v 3 {{folder}}/%05d.jpg"),
    "x264": Work("FFmpeg encodes, `veryfast`", FULL_HD, f"{FFMPEG} -preset veryfast {{out}}.mp4"),
    "pycocotools": Work("pycocotools", FULL_HD, f'{{python}} -c "{COCO_EVALUATION}" {{export-coco}}.json'),
}


def row(title: str, clip: Clip, run: str | Callable[[Case], Cost], baseline: str = "") -> Work:
    return Work(title, clip, run, baseline or decoding(clip))


def export(name: str, ending: str = "", baseline: str = "") -> Work:
    run = f"{{flowcut}} export {{python-packed}} --format {name} --out {{out}}{ending}"
    return row(f"`export --format {name}`", FULL_HD, run, baseline)


def evaluate(kind: str, labels: str, baseline: str = "") -> Work:
    return row(f"`evaluate {kind}`", FULL_HD, f"{{flowcut}} evaluate {kind} --gt {labels} --pred {labels}", baseline)


def workflow(name: str, **request: object) -> Callable[[Case], Cost]:
    return partial(SERVICE.workflow, name, request)


# 105 and 75 steps are a twentieth of the defaults of FlowCut and of plain_head.py.
TRAIN = steps("{flowcut} train --data {assemble} --out {out} --set training.steps=STEPS", 4, 105)
SELF_TRAIN = steps("{flowcut} self-train {video} --scene --out {out} --set training.steps=STEPS", 5, 100)
PACKED = {"detector.model": "busy", "dataset.layout": "packed"}

# The workflows come last, since their servers would run beside the other rows.
ROWS = {
    "select": row("`select`", RECORDING, "{flowcut} select {video} --clips 4 --seconds 3 --out {out}"),
    "fixed": row("`label`, a fixed camera", FIXED, LABEL, "fixed_tracker"),
    "moving": row("`label`, a moving camera", MOVING, LABEL),
    "clusters": row("`label --clusters 2` after that", MOVING, on_copy("moving", f"{LABEL} --clusters 2")),
    "best": row("`label --preset best`", PEOPLE, f"{LABEL} --preset best"),
    "paper": row("`label --preset paper-cpu`", PEOPLE, f"{LABEL} --preset paper-cpu"),
    "detr": row("`label --detector detr-resnet-50`", PEOPLE, f"{LABEL} --detector detr-resnet-50 --classes person"),
    "prompts": row("`label --prompts`, one box", PEOPLE, prompted),
    "python-files": row("`label`, a model in Python", FULL_HD, BUSY, "plain_detect"),
    "python-packed": row("the same with `--layout packed`", FULL_HD, f"{BUSY} --layout packed", "plain_detect"),
    "review-open": row("review: start, and show a frame", FULL_HD, partial(open_review, "python-files")),
    "review-name": row("review: name a track, until all is written", FULL_HD, partial(name_track, "python-files")),
    "review-click": row("review: a click in a new frame", FULL_HD, partial(click, "python-packed")),
    "export-yolo": export("yolo", baseline="jpeg"),
    "export-mp4": export("mp4", ".mp4", "x264"),
    "export-coco": export("coco", ".json"),
    "export-cvat": export("cvat", ".zip"),
    "export-table": export("table"),
    "import": row(
        "`import`", FULL_HD, on_copy("python-packed", "{flowcut} import {export-cvat}.zip --into {out} --approve")
    ),
    "evaluate-ytvis": evaluate("ytvis", "{python-files}/annotations.json", "pycocotools"),
    "evaluate-mot": evaluate("mot --masks", "{python-files}/masks", "pycocotools"),
    "assemble-labels": row("`dataset assemble` of labels", FIXED, "{flowcut} dataset assemble {fixed} --out {out}"),
    "assemble": row(
        "`dataset assemble` of COCO images",
        ANNOTATED,
        "{flowcut} dataset assemble {annotated}/taught --out {out} --set assembly.valShare=0",
    ),
    "train": row("`train`, 4 and 105 steps", ANNOTATED, TRAIN, "plain_head"),
    "predict": row("`predict`", ANNOTATED, "{flowcut} predict {video} --model {train} --out {out}", "plain_predict"),
    "self-train": row("`self-train --scene`, 5 and 100 steps", SCENE, SELF_TRAIN),
    "api-python": row(
        "workflow `LabelVideos`, a model in Python, packed",
        FULL_HD,
        workflow("LabelVideos", inputs=["{video}"], settings=PACKED),
        "plain_detect",
    ),
    "api-assemble": row("workflow `AssembleDataset`", FIXED, workflow("AssembleDataset", labels=["{fixed}"])),
}
