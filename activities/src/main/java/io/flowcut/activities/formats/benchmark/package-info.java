/**
 * Opens ground truth and predictions for evaluation. DAVIS folders, folders of palette PNGs and YouTube-VIS files all
 * look the same to the evaluators.
 */
package io.flowcut.activities.formats.benchmark;
