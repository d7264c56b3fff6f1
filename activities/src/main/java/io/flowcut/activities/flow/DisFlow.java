package io.flowcut.activities.flow;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.config.FlowConfig;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Rect;
import org.bytedeco.opencv.opencv_video.DISOpticalFlow;

/**
 * Dense inverse search flow (Kroeger et al., Fast Optical Flow using Dense Inverse Search, ECCV 2016) by OpenCV,
 * on grey images. Images whose longer side exceeds {@code flow.maxSide} are reduced first; the field then
 * has the reduced size. Not thread-safe; native memory is held until {@link #close()}.
 */
public final class DisFlow implements FlowEstimator {
    /** OpenCV's pyramid needs this many pixels on the shorter side; smaller images get a border. */
    private static final int SMALLEST_SIDE = 16;

    private static final int KEPT_IMAGES = 4;

    private static final int FINE_PATCH = 4;
    private static final int FINE_STRIDE = 3;
    private static final int FINE_DESCENTS = 12;
    private static final int FAST_STRIDE = 4;
    private static final int FAST_REFINEMENTS = 4;
    private static final int FAST_DESCENTS = 12;

    private enum Preset {
        FAST,
        MEDIUM,
        FINE
    }

    private final FlowConfig config;
    private final Preset preset;
    private final DISOpticalFlow estimator;
    /** The images that were used last, in grey, the latest last: a frame is in four pairs. */
    private final Map<RgbImage, Mat> recent = new LinkedHashMap<>(KEPT_IMAGES, 1, /* accessOrder= */ true);

    public DisFlow(FlowConfig config) {
        this(config, Preset.MEDIUM);
    }

    /**
     * An estimator for small images: it looks at full resolution, where medium stops at a half, and with patches of 4
     * pixels, half as long as medium's. On 160x96 pixels it takes four times as long as medium.
     */
    public static DisFlow fine(FlowConfig config) {
        return new DisFlow(config, Preset.FINE);
    }

    /**
     * An estimator for steps that keep only {@link CoarseFlow}. It has fewer patches and iterations than medium, and takes about two thirds as long. Its fields have at most
     * {@link CoarseFlow#ESTIMATED_SIDE} pixels along the longer side.
     */
    public static DisFlow fast(FlowConfig config) {
        return new DisFlow(config, Preset.FAST);
    }

    private DisFlow(FlowConfig config, Preset preset) {
        this.config = config;
        this.preset = preset;
        estimator = DISOpticalFlow.create(DISOpticalFlow.PRESET_MEDIUM);
        if (preset == Preset.FAST) {
            estimator.setPatchStride(FAST_STRIDE);
            estimator.setGradientDescentIterations(FAST_DESCENTS);
            estimator.setVariationalRefinementIterations(FAST_REFINEMENTS);
        } else if (preset == Preset.FINE) {
            estimator.setFinestScale(0);
            estimator.setPatchSize(FINE_PATCH);
            estimator.setPatchStride(FINE_STRIDE);
            estimator.setGradientDescentIterations(FINE_DESCENTS);
        }
    }

    /** Flow between two images of the same size, in pixels of the (perhaps reduced) field. Their pixels must not change. */
    @Override
    public FlowField estimate(RgbImage fromImage, RgbImage toImage) {
        ImagePair pair = new ImagePair(fromImage, toImage);
        FrameSize size = pair.from().size().within(config.maxSide());
        // OpenCV cuts an image into as many stripes as it has threads, and the result depends on their number.
        // Frames are worked on side by side instead.
        opencv_core.setNumThreads(1);
        Mat from = prepared(pair.from(), size);
        Mat to = prepared(pair.to(), size);
        // A new Mat each time: OpenCV starts from what an old one of the same size holds.
        try (Mat flow = new Mat()) {
            estimator.calc(from, to, flow);
            return field(flow, size, preset == Preset.FAST ? size.within(CoarseFlow.ESTIMATED_SIDE) : size);
        }
    }

    private Mat prepared(RgbImage image, FrameSize size) {
        Mat grey = recent.computeIfAbsent(image, any -> grey(image, size));
        if (recent.size() > KEPT_IMAGES) {
            Iterator<Mat> oldest = recent.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
        return grey;
    }

    private Mat grey(RgbImage image, FrameSize size) {
        try (Mat grey = PlaneFilter.mat(image.pixels(), image.width(), image.height(), 3)) {
            opencv_imgproc.cvtColor(grey, grey, opencv_imgproc.COLOR_RGB2GRAY);
            if (preset == Preset.FAST) {
                PlaneFilter.downsample(grey, size);
            } else {
                PlaneFilter.resize(grey, size.width(), size.height(), opencv_imgproc.INTER_AREA);
            }
            int right = Math.max(0, SMALLEST_SIDE - size.width());
            int below = Math.max(0, SMALLEST_SIDE - size.height());
            Mat framed = new Mat();
            opencv_core.copyMakeBorder(grey, framed, 0, below, 0, right, opencv_core.BORDER_REPLICATE);
            return framed;
        }
    }

    /** Without the border, and at the wanted size. */
    private static FlowField field(Mat flow, FrameSize size, FrameSize wanted) {
        try (Rect image = new Rect(0, 0, size.width(), size.height());
                Mat inside = flow.apply(image);
                Mat copy = PlaneFilter.downsample(inside, wanted).clone()) {
            return new FlowField(wanted.width(), wanted.height(), PlaneFilter.floats(copy))
                    .times((float) wanted.width() / size.width(), (float) wanted.height() / size.height());
        }
    }

    @Override
    public boolean sideBySide() {
        return true;
    }

    @Override
    public String identity() {
        return "dis-" + preset.name().toLowerCase(Locale.ROOT) + "-opencv-" + opencv_core.CV_VERSION + "-side"
                + config.maxSide();
    }

    @Override
    public void close() {
        estimator.close();
        recent.values().forEach(Mat::close);
    }
}
