package io.flowcut.activities.models.solo;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.stream.IntStream;

/** The {@link SoloHead} that ships with FlowCut, on the backbone of the {@link ObjectnessNetwork}. It takes images of any size. Thread-safe. */
public final class InstanceNetwork {
    /** The graph picks its instances from the patches, so it needs at least so many of them. */
    public static final int FEWEST_PATCHES = 100;

    /** Added to the logits of masks. Its pseudo-labels often lack thin limbs, so the head is too unsure of them. */
    private static final float GENEROSITY = 1;

    private static final double EPSILON = 1e-5;

    private final ObjectnessNetwork backbone;
    private final Network<Graph> head;

    public InstanceNetwork(ModelRuntime runtime, ObjectnessNetwork backbone) {
        this.backbone = backbone;
        head = runtime.network(ShippedModel.INSTANCES);
    }

    /** How many images {@link #detect} best gets. */
    public BatchSize batch() {
        return Detector.batch(backbone.network());
    }

    /**
     * The instances of each of images that are divided into so many patches: disjoint masks of its size, each with its mean token as
     * embedding. The backbone takes them together; the head, which is small, takes one at a time.
     */
    public List<List<FrameObject>> detect(List<RgbImage> images, int rows, int columns, double minScore) {
        Tensor tokens = backbone.tokens(images, rows, columns);
        return IntStream.range(0, images.size())
                .mapToObj(i -> detect(images.get(i), tokens.item(i), rows, columns, minScore))
                .toList();
    }

    private List<FrameObject> detect(RgbImage image, Tensor tokens, int rows, int columns, double minScore) {
        normalise(tokens);
        int height = rows * SoloHead.PATCH;
        int width = columns * SoloHead.PATCH;
        RgbImage scaled = image.resized(width, height);
        Tensor pixels = new ImageTensor(ShippedModel.INSTANCES.card().input()).of(List.of(scaled), height, width);
        List<Tensor> outputs = head.run(pixels.toString(), graph -> graph.run(List.of(pixels, tokens)));
        float[] logits = outputs.get(1).values();
        for (int i = 0; i < logits.length; i++) {
            logits[i] += GENEROSITY;
        }
        float[] usual = mean(tokens, Rle.full(columns, rows), rows, columns);
        return new MaskLogits(outputs.get(0), logits, height / SoloHead.STRIDE, width / SoloHead.STRIDE)
                .masks(0, minScore, image.width(), image.height()).values().stream()
                        .map(object -> {
                            // All tokens of a scene have much in common, which says nothing of an object.
                            float[] own = mean(tokens, object.mask(), rows, columns);
                            for (int i = 0; i < own.length; i++) {
                                own[i] -= usual[i];
                            }
                            return object.with(null, null, Embedding.of(own));
                        })
                        .toList();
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
