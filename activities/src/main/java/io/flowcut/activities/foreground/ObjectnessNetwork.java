package io.flowcut.activities.foreground;

import io.flowcut.activities.natives.NativeLibraries;
import io.flowcut.activities.storage.HalfFloat;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.video.ModelUse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * How much each part of a picture looks like an object: a small network that learned from FlowCut's own labels says it by the
 * features that a {@link VisionTransformer} gives. The weights are read when they are first needed, once for the process.
 * Thread-safe.
 */
public final class ObjectnessNetwork {
    /** The transformer, and what makes the numbers that trained models see. These need the file as it is. */
    private static final String FEATURES = "objectness.bin";

    private static final String LOOK = "look.bin";
    private static final int HIDDEN = 64;
    private static final int LOOK_HIDDEN = 128;
    /**
     * Numbers of an embedding: a row, a column, two of no meaning, and how sharp it is. All parts of an object have the same one, as far
     * as the network can tell (Neven et al., Instance Segmentation by Jointly Optimizing Spatial Embeddings and Clustering
     * Bandwidth, CVPR 2019).
     */
    public static final int EMBEDDING = 5;

    /** What a hidden number is multiplied by to become a byte; nearly all lie between -8 and 8. */
    private static final float LEVELS = 16;

    /**
     * {@code y = matrix x + shift}, for each patch.
     *
     * @param columns of the matrix, along which the JIT vectorises
     */
    private record Layer(float[][] columns, float[] shift) {
        static Layer read(ByteBuffer from, int inputs, int outputs) {
            float[] matrix = HalfFloat.read(from, inputs * outputs);
            float[][] columns = new float[inputs][outputs];
            for (int i = 0; i < matrix.length; i++) {
                columns[i % inputs][i / inputs] = matrix[i];
            }
            return new Layer(columns, HalfFloat.read(from, outputs));
        }

        float[] process(float[] features) {
            int patches = features.length / columns.length;
            float[] result = new float[patches * shift.length];
            for (int patch = 0; patch < patches; patch++) {
                float[] sums = shift.clone();
                for (int f = 0; f < columns.length; f++) {
                    add(features[patch * columns.length + f], columns[f], sums);
                }
                System.arraycopy(sums, 0, result, patch * sums.length, sums.length);
            }
            return result;
        }

        private static void add(float factor, float[] column, float[] sums) {
            for (int i = 0; i < sums.length; i++) {
                sums[i] += column[i] * factor;
            }
        }
    }

    /** Two layers. */
    private record Judge(Layer hidden, Layer last) {
        static Judge read(ByteBuffer from, int outputs) {
            return new Judge(
                    Layer.read(from, VisionTransformer.WIDTH, LOOK_HIDDEN), Layer.read(from, LOOK_HIDDEN, outputs));
        }

        float[] process(float[] features) {
            float[] values = hidden.process(features);
            for (int i = 0; i < values.length; i++) {
                values[i] = Math.max(0, values[i]);
            }
            return last.process(values);
        }
    }

    private record Network(VisionTransformer features, Layer numbers, Judge look, Judge embeddings) {}

    private static final class Digest {
        static final String FEATURES = Sha256.of(ShippedWeights.read(ObjectnessNetwork.FEATURES));
        static final String ALL =
                Sha256.of((FEATURES + Sha256.of(ShippedWeights.read(LOOK))).getBytes(StandardCharsets.US_ASCII));
    }

    private static final class Loaded {
        static final Network NETWORK = load();
    }

    /**
     * What the patches of a picture show, as far as it tells objects from other things.
     *
     * @param values {@link #CHANNELS} unsigned bytes a patch, row by row; 128 is 0
     */
    public record Look(int rows, int columns, byte[] values) {
        public static final int CHANNELS = HIDDEN;
    }

    /** The weights, on whose digest alone depends what is found; they are not loaded for that. */
    public ModelUse model() {
        return new ModelUse("flowcut-objectness", Digest.ALL, "OpenBLAS", "fp32", false);
    }

    /** The digest of what makes a {@link Look}. */
    public static String digestOfLook() {
        return Digest.FEATURES;
    }

    private static Network load() {
        NativeLibraries.load();
        ByteBuffer from = ByteBuffer.wrap(ShippedWeights.read(FEATURES)).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer look = ByteBuffer.wrap(ShippedWeights.read(LOOK)).order(ByteOrder.LITTLE_ENDIAN);
        return new Network(
                new VisionTransformer(from),
                Layer.read(from, VisionTransformer.WIDTH, HIDDEN),
                Judge.read(look, 1),
                Judge.read(look, EMBEDDING));
    }

    /**
     * What a picture shows in each place.
     *
     * @param look how much it looks like an object, from 0 to 1
     * @param embeddings of the object there, {@link #EMBEDDING} numbers each
     */
    record Seen(float[] objectness, float[] embeddings) {
        static final Seen NOT_ASKED = new Seen(new float[0], new float[0]);
    }

    /** What a picture shows, on a grid of so many places. */
    Seen process(RgbImage frame, int rows, int columns, PlaneFilter filter) {
        int down = patches(frame.height(), frame);
        int across = patches(frame.width(), frame);
        float[] features = features(frame, down, across);
        float[] look = Loaded.NETWORK.look().process(VisionTransformer.normalised(features));
        for (int i = 0; i < look.length; i++) {
            look[i] = (float) (1 / (1 + Math.exp(-look[i])));
        }
        // The network says how far away they are.
        float[] embeddings = Loaded.NETWORK.embeddings().process(features);
        for (int patch = 0; patch < down * across; patch++) {
            embeddings[EMBEDDING * patch] += patch / across;
            embeddings[EMBEDDING * patch + 1] += patch % across;
        }
        return new Seen(
                filter.resize(look, across, down, 1, columns, rows), nearest(embeddings, across, down, columns, rows));
    }

    /** Those of the nearest patch: what lies between two embeddings is none. */
    private static float[] nearest(float[] embeddings, int across, int down, int columns, int rows) {
        float[] result = new float[EMBEDDING * rows * columns];
        for (int i = 0; i < rows * columns; i++) {
            int row = (2 * (i / columns) + 1) * down / (2 * rows);
            int column = (2 * (i % columns) + 1) * across / (2 * columns);
            System.arraycopy(embeddings, EMBEDDING * (row * across + column), result, EMBEDDING * i, EMBEDDING);
        }
        return result;
    }

    /** What a picture shows, for networks that learn from it. */
    public Look look(RgbImage frame) {
        int rows = patches(frame.height(), frame);
        int columns = patches(frame.width(), frame);
        float[] hidden = Loaded.NETWORK.numbers().process(features(frame, rows, columns));
        byte[] values = new byte[hidden.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (byte) Math.max(0, Math.min(255, Math.round(128 + LEVELS * hidden[i])));
        }
        return new Look(rows, columns, values);
    }

    private static int patches(int length, RgbImage frame) {
        return FrameTokens.along(length, frame.width(), frame.height(), VisionTransformer.LONGEST);
    }

    private static float[] features(RgbImage frame, int rows, int columns) {
        return Loaded.NETWORK.features().process(patches(frame, rows, columns), rows, columns);
    }

    /** The pixels of each patch, one patch after the other. */
    private static float[] patches(RgbImage frame, int rows, int columns) {
        int side = VisionTransformer.PATCH;
        byte[] pixels = PlaneFilter.pixels(frame, side * columns, side * rows);
        float[] patches = new float[pixels.length];
        for (int patch = 0, i = 0; patch < rows * columns; patch++) {
            for (int y = 0; y < side; y++) {
                int from = 3 * side * ((patch / columns * side + y) * columns + patch % columns);
                for (int x = from; x < from + 3 * side; x++, i++) {
                    patches[i] = (pixels[x] & 0xff) / 255f;
                }
            }
        }
        return patches;
    }
}
