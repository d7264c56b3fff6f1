/**
 * Writes labels in the formats of other tools: YouTube-VIS, COCO, DAVIS, YOLO, CVAT, Label Studio and overlay videos.
 * It also ranks the tracks that most need a review.
 */
package io.flowcut.activities.formats.export;
