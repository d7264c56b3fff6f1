# The three stages of FlowCut (arXiv 2505.13174), for a GPU. docs/paper.md says how to get the networks.
#
#     flowcut self-train VIDEOS --preset paper-experiment --out OUT
#
# A copy of this file works with --config. Each value says where it comes from:
#
#     paper    the paper, as far as its abstract and published summaries tell
#     related  the method that is named, since the paper's value is not known
#     ours     FlowCut's own choice

# Stage 1: masks, by normalised cuts on the features of each frame and of the image of its flow.
footage:
  autoStride: false       # ours: these four turn off FlowCut's clean-up of footage
  skipIdle: false         # ours
  cropBars: false         # ours
  ignoreOverlays: false   # ours
flow:
  model: raft-large       # paper: RAFT. Ours: torchvision's large model, with 20 updates
  stride: 1               # ours
  maxSide: 854            # ours: DAVIS's size; LOCATE has 848
features:
  model: dino-vits8       # paper: DINO. Ours: ViT-S/8; MaskCut has ViT-B/8, and LOCATE ViT-B/16
  size: 480x480           # related: MaskCut
ncut:
  alpha: 0.7              # related: LOCATE
  tau: 0.2                # ours: between MaskCut's 0.15 and LOCATE's 0.35
  maxMasks: 3             # related: MaskCut
  minArea: 0.01           # related: MaskCut
crf:
  enabled: true           # paper
  iterations: 10          # related: MaskCut, as are the kernels
  maxSide: 1280           # ours: YouTube-VIS is refined at its full size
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
  minScore: 0             # ours: turns off FlowCut's filter by mask quality
  valShare: 0             # ours: all videos are trained on

# Stage 3: a video instance segmentation model learns from the segments.
network:
  published: true         # paper: VideoMask2Former. Its sizes and optimizer are those of train's preset r50
  backbone: resnet50      # paper
  weights: cutler-r50     # related: VideoCutLER starts from CutLER's Mask2Former
  queries: 100            # related: VideoMask2Former
  width: 640              # ours
  height: 384             # ours
training:
  steps: 80000            # related: VideoCutLER
  batch: 4                # ours: what passes through one GPU at a time
  accumulation: 4         # related: VideoCutLER's 16 clips a step
  learningRate: 0.00002   # related: VideoCutLER
  validationSteps: 0      # ours: no video is held back
  checkpointSteps: 500    # ours
rounds:
  count: 1                # ours: one training
prediction:
  minScore: 0.3           # ours; VideoCutLER keeps the 10 best queries of a video
