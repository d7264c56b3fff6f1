/**
 * The video instance segmentation model that FlowCut trains, after Mask2Former. This package defines the network, its
 * inputs and its description on disk; the loss and the optimiser are in {@code training}.
 */
package io.flowcut.activities.models.mask2former;
