#!/bin/bash
# Trains the objectness heads and the fusion network on FlowCut's pseudo-labels, with no human annotation, exports them into the
# program, and scores the new labels. 75 minutes on two cores.
#
#   tools/own_model.sh DATA OUT
#
# DATA has davis/, unlabelled/, unlabelled_truth/ and second/, as ../shared/data; OUT must not be there yet. PYTHON names a Python with
# tools/models/requirements.txt. The weights are then in the program of this checkout.
set -euo pipefail
here=$(cd "$(dirname "$0")/.." && pwd)
tools=$here/tools/models
python=${PYTHON:-python3}
data=$1
out=$2
[ ! -e "$out" ] || { echo "$out is there already" >&2; exit 2; }

# Of the known clips, unlabelled/ has the rest. The other sequences there are whole.
known=("$data"/davis/JPEGImages/480p/*/)
rest=()
whole=()
for clip in "$data"/unlabelled/*/; do
    if [ -d "$data/davis/JPEGImages/480p/$(basename "$clip")" ]; then rest+=("$clip"); else whole+=("$clip"); fi
done
"$here/flowcut" label "${known[@]}" --out "$out/known" -q
"$here/flowcut" label "${rest[@]}" --out "$out/rest" -q
"$here/flowcut" label "${whole[@]}" --out "$out/whole" -q

"$python" "$tools/train_look.py" "$out/known" "$out/rest" "$out/whole" --out "$tools/weights/look.bin"
"$python" "$tools/export_shipped.py" objectness
# The fusion learns from cues that have the new objectness.
(cd "$here" && ./mvnw -q -B -Plauncher test-compile -pl activities -am)
"$python" "$tools/train_fusion.py" "$out/known" "$out/rest" --work "$out/fusion" --out "$out/fusion.onnx"
"$python" "$tools/export_shipped.py" fusion "$out/fusion.onnx"

# The launcher builds the program again with the new weights.
score() {
    "$here/flowcut" label "${@:3}" --out "$out/new-$1" -q
    "$here/flowcut" evaluate tracks --gt "$data/$2" --pred "$out/new-$1/masks"
}
score known davis "${known[@]}"
score whole unlabelled_truth "${whole[@]}"
score second second "$data/second/JPEGImages"
