#!/bin/bash
# Trains the shipped networks from nothing but DINOv2 and public footage. The first pseudo-labels come from motion alone, and no step
# reads ground truth or the weights in the program. At the end it labels DAVIS-2017 clips with the new weights and prints their J&F.
#
#   tools/models/own_model.sh DATA DINOV2 OUT
#
# DATA has davis/, unlabelled/, footage/ and davis17/, as ../shared/data. DINOV2 is model.safetensors of facebook/dinov2-small. PYTHON
# names a Python with tools/models/requirements.txt. The weights are in OUT/weights/model, and the checkout keeps its own. A second call
# continues where the first one stopped.
set -euo pipefail
[ $# = 3 ] || { echo "usage: $0 DATA DINOV2 OUT" >&2; exit 2; }
here=$(cd "$(dirname "$0")/../.." && pwd)
tools=$here/tools/models
python=${PYTHON:-python3}
data=$1
dinov2=$2
mkdir -p "$3/weights"
out=$(cd "$3" && pwd)

# Runs a command unless it has succeeded before.
step() {
    [ ! -e "$out/$1.done" ] || return 0
    echo "$1"
    "${@:2}"
    touch "$out/$1.done"
}

# The training scripts read folders of frames. These are the parts of the two videos in which something moves.
frames() {
    "$python" - "$data/footage/$1.mp4" "$out/frames/$1" "$2" "$3" <<'EOF'
import pathlib, sys, cv2
video, folder = cv2.VideoCapture(sys.argv[1]), pathlib.Path(sys.argv[2])
folder.mkdir(parents=True, exist_ok=True)
for frame in range(int(sys.argv[4])):
    image = video.read()[1]
    if frame >= int(sys.argv[3]):
        cv2.imwrite(str(folder / f"{frame:05}.jpg"), image)
EOF
}
step cars frames cars-from-above 185 225
step people frames people-indoors 226 258

clips=("$data"/davis/JPEGImages/480p/*/ "$out"/frames/*/)
for clip in "$data"/unlabelled/*/; do
    [ -d "$data/davis/JPEGImages/480p/$(basename "$clip")" ] || clips+=("$clip")
done
label() {
    "$here/flowcut" label "${clips[@]}" --out "$out/$1" -q --set "$2"
}
heads() {
    "$python" "$tools/train_look.py" "$out/$1" --backbone "$out/backbone.bin" --out "$out/$1.bin" "${@:2}"
    "$python" "$tools/export_shipped.py" --out "$out/weights/model" objectness --backbone "$out/backbone.bin" --heads "$out/$1.bin"
}
fusion() {
    "$python" "$tools/train_fusion.py" "$out/second" --work "$out/fusion" --out "$out/fusion.onnx"
    "$python" "$tools/export_shipped.py" --out "$out/weights/model" fusion "$out/fusion.onnx"
}

step first label first features.model=motion
# The fusion network learns from cues that a test class writes.
step compile "$here/mvnw" -q -B -f "$here/pom.xml" -Plauncher test-compile -pl activities -am
step backbone "$python" "$tools/train_objectness.py" "$out/first" --dinov2 "$dinov2" --out "$out/backbone.bin"
step first-heads heads first
# From here on, Java finds the new graphs before those in the program.
export JDK_JAVA_OPTIONS="\"-Xbootclasspath/a:$out/weights\""
step second label second instances.without=fusion
step second-heads heads second --anchors "$out/first.bin"
step fusion fusion

"$here/flowcut" label "$data/davis17/Videos" --out "$out/davis17" -q
"$here/flowcut" evaluate davis --gt "$data/davis17/Annotations" --pred "$out/davis17/masks"
