/**
 * Loads OpenBLAS, OpenCV and FFmpeg once, in a fixed order. A library that does not load is reported in one line. They are
 * unpacked into the user's cache.
 */
package io.flowcut.activities.base.natives;
