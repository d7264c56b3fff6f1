/**
 * The metrics of YouTube-VIS: average precision and recall of tracks. Tracks are matched by their spatio-temporal IoU.
 */
package io.flowcut.activities.evaluation.ytvis;
