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
        IntStream.Builder inside = IntStream.builder();
        mask.forEachPixel(inside);
        int[] pixels = inside.build().toArray();
        short[] columns = new short[pixels.length];
        short[] rows = new short[pixels.length];
        for (int i = 0; i < pixels.length; i++) {
            columns[i] = (short) (pixels[i] % mask.width());
            rows[i] = (short) (pixels[i] / mask.width());
        }
        return of(columns, rows, new byte[CHANNELS * pixels.length]);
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
        double[] counts = new double[CHANNELS * BINS];
        for (int i = 0; i < colours.length; i++) {
            double place = (colours[i] & 0xff) / 256.0 * (BINS - 1);
            int lower = (int) place;
            counts[i % CHANNELS * BINS + lower] += 1 - (place - lower);
            counts[i % CHANNELS * BINS + lower + 1] += place - lower;
        }
        float[] roots = new float[counts.length];
        for (int bin = 0; bin < roots.length; bin++) {
            roots[bin] = (float) Math.sqrt(counts[bin]);
        }
        return Embedding.of(roots);
    }

    /** The distance from a point to its nearest pixel. */
    double gap(double x, double y) {
        double least = Double.POSITIVE_INFINITY;
        for (int i = 0; i < area(); i++) {
            double squares = (columns[i] - x) * (columns[i] - x) + (rows[i] - y) * (rows[i] - y);
            if (squares < least) {
                least = squares;
            }
        }
        return Math.sqrt(least);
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
        for (int row = 0, i = 0; row < large.height(); row++) {
            double y = Math.max(0, Math.min(own.height() - 1, (large.top() + row + 0.5) / down - 0.5)) - padded.top();
            for (int column = 0; column < large.width(); column++, i++) {
                double x = places[column];
                int at = ((int) y) * padded.width() + (int) x;
                int below = at + padded.width();
                double upper = inside[at] + (x - (int) x) * (inside[at + 1] - inside[at]);
                double lower = inside[below] + (x - (int) x) * (inside[below + 1] - inside[below]);
                mask.pixels()[i] = (byte) (upper + (y - (int) y) * (lower - upper) > 0.5 ? 1 : 0);
            }
        }
        return new BoxedMask(large, mask).inFrame(frame.width(), frame.height());
    }
}
