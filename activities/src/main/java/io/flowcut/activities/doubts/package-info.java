/**
 * Looks for signs that the finished tracks of a video are wrong, without ground truth. {@link io.flowcut.activities.doubts.DoubtFinder} runs the
 * checks, and {@link io.flowcut.activities.doubts.Doubts} tells what remains of their results after a review.
 */
package io.flowcut.activities.doubts;
