package io.flowcut.activities.flow;

import com.google.common.collect.Streams;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;
import java.util.Optional;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_video.VariationalRefinement;

/**
 * A network's flow, fitted to the images by the variational refinement with which DIS ends (Brox et al., High Accuracy Optical Flow Estimation Based on a
 * Theory for Warping, ECCV 2004). FlowCut believes motion where the flow explains the images, and where it leads back to its start. The local errors of a
 * network count against both. Not thread-safe.
 */
public final class VariationalFlow implements FlowEstimator {
    /** To be raised when the same fields and images give others. */
    private static final int VERSION = 1;
    /** From coarse to fine, and up to the half size at which DIS stops too. */
    private static final int[] REDUCTIONS = {4, 2};
    /** Sides below this are not reduced further. */
    private static final int SMALLEST_SIDE = 8;

    private final FlowEstimator network;
    private final VariationalRefinement refinement = VariationalRefinement.create();

    /** @param network closed with this */
    public VariationalFlow(FlowEstimator network) {
        this.network = network;
    }

    @Override
    public FlowField estimate(RgbImage from, RgbImage to) {
        return estimateAll(List.of(new ImagePair(from, to))).get(0);
    }

    @Override
    public List<FlowField> estimateAll(List<ImagePair> pairs) {
        return Streams.zip(pairs.stream(), network.estimateAll(pairs).stream(), this::refine)
                .toList();
    }

    private FlowField refine(ImagePair pair, FlowField estimated) {
        opencv_core.setNumThreads(1);
        FlowField flow = estimated;
        for (int reduction : REDUCTIONS) {
            FrameSize size = new FrameSize(
                    Math.max(SMALLEST_SIDE, estimated.width() / reduction),
                    Math.max(SMALLEST_SIDE, estimated.height() / reduction));
            try (Mat from = grey(pair.from(), size);
                    Mat to = grey(pair.to(), size);
                    Mat field = PlaneFilter.mat(flow.resized(size).vectors(), size.width(), size.height(), 2)) {
                refinement.calc(from, to, field);
                flow = new FlowField(size.width(), size.height(), PlaneFilter.floats(field));
            }
        }
        return flow.resized(estimated.size());
    }

    private static Mat grey(RgbImage image, FrameSize size) {
        Mat grey = PlaneFilter.downsample(image, size);
        opencv_imgproc.cvtColor(grey, grey, opencv_imgproc.COLOR_RGB2GRAY);
        return grey;
    }

    @Override
    public int batch(int width, int height) {
        return network.batch(width, height);
    }

    @Override
    public String identity() {
        return network.identity() + "-variational-" + VERSION + "-opencv-" + opencv_core.CV_VERSION;
    }

    @Override
    public Optional<ModelUse> model() {
        return network.model();
    }

    @Override
    public void close() {
        refinement.close();
        network.close();
    }
}
