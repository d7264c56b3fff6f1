/**
 * Refines instances with SAM 2.1. FlowCut's tracks are the prompts; SAM tracks each object through key frames, and
 * optical flow carries its masks to the frames between them.
 */
package io.flowcut.activities.segment.sam;
