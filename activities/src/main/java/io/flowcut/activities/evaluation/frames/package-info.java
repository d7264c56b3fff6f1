/** Scores models frame by frame, and decides which is better: for {@code flowcut compare}, for validation and for the contest with the champion. */
package io.flowcut.activities.evaluation.frames;
