/**
 * Optical flow: its fields, OpenCV's DIS, the camera's motion, and the step that stores flow at full and at coarse resolution.
 */
package io.flowcut.activities.flow;
