package io.flowcut.activities.flow;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.config.FlowConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;
import org.bytedeco.opencv.opencv_video.DISOpticalFlow;

/**
 * Dense inverse search flow (Kroeger et al., Fast Optical Flow using Dense Inverse Search, ECCV 2016) by OpenCV, preset
 * medium or finer, on grey images. Images whose longer side exceeds {@code flow.maxSide} are reduced first; the field then
 * has the reduced size. Not thread-safe; native memory is held until {@link #close()}.
 */
public final class DisFlow implements FlowEstimator {
    /** OpenCV's pyramid needs this many pixels on the shorter side; smaller images get a border. */
    private static final int SMALLEST_SIDE = 16;

    private static final int KEPT_IMAGES = 4;

    private static final int FINE_PATCH = 4;
    private static final int FINE_STRIDE = 3;
    private static final int FINE_DESCENTS = 12;

    private final FlowConfig config;
    private final boolean fine;
    private final DISOpticalFlow estimator;
    private final Mat colour = new Mat();
    private final Mat grey = new Mat();
    /** The images that were used last, the latest first: a frame is in four pairs. */
    private final Deque<Prepared> recent = new ArrayDeque<>();

    private record Prepared(RgbImage image, Mat grey) {}

    public DisFlow(FlowConfig config) {
        this(config, false);
    }

    /**
     * An estimator for small images: it looks at full resolution, where medium stops at a half, and with patches of 4
     * pixels, half as long as medium's. On 160x96 pixels it takes four times as long as medium.
     */
    public static DisFlow fine(FlowConfig config) {
        return new DisFlow(config, true);
    }

    private DisFlow(FlowConfig config, boolean fine) {
        this.config = config;
        this.fine = fine;
        estimator = DISOpticalFlow.create(DISOpticalFlow.PRESET_MEDIUM);
        if (fine) {
            estimator.setFinestScale(0);
            estimator.setPatchSize(FINE_PATCH);
            estimator.setPatchStride(FINE_STRIDE);
            estimator.setGradientDescentIterations(FINE_DESCENTS);
        }
    }

    /** Flow between two images of the same size, in pixels of the (perhaps reduced) field. Their pixels must not change. */
    @Override
    public FlowField estimate(RgbImage fromImage, RgbImage toImage) {
        int width = fromImage.width();
        int height = fromImage.height();
        if (toImage.width() != width || toImage.height() != height) {
            throw new IllegalArgumentException("images of different size: " + width + "x" + height + " and "
                    + toImage.width() + "x" + toImage.height());
        }
        double scale = Math.min(1, config.maxSide() / (double) Math.max(width, height));
        int reducedWidth = Math.max(1, (int) Math.round(width * scale));
        int reducedHeight = Math.max(1, (int) Math.round(height * scale));
        // OpenCV cuts an image into as many stripes as it has threads, and the result depends on their number.
        // Frames are worked on side by side instead.
        opencv_core.setNumThreads(1);
        Mat from = prepared(fromImage, reducedWidth, reducedHeight);
        Mat to = prepared(toImage, reducedWidth, reducedHeight);
        // A new Mat each time: OpenCV starts from what an old one of the same size holds.
        try (Mat flow = new Mat()) {
            estimator.calc(from, to, flow);
            return new FlowField(reducedWidth, reducedHeight, vectors(flow, reducedWidth, reducedHeight));
        }
    }

    private Mat prepared(RgbImage image, int width, int height) {
        for (Iterator<Prepared> kept = recent.iterator(); kept.hasNext(); ) {
            Prepared one = kept.next();
            if (one.image().pixels() == image.pixels()) {
                kept.remove();
                recent.addFirst(one);
                return one.grey();
            }
        }
        Mat target =
                recent.size() < KEPT_IMAGES ? new Mat() : recent.removeLast().grey();
        prepare(image, width, height, target);
        recent.addFirst(new Prepared(image, target));
        return target;
    }

    private void prepare(RgbImage image, int width, int height, Mat target) {
        colour.create(image.height(), image.width(), opencv_core.CV_8UC3);
        colour.data().put(image.pixels());
        opencv_imgproc.cvtColor(colour, grey, opencv_imgproc.COLOR_RGB2GRAY);
        if (width != image.width() || height != image.height()) {
            try (Mat reduced = new Mat();
                    Size size = new Size(width, height)) {
                opencv_imgproc.resize(grey, reduced, size, 0, 0, opencv_imgproc.INTER_AREA);
                reduced.copyTo(grey);
            }
        }
        int right = Math.max(0, SMALLEST_SIDE - width);
        int below = Math.max(0, SMALLEST_SIDE - height);
        opencv_core.copyMakeBorder(grey, target, 0, below, 0, right, opencv_core.BORDER_REPLICATE);
    }

    private static float[] vectors(Mat flow, int width, int height) {
        float[] vectors = new float[2 * width * height];
        try (FloatPointer data = new FloatPointer(flow.data())) {
            int stride = (int) flow.step1();
            for (int row = 0; row < height; row++) {
                data.position((long) row * stride);
                data.get(vectors, row * 2 * width, 2 * width);
            }
        }
        return vectors;
    }

    @Override
    public boolean sideBySide() {
        return true;
    }

    @Override
    public String identity() {
        return (fine ? "dis-fine-opencv-" : "dis-medium-opencv-") + opencv_core.CV_VERSION + "-side" + config.maxSide();
    }

    @Override
    public void close() {
        estimator.close();
        colour.close();
        grey.close();
        recent.forEach(one -> one.grey().close());
    }
}
