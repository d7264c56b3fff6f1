/**
 * Scores tracks against ground truth, or compares two labellings without any. The packages below implement the official metrics of DAVIS and YouTube-VIS.
 */
package io.flowcut.activities.evaluation;
