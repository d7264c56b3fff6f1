package io.flowcut.activities.training.input;

import io.flowcut.activities.image.PlaneFilter;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Point2f;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/** Rotates an image and its labels anticlockwise about their centre, in place. */
record Rotation(double degrees, int width, int height) {

    /** @param grey the level of the corners that the image no longer covers */
    void applyToImage(byte[] rgb, byte grey) {
        apply(rgb, 3, opencv_imgproc.INTER_LINEAR, Byte.toUnsignedInt(grey));
    }

    /** The corners get the label 0. */
    void applyToLabels(byte[] labels) {
        apply(labels, 1, opencv_imgproc.INTER_NEAREST, 0);
    }

    private void apply(byte[] values, int channels, int interpolation, int fill) {
        try (Mat given = PlaneFilter.mat(values, width, height, channels);
                Point2f centre = new Point2f((width - 1) / 2f, (height - 1) / 2f);
                Mat matrix = opencv_imgproc.getRotationMatrix2D(centre, degrees, 1);
                Size size = new Size(width, height);
                Scalar border = Scalar.all(fill);
                Mat rotated = new Mat()) {
            opencv_imgproc.warpAffine(given, rotated, matrix, size, interpolation, opencv_core.BORDER_CONSTANT, border);
            rotated.data().get(values, 0, width * height * channels);
        }
    }
}
