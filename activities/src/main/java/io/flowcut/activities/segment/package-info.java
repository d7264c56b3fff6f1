/**
 * Makes the final masks of what was proposed: by a CRF, by SAM, or from the boxes and masks of key frames.
 */
package io.flowcut.activities.segment;
