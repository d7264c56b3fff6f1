/** Reads the labels of other tools: MOTChallenge, YOLO, COCO, YouTube-VIS, CVAT and PNG masks. It knows nothing of the videos that they belong to. */
package io.flowcut.activities.dataset.labels;
