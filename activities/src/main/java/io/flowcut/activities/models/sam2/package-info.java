/**
 * SAM 2.1, computed on DJL's PyTorch engine from the weights that its authors publish. It proposes masks for prompts
 * and tracks an object by its memory of other frames.
 */
package io.flowcut.activities.models.sam2;
