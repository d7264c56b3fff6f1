package io.flowcut.activities.foreground;

import io.flowcut.activities.storage.HalfFloat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.openblas.global.openblas_nolapack;

/**
 * The first blocks of a vision transformer (Dosovitskiy et al., ICLR 2021) with the weights of DINOv2 ViT-S/14 (Oquab et al.,
 * 2024), which learned from pictures without labels. OpenBLAS multiplies, whose last digits depend on the kind of processor.
 * Thread-safe; the weights take 70 MB.
 */
final class VisionTransformer {
    /** Features of a patch. */
    static final int WIDTH = 384;
    /** Pixels along the side of a patch. */
    static final int PATCH = 14;
    /** Patches along the longer side of a picture. */
    static final int LONGEST = 37;

    private static final int BLOCKS = 10;
    private static final int HEAD = 64;
    /** Weights that have a factor of their own. */
    private static final int GROUP = 128;

    private static final double EPSILON = 1e-6;

    private final Linear patches;
    /** Of each place in a square picture, row by row. */
    private final float[] places;
    /** Of the token for the whole picture. */
    private final float[] picture;

    private final List<Block> blocks = new ArrayList<>();

    /** {@code y = matrix x + shift}. */
    private record Linear(Matrix matrix, float[] shift) {}

    private record Block(Linear attention, Linear projection, Linear widening, Linear narrowing) {}

    /** Rows of numbers in native memory, each {@code step} numbers after the one before. */
    private record Matrix(FloatPointer numbers, int rows, int columns, int step) {
        static Matrix of(float[] numbers, int columns) {
            return new Matrix(new FloatPointer(numbers), numbers.length / columns, columns, columns);
        }

        static Matrix empty(int rows, int columns) {
            return new Matrix(new FloatPointer((long) rows * columns), rows, columns, columns);
        }

        Matrix part(int column, int width) {
            return new Matrix(numbers.getPointer(column), rows, width, step);
        }

        float[] get() {
            float[] copy = new float[rows * columns];
            numbers.get(copy);
            return copy;
        }

        /** Sets this to {@code factor left right + kept this}; {@code turned}: to the right one's transpose. */
        void multiply(float factor, Matrix left, Matrix right, boolean turned, float kept) {
            openblas_nolapack.cblas_sgemm(
                    openblas_nolapack.CblasRowMajor,
                    openblas_nolapack.CblasNoTrans,
                    turned ? openblas_nolapack.CblasTrans : openblas_nolapack.CblasNoTrans,
                    rows,
                    columns,
                    left.columns,
                    factor,
                    left.numbers,
                    left.step,
                    right.numbers,
                    right.step,
                    kept,
                    numbers,
                    step);
        }
    }

    /** @param weights little endian, as {@code tools/models/train_objectness.py} writes them */
    VisionTransformer(ByteBuffer weights) {
        // Pictures are looked at side by side. The setting holds for the process.
        openblas_nolapack.blas_set_num_threads(1);
        float[] table = HalfFloat.read(weights, 16);
        patches = linear(weights, table, 3 * PATCH * PATCH, WIDTH);
        // 4 bits, and 4 of what these leave.
        places = weights(weights, table, WIDTH, LONGEST * LONGEST);
        add(places, weights(weights, table, WIDTH, LONGEST * LONGEST));
        picture = HalfFloat.read(weights, WIDTH);
        for (int block = 0; block < BLOCKS; block++) {
            blocks.add(new Block(
                    linear(weights, table, WIDTH, 3 * WIDTH),
                    linear(weights, table, WIDTH, WIDTH),
                    linear(weights, table, WIDTH, 4 * WIDTH),
                    linear(weights, table, 4 * WIDTH, WIDTH)));
        }
    }

    private static Linear linear(ByteBuffer from, float[] table, int inputs, int outputs) {
        Matrix matrix = Matrix.of(weights(from, table, inputs, outputs), inputs);
        return new Linear(matrix, HalfFloat.read(from, outputs));
    }

    /** Of each weight there are 4 bits: its place in the table, whose number is multiplied by the factor of its group. */
    private static float[] weights(ByteBuffer from, float[] table, int columns, int rows) {
        int groups = (columns + GROUP - 1) / GROUP;
        float[] factors = HalfFloat.read(from, rows * groups);
        float[] weights = new float[rows * columns];
        for (int i = 0; i < weights.length; i += 2) {
            int pair = from.get();
            float factor = factors[i / columns * groups + i % columns / GROUP];
            weights[i] = factor * table[pair & 15];
            weights[i + 1] = factor * table[pair >> 4 & 15];
        }
        return weights;
    }

    /**
     * Features of the patches of a picture.
     *
     * @param pixels from 0 to 1, patch by patch; red, green and blue of each pixel
     * @return {@link #WIDTH} numbers a patch
     */
    float[] process(float[] pixels, int rows, int columns) {
        float[] x = embed(pixels, rows, columns);
        for (Block block : blocks) {
            // Frees at its end what is allocated in it.
            try (PointerScope scope = new PointerScope()) {
                Matrix mixed = attend(apply(block.attention(), normalised(x)));
                add(x, apply(block.projection(), mixed.get()).get());
                float[] wide = apply(block.widening(), normalised(x)).get();
                activate(wide);
                add(x, apply(block.narrowing(), wide).get());
            }
        }
        return Arrays.copyOfRange(x, WIDTH, x.length);
    }

    /** A token for the whole picture, then one for each patch: what it shows, and where it is. */
    private float[] embed(float[] pixels, int rows, int columns) {
        float[] shown;
        try (PointerScope scope = new PointerScope()) {
            shown = apply(patches, pixels).get();
        }
        float[] x = new float[WIDTH + shown.length];
        System.arraycopy(picture, 0, x, 0, WIDTH);
        for (int i = 0; i < rows * columns; i++) {
            int row = (2 * (i / columns) + 1) * LONGEST / (2 * rows);
            int column = (2 * (i % columns) + 1) * LONGEST / (2 * columns);
            for (int k = 0; k < WIDTH; k++) {
                x[(i + 1) * WIDTH + k] = shown[i * WIDTH + k] + places[(row * LONGEST + column) * WIDTH + k];
            }
        }
        return x;
    }

    private static Matrix apply(Linear by, float[] rows) {
        Matrix in = Matrix.of(rows, by.matrix().columns());
        int outputs = by.shift().length;
        float[] shifts = new float[in.rows() * outputs];
        for (int from = 0; from < shifts.length; from += outputs) {
            System.arraycopy(by.shift(), 0, shifts, from, outputs);
        }
        Matrix out = Matrix.of(shifts, outputs);
        out.multiply(1, in, by.matrix(), true, 1);
        return out;
    }

    /** Each head mixes the values of all tokens by how alike their keys are to a token's query. */
    private static Matrix attend(Matrix queriesKeysValues) {
        Matrix scores = Matrix.empty(queriesKeysValues.rows(), queriesKeysValues.rows());
        Matrix mixed = Matrix.empty(scores.rows(), WIDTH);
        float[] shares = new float[scores.rows() * scores.columns()];
        for (int head = 0; head < WIDTH; head += HEAD) {
            Matrix queries = queriesKeysValues.part(head, HEAD);
            Matrix keys = queriesKeysValues.part(WIDTH + head, HEAD);
            scores.multiply((float) (1 / Math.sqrt(HEAD)), queries, keys, true, 0);
            scores.numbers().get(shares);
            for (int i = 0; i < scores.rows(); i++) {
                softmax(shares, i * scores.columns(), scores.columns());
            }
            scores.numbers().put(shares);
            mixed.part(head, HEAD).multiply(1, scores, queriesKeysValues.part(2 * WIDTH + head, HEAD), false, 0);
        }
        return mixed;
    }

    private static void softmax(float[] values, int from, int count) {
        float most = values[from];
        for (int i = from; i < from + count; i++) {
            most = values[i] > most ? values[i] : most;
        }
        for (int i = from; i < from + count; i++) {
            values[i] = exp(values[i] - most);
        }
        float sum = 0;
        for (int i = from; i < from + count; i++) {
            sum += values[i];
        }
        float share = 1 / sum;
        for (int i = from; i < from + count; i++) {
            values[i] *= share;
        }
    }

    /** Each token with a mean of 0 and a deviation of 1. */
    static float[] normalised(float[] x) {
        float[] normalised = new float[x.length];
        for (int from = 0; from < x.length; from += WIDTH) {
            double sum = 0;
            double squares = 0;
            for (int i = from; i < from + WIDTH; i++) {
                sum += x[i];
                squares += (double) x[i] * x[i];
            }
            double mean = sum / WIDTH;
            double factor = 1 / Math.sqrt(squares / WIDTH - mean * mean + EPSILON);
            for (int i = from; i < from + WIDTH; i++) {
                normalised[i] = (float) ((x[i] - mean) * factor);
            }
        }
        return normalised;
    }

    private static void add(float[] x, float[] more) {
        for (int i = 0; i < x.length; i++) {
            x[i] += more[i];
        }
    }

    /** GELU, by its approximation (Hendrycks and Gimpel, 2016). */
    private static void activate(float[] values) {
        for (int i = 0; i < values.length; i++) {
            float x = values[i];
            values[i] = x / (1 + exp(-1.595769f * (x + 0.044715f * x * x * x)));
        }
    }

    /** e to the power of x, to three digits: (1 + y + y^2 / 2)^1024 with y = x / 1024. Java does eight of them at once. */
    private static float exp(float x) {
        float y = x / 1024;
        float power = 1 + y + 0.5f * y * y;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        power *= power;
        return power;
    }
}
