/**
 * DINOv2, computed on DJL's PyTorch engine from the weights that its authors publish. It gives the token features for
 * the normalised cut.
 */
package io.flowcut.activities.models.dinov2;
