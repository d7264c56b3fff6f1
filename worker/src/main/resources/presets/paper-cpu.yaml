# The three stages of FlowCut (arXiv 2505.13174) for a CPU, with no download and no Python.
#
#     flowcut self-train VIDEOS --preset paper-cpu --out OUT
#
# A copy of this file works with --config. Each value says where it comes from, as in paper-experiment.yaml.

# Stage 1: masks, by normalised cuts on the features of each frame and on its motion.
flow:
  model: dis              # ours: OpenCV's DIS in the place of RAFT
features:
  model: shipped-dinov2   # ours: seven blocks of DINOv2 ViT-S/14 in the place of DINO
  size: fit294            # ours: 21x37 tokens of a 16:9 frame
  flowImage: false        # ours: motion against the camera gives far better cuts than DINOv2's features of the flow
ncut:
  alpha: 0.5              # ours: chosen on DAVIS-2016's training clips
  tau: 0.65               # ours: chosen on DAVIS-2016's training clips
  maxMasks: 3             # related: MaskCut
crf:
  enabled: true           # paper
  minScore: -1            # ours: turns off FlowCut's filter by mask quality

# Stage 2: segments of two frames whose masks match.
matching:
  maxGap: 4               # paper
  minIou: 0.5             # paper
  minMaskScore: 0         # ours: turns off FlowCut's filter by mask quality
  minTrackScore: 0        # ours: all tracks are written, since AP ranks them by their scores
assembly:
  pairsOnly: true         # paper: a segment has the matched masks and no others
  confirm: false          # ours: turns off FlowCut's checks of pseudo-labels
  minScore: 0.35          # ours: leaves out cuts of the still background, which a few videos do not average away
  valShare: 0             # ours: all videos are trained on

# Stage 3: a model learns from the segments.
network:
  backbone: dinov2        # ours: a SOLOv2 head on the frozen DINOv2, in the place of VideoMask2Former
  head: random            # ours: so the model knows only what the cuts teach it
training:
  steps: 1000             # ours
rounds:
  count: 1                # ours: one training
