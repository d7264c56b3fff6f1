/**
 * The building blocks of the networks that FlowCut defines in Java, on DJL's arrays. Their weights are read from and
 * written to safetensors files.
 */
package io.flowcut.activities.models.layers;
