package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * A model that the output of a step was computed with. The device is left out: an output of a GPU serves a step on a
 * CPU, and the other way round.
 *
 * @param name name in its card
 * @param sha256 digest of the model file, 64 hexadecimal digits
 * @param engine engine that ran it: PyTorch or OnnxRuntime, or the versions of Python and of a model's packages
 * @param precision numbers that it computes with: fp32, fp16, bf16 or int8; unknown for a model in Python
 * @param randomWeights whether its weights are random, and its outputs mean nothing
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ModelUse(String name, String sha256, String engine, String precision, boolean randomWeights) {}
