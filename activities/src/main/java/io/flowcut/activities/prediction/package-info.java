/**
 * Inference with a model that FlowCut trained. It finds the model's files, and turns its outputs into the masks of
 * each frame. The default model is an ONNX graph that sees single frames, and a Mask2Former sees clips.
 */
package io.flowcut.activities.prediction;
