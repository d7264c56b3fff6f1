/** The metrics of multi-object tracking, for boxes and for masks, as TrackEval computes them. */
package io.flowcut.activities.evaluation.mot;
