/** Holds the predictions of several models against one ground truth, and finds the frames that show their errors. */
package io.flowcut.activities.evaluation.comparison;
