#!/bin/bash
# Trains the shipped instance network on FlowCut's own pseudo-labels of public footage. No step reads ground truth.
#
#   tools/models/own_instances.sh DATA OUT
#
# DATA has davis/, unlabelled/ and footage/, as ../shared/data. PYTHON names a Python with tools/models/requirements.txt. The network is
# in OUT/weights/model, and the checkout keeps its own. A second call continues where the first one stopped.
set -euo pipefail
[ $# = 2 ] || { echo "usage: $0 DATA OUT" >&2; exit 2; }
here=$(cd "$(dirname "$0")/../.." && pwd)
python=${PYTHON:-python3}
out=$2

# All subjects get as many frames, and people twice as many.
[ -d "$out/clips" ] || "$python" - "$1" "$out" <<'EOF'
import pathlib, shutil, sys, cv2
data, out = map(pathlib.Path, sys.argv[1:])
clips = out / "clips.unfinished"
subjects = {path.name: path for part in ("unlabelled", "davis/JPEGImages/480p") for path in (data / part).glob("*/")}
for name, path in subjects.items():
    frames = sorted(path.glob("*.jpg"))
    parts = {name: frames[:24]}
    if name in ("breakdance-flare", "dance-jump", "hike", "hockey", "kite-walk", "lucia", "tennis"):
        parts[name + "-2"] = sorted((data / "unlabelled" / name).glob("*.jpg"))[-24:]
    for part, files in parts.items():
        (clips / part).mkdir(parents=True, exist_ok=True)
        for file in files:
            shutil.copy(file, clips / part)
moving = {"cars-from-above": [(185, 225)], "people-indoors": [(66, 96), (226, 258), (425, 445), (508, 540)]}
for name, ranges in moving.items():
    video = cv2.VideoCapture(str(data / "footage" / f"{name}.mp4"))
    for frame in range(ranges[-1][1]):
        image = video.read()[1]
        for first, end in ranges:
            if first <= frame < end:
                (clips / f"{name}-{first}").mkdir(exist_ok=True)
                cv2.imwrite(str(clips / f"{name}-{first}" / f"{frame:05}.jpg"), image)
clips.rename(out / "clips")
EOF

"$here/flowcut" label "$out"/clips/*/ --out "$out/labels" -q --set instances.coarseOnly=true
"$here/flowcut" dataset assemble "$out/labels" --out "$out/dataset" --set assembly.valShare=0
"$here/flowcut" train --data "$out/dataset" --out "$out/training" --set training.recipe=0 \
    --set network.head=random --set network.width=512 --set network.height=288
"$python" "$here/tools/models/export_shipped.py" --out "$out/weights/model" instances "$out/training/model"
