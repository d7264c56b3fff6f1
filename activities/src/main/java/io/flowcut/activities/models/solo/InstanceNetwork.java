package io.flowcut.activities.models.solo;

import com.google.common.primitives.Floats;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** The {@link SoloHead} that ships with FlowCut, on the backbone of the {@link ObjectnessNetwork}. It takes images of any size. Thread-safe. */
public final class InstanceNetwork {
    /** The graph picks its instances from the patches, so it needs at least so many of them. */
    public static final int FEWEST_PATCHES = 100;

    /** The ratio of height to width of the tallest patches that it was trained on. */
    public static final double TALLEST_PATCH = 2;

    /** An instance with less objectness loses some of its score. The head alone takes shadows for objects. */
    private static final double FULL_OBJECTNESS = 0.3;

    /** Share of a mask below which a separate piece is left out. */
    private static final double SPECK = 0.06;

    private static final double EPSILON = 1e-5;

    private final ObjectnessNetwork backbone;
    private final Network<Graph> head;

    public InstanceNetwork(ModelRuntime runtime, ObjectnessNetwork backbone) {
        this.backbone = backbone;
        head = runtime.network(ShippedModel.INSTANCES);
    }

    /** The instances of an image that is divided into so many patches: disjoint masks of its size, each with its mean token as embedding. */
    public List<FrameObject> detect(RgbImage image, int rows, int columns, double minScore) {
        int height = rows * SoloHead.PATCH;
        int width = columns * SoloHead.PATCH;
        RgbImage scaled = scaled(image, width, height);
        ObjectnessNetwork.Patches patches = backbone.encode(List.of(scaled), rows, columns);
        normalise(patches.tokens());
        Tensor pixels = new ImageTensor(ShippedModel.INSTANCES.card().input()).of(List.of(scaled), height, width);
        List<Tensor> outputs = head.run(pixels.toString(), graph -> graph.run(List.of(pixels, patches.tokens())));
        MaskLogits logits = new MaskLogits(
                outputs.get(0), outputs.get(1).values(), height / SoloHead.STRIDE, width / SoloHead.STRIDE);
        widen(logits);

        // All tokens of a scene have much in common, which says nothing of an object.
        float[] usual = mean(patches.tokens(), background(patches.objectness().values(), rows, columns), rows, columns);
        List<FrameObject> instances = new ArrayList<>();
        for (FrameObject found :
                logits.masks(0, minScore, image.width(), image.height()).values()) {
            Rle mask = withoutSpecks(found.mask());
            if (mask.area() == 0) {
                continue;
            }
            float[] own = mean(patches.tokens(), mask, rows, columns);
            for (int i = 0; i < own.length; i++) {
                own[i] -= usual[i];
            }
            double share = Math.min(1, mean(patches.objectness(), mask, rows, columns)[0] / FULL_OBJECTNESS);
            instances.add(new FrameObject(mask, share * found.score()).with(null, null, Embedding.of(own)));
        }
        return instances;
    }

    private static RgbImage scaled(RgbImage image, int width, int height) {
        if (width <= image.width()) {
            return image.resized(width, height);
        }
        try (Mat pixels = PlaneFilter.mat(image.pixels(), image.width(), image.height(), 3)) {
            PlaneFilter.resize(pixels, width, height, opencv_imgproc.INTER_CUBIC);
            return new RgbImage(width, height, PlaneFilter.bytes(pixels));
        }
    }

    /** The head's pseudo-labels often lack thin limbs, so its masks are too small, and the more so the lower their score is. */
    private static void widen(MaskLogits masks) {
        int cells = masks.rows() * masks.columns();
        for (int instance = 0; instance < masks.scores().length(1); instance++) {
            float added = Floats.constrainToRange(6.2f - 7 * masks.scores().values()[instance], 0.5f, 3);
            for (int i = instance * cells; i < (instance + 1) * cells; i++) {
                masks.logits()[i] += added;
            }
        }
    }

    /** The half of the patches that has less objectness. */
    private static Rle background(float[] objectness, int rows, int columns) {
        double middle = Median.of(IntStream.range(0, objectness.length)
                .mapToDouble(i -> objectness[i])
                .toArray());
        return Rle.encode(BinaryMask.where(columns, rows, i -> objectness[i] <= middle));
    }

    private static Rle withoutSpecks(Rle mask) {
        BoxedMask boxed = BoxedMask.of(mask);
        PlaneFilter.forSmallRegions(
                boxed.inside(), SPECK * mask.area(), pixel -> boxed.inside().pixels()[pixel] = 0);
        return boxed.inFrame(mask.width(), mask.height());
    }

    /** Gives each token mean 0 and variance 1, as in training. */
    private static void normalise(Tensor tokens) {
        float[] values = tokens.values();
        int width = tokens.length(2);
        for (int first = 0; first < values.length; first += width) {
            double sum = 0;
            double squares = 0;
            for (int i = first; i < first + width; i++) {
                sum += values[i];
                squares += values[i] * values[i];
            }
            double mean = sum / width;
            double deviation = Math.sqrt(squares / width - mean * mean + EPSILON);
            for (int i = first; i < first + width; i++) {
                values[i] = (float) ((values[i] - mean) / deviation);
            }
        }
    }

    private static float[] mean(Tensor tokens, Rle mask, int rows, int columns) {
        int[] covered = new int[rows * columns];
        int across = mask.width();
        mask.forEachPixel(pixel ->
                covered[pixel / across * rows / mask.height() * columns + pixel % across * columns / across]++);
        float[] mean = new float[tokens.length(2)];
        float area = (float) mask.area();
        for (int patch = 0; patch < covered.length; patch++) {
            for (int i = 0; covered[patch] > 0 && i < mean.length; i++) {
                mean[i] += covered[patch] / area * tokens.values()[patch * mean.length + i];
            }
        }
        return mean;
    }
}
