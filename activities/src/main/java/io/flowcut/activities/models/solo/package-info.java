/**
 * The default trained model: a head after SOLOv2 on a frozen DINOv2. The head is trained on DJL's PyTorch engine. Backbone, head and
 * non-maximum suppression are exported as one ONNX file, which is all that inference needs.
 */
package io.flowcut.activities.models.solo;
