/**
 * The types that steps hand to each other: masks and their encodings, boxes, the objects of a frame, tracks and segments.
 */
package io.flowcut.activities.objects;
