/**
 * The building blocks of the networks that FlowCut defines in Java, on DJL's arrays. Their weights are read from and
 * written to safetensors files, and some of them can be exported as ONNX.
 */
package io.flowcut.activities.models.layers;
