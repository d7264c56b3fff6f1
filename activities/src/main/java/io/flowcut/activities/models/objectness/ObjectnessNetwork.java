package io.flowcut.activities.models.objectness;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ReleasedWeights;
import io.flowcut.activities.models.store.ShippedModel;
import java.util.List;

/**
 * The objectness and the instance embedding of each patch of a frame. The network is the first blocks of DINOv2 ViT-S/14
 * (Oquab et al., 2024) with small heads that were self-trained on FlowCut's pseudo-labels. Thread-safe.
 *
 * @param checkpoint the digest of the weights that its descriptors come from. Trained models record it, and work with any export of those weights
 */
public record ObjectnessNetwork(Network<Graph> network, String checkpoint) {
    /**
     * Numbers of an instance embedding: a row, a column, two of no meaning, and how sharp it is. All parts of an object have the same
     * one, as far as the network can tell (Neven et al., Instance Segmentation by Jointly Optimizing Spatial Embeddings and Clustering
     * Bandwidth, CVPR 2019).
     */
    public static final int EMBEDDING = 5;

    private static final ModelCard CARD = ShippedModel.OBJECTNESS.card();

    /** The checkpoint of the shipped network. */
    public static final String SHIPPED = CARD.origin().weightsSha256().orElseThrow();

    /** The number of patches in the frames that the heads were trained on. */
    private static final int PATCHES = 640;

    /** A small frame is enlarged only until a patch has so many of its pixels along a side. */
    private static final double FINEST = 9;
    /** What a number of a descriptor is multiplied by to become a byte; nearly all lie between -8 and 8. */
    private static final float LEVELS = 16;

    /**
     * What the network predicts for each place of a grid.
     *
     * @param objectness from 0 to 1
     * @param embeddings {@link #EMBEDDING} numbers each
     */
    public record Prediction(float[] objectness, float[] embeddings) {
        public static final Prediction NONE = new Prediction(new float[0], new float[0]);
    }

    public ObjectnessNetwork(ModelRuntime runtime) {
        this(runtime, ShippedModel.OBJECTNESS);
    }

    public ObjectnessNetwork(ModelRuntime runtime, ShippedModel model) {
        this(runtime.network(model), model.card().origin().weightsSha256().orElseThrow());
    }

    /** The prediction for a frame, on a grid of so many places. */
    public Prediction process(RgbImage frame, int rows, int columns) {
        int down = patches(frame.height(), frame);
        int across = patches(frame.width(), frame);
        List<Tensor> outputs = run(List.of(frame), down, across);
        float[] offsets = outputs.get(2).values();
        float[] embeddings = new float[EMBEDDING * rows * columns];
        // Those of the nearest patch: what lies between two embeddings is none.
        for (int i = 0; i < rows * columns; i++) {
            int row = (2 * (i / columns) + 1) * down / (2 * rows);
            int column = (2 * (i % columns) + 1) * across / (2 * columns);
            System.arraycopy(offsets, EMBEDDING * (row * across + column), embeddings, EMBEDDING * i, EMBEDDING);
            embeddings[EMBEDDING * i] += row;
            embeddings[EMBEDDING * i + 1] += column;
        }
        return new Prediction(PlaneFilter.resize(outputs.get(1).values(), across, down, 1, columns, rows), embeddings);
    }

    public PatchDescriptors descriptors(RgbImage frame) {
        int rows = patches(frame.height(), frame);
        int columns = patches(frame.width(), frame);
        float[] descriptors = run(List.of(frame), rows, columns).get(3).values();
        byte[] values = new byte[descriptors.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (byte) Math.max(0, Math.min(255, Math.round(128 + LEVELS * descriptors[i])));
        }
        return new PatchDescriptors(rows, columns, values);
    }

    private int patches(int side, RgbImage frame) {
        if (checkpoint.equals(ReleasedWeights.CHECKPOINT)) {
            return Math.max(
                    1, Math.round((float) side * ReleasedWeights.LONGEST / Math.max(frame.width(), frame.height())));
        }
        double patch = Math.max(FINEST, Math.sqrt((double) frame.width() * frame.height() / PATCHES));
        return (int) Math.max(1, Math.round(side / patch));
    }

    /** The backbone's tokens (images, patches, numbers) of images that are divided into so many patches. */
    public Tensor tokens(List<RgbImage> images, int rows, int columns) {
        return encode(images, rows, columns).tokens();
    }

    /** Both have the shape (images, patches, numbers). */
    public record Patches(Tensor tokens, Tensor objectness) {}

    public Patches encode(List<RgbImage> images, int rows, int columns) {
        List<Tensor> outputs = run(images, rows, columns);
        long patches = (long) rows * columns;
        return new Patches(
                new Tensor(
                        new long[] {images.size(), patches, CARD.dimension()},
                        outputs.get(0).values()),
                new Tensor(
                        new long[] {images.size(), patches, 1}, outputs.get(1).values()));
    }

    /** Tokens, objectness, offsets and descriptors, each (frames, patches, numbers). */
    private List<Tensor> run(List<RgbImage> frames, int rows, int columns) {
        NativeLibraries.load();
        int width = CARD.patch() * columns;
        int height = CARD.patch() * rows;
        // By area also where the frame is enlarged, as in training; ImageTensor would interpolate.
        List<RgbImage> scaled =
                frames.stream().map(frame -> frame.resized(width, height)).toList();
        return TensorNetwork.outputs(network, List.of(new ImageTensor(CARD.input()).of(scaled, height, width)));
    }
}
