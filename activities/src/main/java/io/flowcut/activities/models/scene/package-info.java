/**
 * The model of one scene: a small U-Net that learns from a few labelled frames in minutes. Each pixel of an object votes for the object's centre.
 * Network and grouping are exported as one ONNX file, which is all that inference needs.
 */
package io.flowcut.activities.models.scene;
