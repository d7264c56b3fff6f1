/**
 * DINOv2, computed on DJL's PyTorch engine from the weights that its authors publish. It gives the token features for
 * the normalised cut, and can be exported as the backbone of a trained model.
 */
package io.flowcut.activities.models.dinov2;
