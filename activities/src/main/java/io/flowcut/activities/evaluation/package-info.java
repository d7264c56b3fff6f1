/**
 * Scores tracks against ground truth. The packages below implement the official metrics of DAVIS and YouTube-VIS.
 */
package io.flowcut.activities.evaluation;
