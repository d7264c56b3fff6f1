/**
 * Optical flow between neighbouring frames, by OpenCV's DIS or by a network such as RAFT. It also estimates the
 * camera's motion and stores flow at full and at coarse resolution.
 */
package io.flowcut.activities.flow;
