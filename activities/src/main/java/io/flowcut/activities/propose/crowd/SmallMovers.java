package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import java.util.List;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.MatVector;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Finds what moves and is too small for the optical flow. Coarse, median-filtered flow follows the camera and parallax, but not a small object. So what
 * differs from both an earlier and a later frame, after these are warped by that flow, is a small mover or noise.
 */
final class SmallMovers {
    /** Larger frames are reduced to this longer side. The lengths below are in pixels of the reduced frame. */
    private static final int LONGEST_SIDE = 1920;

    private static final double SMOOTHING = 2.5;
    /** The side of the square whose mean change is the local noise. It is high on water and foliage. */
    private static final int SURROUNDINGS = 121;
    /** The radius within which the pieces of a mover are joined. */
    private static final int JOINED = 3;

    /** The change, relative to the local noise, that some pixel of a mover exceeds. All its pixels exceed half of it. */
    private static final double SEED = 3;

    private static final int MEDIAN_SIDE = 5;
    private static final int MEDIAN_PASSES = 3;

    /** The strongest so many are kept. */
    private static final int MOST = 64;

    /** @param flow from the frame that is searched to this one */
    record Neighbour(RgbImage image, FlowField flow) {}

    private SmallMovers() {}

    /** The movers of a frame, the strongest first. One that changes twice as much as it must has the score 0.5. */
    static List<FrameObject> find(RgbImage frame, List<Neighbour> neighbours) {
        if (neighbours.isEmpty()) {
            return List.of();
        }
        FrameSize size = frame.size().within(LONGEST_SIDE);
        try (Mat own = PlaneFilter.image(frame, size.width(), size.height());
                Mat change = unexplained(own, neighbours.get(0));
                Mat noise = new Mat();
                Mat ratio = new Mat();
                Size bySigma = new Size(0, 0);
                Size surroundings = new Size(SURROUNDINGS, SURROUNDINGS)) {
            for (Neighbour neighbour : neighbours.subList(1, neighbours.size())) {
                try (Mat other = unexplained(own, neighbour)) {
                    opencv_core.min(change, other, change);
                }
            }
            change.convertTo(change, opencv_core.CV_32F);
            opencv_imgproc.GaussianBlur(change, change, bySigma, SMOOTHING);
            opencv_imgproc.blur(change, noise, surroundings);
            noise.convertTo(noise, -1, 2, 1);
            // In tenths, so that a byte holds it.
            opencv_core.divide(change, noise, ratio, 10, opencv_core.CV_8U);
            Plane strength = Plane.of(ratio);
            return Peaks.of(strength, strength.above(10 * SEED / 2).closed(JOINED), 10 * SEED, MOST).stream()
                    .map(peak -> new FrameObject(peak.region(), 1 - 10 * SEED / peak.height()))
                    .map(mover -> mover.resized(frame.width(), frame.height()))
                    .toList();
        }
    }

    /** How far each pixel lies outside the colours within one pixel of its place in another frame; 0 where it has no place there. */
    private static Mat unexplained(Mat own, Neighbour other) {
        try (Mat image = PlaneFilter.image(other.image(), own.cols(), own.rows());
                Mat places = backgroundPlaces(other.flow(), own.cols(), own.rows());
                Mat warped = own.clone();
                Mat above = new Mat();
                Mat below = new Mat();
                Mat none = new Mat();
                Scalar unused = new Scalar()) {
            opencv_imgproc.remap(
                    image, warped, places, none, opencv_imgproc.INTER_LINEAR, opencv_core.BORDER_TRANSPARENT, unused);
            opencv_imgproc.dilate(warped, above, none);
            opencv_imgproc.erode(warped, below, none);
            opencv_core.subtract(own, above, above);
            opencv_core.subtract(below, own, below);
            opencv_core.max(above, below, above);
            return largestChannel(above);
        }
    }

    private static Mat largestChannel(Mat colours) {
        try (MatVector channels = new MatVector()) {
            opencv_core.split(colours, channels);
            Mat largest = new Mat();
            opencv_core.max(channels.get(0), channels.get(1), largest);
            opencv_core.max(largest, channels.get(2), largest);
            return largest;
        }
    }

    /** For each pixel of an image of this size, where the flow of the background leads. */
    private static Mat backgroundPlaces(FlowField flow, int width, int height) {
        Mat places = PlaneFilter.mat(flow.vectors(), flow.width(), flow.height(), 2);
        PlaneFilter.resize(places, (flow.width() + 1) / 2, (flow.height() + 1) / 2, opencv_imgproc.INTER_AREA);
        for (int pass = 0; pass < MEDIAN_PASSES; pass++) {
            opencv_imgproc.medianBlur(places, places, MEDIAN_SIDE);
        }
        FloatPointer values = new FloatPointer(PlaneFilter.resize(places, width, height, opencv_imgproc.INTER_LINEAR)
                .data());
        float across = (float) width / flow.width();
        float down = (float) height / flow.height();
        float[] row = new float[2 * width];
        for (int y = 0; y < height; y++) {
            values.position((long) y * row.length).get(row);
            for (int x = 0; x < width; x++) {
                row[2 * x] = x + across * row[2 * x];
                row[2 * x + 1] = y + down * row[2 * x + 1];
            }
            values.put(row);
        }
        return places;
    }
}
