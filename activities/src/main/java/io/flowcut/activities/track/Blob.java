package io.flowcut.activities.track;

import com.google.common.primitives.Shorts;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Pixels of a frame with their colours: one object, or several that touch. Not empty, and immutable. */
public record Blob(short[] columns, short[] rows, byte[] colours, Box box, Ellipse ellipse) {
    private static final int CHANNELS = 3;
    private static final int LEVELS = 256;

    /** The bins of each channel in an embedding. */
    private static final int BINS = 8;

    private static Blob of(short[] columns, short[] rows, byte[] colours) {
        Box box = Box.between(Shorts.min(columns), Shorts.min(rows), Shorts.max(columns) + 1, Shorts.max(rows) + 1);
        Ellipse.Moments moments = new Ellipse.Moments();
        for (int i = 0; i < columns.length; i++) {
            moments.add(columns[i], rows[i], 1);
        }
        return new Blob(columns, rows, colours, box, moments.ellipse());
    }

    /**
     * @param mask covers the box; its pixels lie in the frame
     * @param frame its red, green and blue planes
     */
    public static Blob of(Plane mask, Box box, List<Plane> frame) {
        int area = (int) mask.sum(mask);
        short[] columns = new short[area];
        short[] rows = new short[area];
        for (int y = box.top(), pixel = 0, i = 0; y < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++) {
                if (mask.has(pixel++)) {
                    columns[i] = (short) x;
                    rows[i++] = (short) y;
                }
            }
        }
        byte[] colours = new byte[CHANNELS * area];
        for (int channel = 0; channel < CHANNELS; channel++) {
            Plane plane = frame.get(channel);
            for (int i = 0; i < area; i++) {
                colours[CHANNELS * i + channel] = plane.values()[rows[i] * plane.width() + columns[i]];
            }
        }
        return of(columns, rows, colours);
    }

    /** The pixels of a mask whose colours are not known. They are all black, so that place alone tells them apart. */
    static Blob of(Rle mask) {
        short[] columns = new short[(int) mask.area()];
        short[] rows = new short[columns.length];
        int[] filled = {0};
        mask.forEachColumnRun((x, top, length) -> {
            for (int i = 0; i < length; i++) {
                columns[filled[0] + i] = (short) x;
                rows[filled[0] + i] = (short) (top + i);
            }
            filled[0] += length;
        });
        return of(columns, rows, new byte[CHANNELS * columns.length]);
    }

    /** The pixels of a mask in an image of its size. */
    public static Blob of(Rle mask, RgbImage image) {
        Blob blob = of(mask);
        for (int i = 0; i < blob.area(); i++) {
            int pixel = blob.y(i) * image.width() + blob.x(i);
            System.arraycopy(image.pixels(), CHANNELS * pixel, blob.colours, CHANNELS * i, CHANNELS);
        }
        return blob;
    }

    /** Those of its pixels, by their numbers, that pass a test. */
    Optional<Blob> part(IntPredicate inside) {
        int[] kept = IntStream.range(0, area()).filter(inside).toArray();
        short[] keptColumns = new short[kept.length];
        short[] keptRows = new short[kept.length];
        byte[] keptColours = new byte[CHANNELS * kept.length];
        for (int i = 0; i < kept.length; i++) {
            keptColumns[i] = columns[kept[i]];
            keptRows[i] = rows[kept[i]];
            System.arraycopy(colours, CHANNELS * kept[i], keptColours, CHANNELS * i, CHANNELS);
        }
        return kept.length == 0 ? Optional.empty() : Optional.of(of(keptColumns, keptRows, keptColours));
    }

    public int area() {
        return columns.length;
    }

    public int x(int pixel) {
        return columns[pixel];
    }

    public int y(int pixel) {
        return rows[pixel];
    }

    public int colour(int pixel, int channel) {
        return colours[CHANNELS * pixel + channel] & 0xff;
    }

    public double[] meanColour() {
        double[] mean = new double[CHANNELS];
        for (int channel = 0; channel < CHANNELS; channel++) {
            long sum = 0;
            for (int i = channel; i < colours.length; i += CHANNELS) {
                sum += colours[i] & 0xff;
            }
            mean[channel] = (double) sum / area();
        }
        return mean;
    }

    /** The mean of {@link #colourDistance} from the mean colour. */
    double colourVariance(double[] meanColour) {
        long squares = 0;
        for (byte level : colours) {
            squares += (long) (level & 0xff) * (level & 0xff);
        }
        double variance = (double) squares / colours.length;
        for (double mean : meanColour) {
            variance -= mean * mean / CHANNELS;
        }
        return variance;
    }

    /** The mean square of the difference between the channels of a pixel and those of a colour. */
    double colourDistance(int pixel, double[] colour) {
        double sum = 0;
        for (int channel = 0; channel < CHANNELS; channel++) {
            double difference = colour(pixel, channel) - colour[channel];
            sum += difference * difference;
        }
        return sum / CHANNELS;
    }

    /**
     * An embedding of its colours, which stays the same when the object turns. It holds the roots of a histogram of each channel. A value is shared
     * between the two nearest bins, so that a small change of light moves little.
     */
    public Embedding appearance() {
        // In whole parts of a pixel, since sums of integers are several times as fast.
        long[] counts = new long[CHANNELS * BINS];
        for (int channel = 0; channel < CHANNELS; channel++) {
            for (int i = channel; i < colours.length; i += CHANNELS) {
                int place = (colours[i] & 0xff) * (BINS - 1);
                int lower = channel * BINS + (place >> Byte.SIZE);
                counts[lower] += LEVELS - (place & 0xff);
                counts[lower + 1] += place & 0xff;
            }
        }
        float[] roots = new float[counts.length];
        for (int bin = 0; bin < roots.length; bin++) {
            roots[bin] = (float) Math.sqrt((double) counts[bin] / LEVELS);
        }
        return Embedding.of(roots);
    }

    /** The distance from a point to its nearest pixel. */
    double gap(double x, double y) {
        // Most points are expected centres, which lie on the blob.
        int column = (int) Math.round(x);
        int row = (int) Math.round(y);
        if (has(column, row)) {
            return Math.sqrt((column - x) * (column - x) + (row - y) * (row - y));
        }
        double least = Double.POSITIVE_INFINITY;
        for (int i = 0; i < columns.length; i++) {
            double squares = (columns[i] - x) * (columns[i] - x) + (rows[i] - y) * (rows[i] - y);
            if (squares < least) {
                least = squares;
            }
        }
        return Math.sqrt(least);
    }

    private boolean has(int column, int row) {
        if (!box.meets(new Box(column, row, 1, 1))) {
            return false;
        }
        for (int i = 0; i < columns.length; i++) {
            if (columns[i] == column && rows[i] == row) {
                return true;
            }
        }
        return false;
    }

    /** Of a mask, that is the number of its pixels inside. */
    public long sum(Plane plane) {
        long sum = 0;
        for (int i = 0; i < area(); i++) {
            sum += plane.at(rows[i] * plane.width() + columns[i]);
        }
        return sum;
    }

    public void paint(Plane plane, int value) {
        for (int i = 0; i < area(); i++) {
            plane.values()[rows[i] * plane.width() + columns[i]] = (byte) value;
        }
    }

    /** Its mask in a frame that may be larger than its own. The outline is interpolated, and masks that were disjoint stay so. */
    public Rle mask(FrameSize own, FrameSize frame) {
        Box padded = box.grown(2, 2);
        float[] inside = new float[(int) padded.area()];
        for (int i = 0; i < area(); i++) {
            inside[(rows[i] - padded.top()) * padded.width() + columns[i] - padded.left()] = 1;
        }
        double across = (double) frame.width() / own.width();
        double down = (double) frame.height() / own.height();
        Box large = box.scaled(across, down);
        BinaryMask mask = BinaryMask.empty(large.width(), large.height());
        double[] places = new double[large.width()];
        Arrays.setAll(
                places,
                column -> Math.max(0, Math.min(own.width() - 1, (large.left() + column + 0.5) / across - 0.5))
                        - padded.left());
        double[][] widened = new double[padded.height()][places.length];
        for (int row = 0; row < widened.length; row++) {
            for (int column = 0; column < places.length; column++) {
                double x = places[column];
                int at = row * padded.width() + (int) x;
                widened[row][column] = inside[at] + (x - (int) x) * (inside[at + 1] - inside[at]);
            }
        }
        for (int row = 0; row < large.height(); row++) {
            double y = Math.max(0, Math.min(own.height() - 1, (large.top() + row + 0.5) / down - 0.5)) - padded.top();
            threshold(widened[(int) y], widened[(int) y + 1], y - (int) y, mask.pixels(), row * large.width());
        }
        return new BoxedMask(large, mask).inFrame(frame.width(), frame.height());
    }

    /** Writes a row of a mask that lies between two rows of values. */
    private static void threshold(double[] upper, double[] lower, double down, byte[] mask, int first) {
        for (int column = 0; column < upper.length; column++) {
            mask[first + column] = (byte) (upper[column] + down * (lower[column] - upper[column]) > 0.5 ? 1 : 0);
        }
    }
}
