package io.flowcut.activities.segment.crf;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.CrfConfig;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Refinement of masks by a fully connected CRF with a Gaussian and a bilateral kernel: Krähenbühl and Koltun, "Efficient
 * Inference in Fully Connected CRFs with Gaussian Edge Potentials" (2011), with two labels, Potts compatibility and
 * symmetric normalisation of the kernels.
 *
 * <p>The spatial deviations are those of the configuration times the longer side over {@value #REFERENCE_SIDE}: they follow
 * the image, so that a CRF does not swallow the objects of a small one.
 *
 * <p>The lattices are built once an image and shared by all its masks. Memory is kept between calls, 200 to 300 bytes a
 * pixel. An instance is used by one caller at a time.
 */
public final class DenseCrf implements Crf {
    /** Longer side in pixels for which the configuration gives the spatial deviations. */
    static final int REFERENCE_SIDE = 854;

    /** Smallest deviation in pixels: the lattice of a smaller one would have more cells than can be numbered. */
    private static final double SMALLEST_DEVIATION = 0.1;

    /** Side of the tiles in which pixels are visited, so that those in a row share vertices in the CPU's cache. */
    private static final int TILE = 32;

    /** Pixels in a block: what belongs to them stays in the first-level cache between the steps. */
    private static final int BLOCK = 256;

    private static final int WHITE = 255;

    /** Share of the labels that may still change when the masks are as good as settled. */
    private static final double SETTLED = 1e-3;

    private final CrfConfig config;
    private final double reach;
    private int width;
    private int height;
    /** Row-major index of the pixel at each place of the order in which they are visited, and its row. */
    private int[] pixels = new int[0];

    private int[] rows = new int[0];
    /** Not 0 for the pixels of any mask, where that counts. */
    private byte[] taken = new byte[0];

    /** Pixels that are visited. */
    private int points;
    /** The Gaussian kernel, unless it has no weight, and the bilateral one. */
    private List<PermutohedralLattice> kernels = List.of();
    /** u0 - u1 of each pixel and mask, those of a pixel side by side. */
    private float[] energies = new float[0];

    /**
     * A CRF of the pixels around the masks; the others are outside. To each mask the pixels of another one are outside half
     * as surely, so that masks which share an object do not give up what lies between them. It ends as soon as next to no label
     * changes.
     *
     * @param reach farthest that a pixel may be from a mask, in deviations of the bilateral kernel, along rows and columns
     */
    public DenseCrf(CrfConfig config, double reach) {
        this.config = config;
        this.reach = reach;
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type CONFIG when the deviations are too small for the size */
    @Override
    public List<RefinedMask> process(RgbImage image, List<BinaryMask> masks) {
        for (BinaryMask mask : masks) {
            FrameSize size = new FrameSize(mask.width(), mask.height());
            checkArgument(size.equals(image.size()), "a mask of %s does not fit an image of %s", size, image.size());
        }
        if (image.width() != width || image.height() != height) {
            prepare(image.width(), image.height());
        }
        taken = new byte[width * height];
        if (reach < Double.POSITIVE_INFINITY) {
            for (BinaryMask mask : masks) {
                for (int i = 0; i < taken.length; i++) {
                    taken[i] |= mask.pixels()[i];
                }
            }
            double far = deviation(config.bilateralSxy(), Math.max(width, height));
            visit(new Plane(width, height, taken).dilated((int) (reach * far)).values());
        } else {
            visit(Rle.full(width, height).decode().pixels());
        }
        for (int i = 0; i < kernels.size(); i++) {
            kernels.get(i).build((from, to, into) -> place(from, to, into, image.pixels()), points);
            kernels.get(i)
                    .normalise(points, i == kernels.size() - 1 ? config.bilateralCompat() : config.gaussianCompat());
        }
        return Lists.partition(masks, LatticeKernel.MOST_CHANNELS).stream()
                .flatMap(some -> infer(some).stream())
                .toList();
    }

    private void prepare(int newWidth, int newHeight) {
        double near = deviation(config.gaussianSxy(), Math.max(newWidth, newHeight));
        double far = deviation(config.bilateralSxy(), Math.max(newWidth, newHeight));
        double colour = config.bilateralSrgb();
        int[] upper = {newWidth - 1, newHeight - 1, WHITE, WHITE, WHITE};
        PermutohedralLattice bilateral =
                new PermutohedralLattice(upper, new double[] {far, far, colour, colour, colour});
        kernels = config.gaussianCompat() == 0
                ? List.of(bilateral)
                : List.of(new PermutohedralLattice(Arrays.copyOf(upper, 2), new double[] {near, near}), bilateral);
        pixels = new int[newWidth * newHeight];
        rows = new int[pixels.length];
        width = newWidth;
        // Last, so that a size whose kernels could not be made is not taken for ready.
        height = newHeight;
    }

    /** Lists the pixels of a region, tile by tile. */
    private void visit(byte[] region) {
        points = 0;
        for (int top = 0; top < height; top += TILE) {
            for (int left = 0; left < width; left += TILE) {
                for (int y = top; y < Math.min(top + TILE, height); y++) {
                    for (int x = left; x < Math.min(left + TILE, width); x++) {
                        if (region[y * width + x] != 0) {
                            pixels[points] = y * width + x;
                            rows[points++] = y;
                        }
                    }
                }
            }
        }
    }

    static double deviation(double ofReference, int side) {
        return Math.max(SMALLEST_DEVIATION, ofReference * side / REFERENCE_SIDE);
    }

    /** Column and row, and for the bilateral kernel also red, green and blue. */
    private void place(int from, int to, int[][] into, byte[] colours) {
        for (int point = from; point < to; point++) {
            into[0][point - from] = pixels[point] - rows[point] * width;
            into[1][point - from] = rows[point];
        }
        for (int channel = 0; channel < into.length - 2; channel++) {
            for (int point = from; point < to; point++) {
                into[2 + channel][point - from] = colours[3 * pixels[point] + channel] & 0xff;
            }
        }
    }

    /**
     * Mean-field inference, algorithm 1 of the paper, for as many masks as a lattice kernel has channels.
     *
     * <p>With two labels and Potts compatibility one channel a mask is enough. Let s = q1 - q0 = tanh(x / 2), x the
     * difference of the labels' energies, u0 - u1 at first. A kernel K of weight w takes w K q0 from one label's exponent
     * and w K q1 from the other's, and K is linear: x = u0 - u1 + sum over the kernels of w K s.
     *
     * <p>Each iteration blurs the lattices and then visits every pixel once: slice, tanh, splat of the next iteration.
     */
    private List<RefinedMask> infer(List<BinaryMask> masks) {
        int channels = masks.size();
        readEnergies(masks);
        kernels.forEach(kernel -> kernel.use(channels));
        float[] block = new float[BLOCK * channels];
        byte[] labels = new byte[points * channels];
        int last = config.iterations();
        for (int iteration = 0; iteration <= last; iteration++) {
            int changed = 0;
            // The first iteration has only the energies: nothing is splatted yet.
            List<PermutohedralLattice> filled = iteration > 0 ? kernels : List.of();
            filled.forEach(PermutohedralLattice::blur);
            for (int from = 0; from < points; from += BLOCK) {
                int to = Math.min(from + BLOCK, points);
                int length = (to - from) * channels;
                System.arraycopy(energies, from * channels, block, 0, length);
                for (PermutohedralLattice kernel : filled) {
                    kernel.slice(from, to, block);
                }
                halfTanh(block, length);
                changed += label(block, length, labels, from * channels);
                if (iteration < last) {
                    for (PermutohedralLattice kernel : kernels) {
                        kernel.splat(from, to, block);
                    }
                } else {
                    System.arraycopy(block, 0, energies, from * channels, length);
                }
            }
            if (reach < Double.POSITIVE_INFINITY && changed <= SETTLED * labels.length) {
                last = Math.min(last, iteration + 1);
            }
        }
        return IntStream.range(0, channels)
                .mapToObj(channel -> result(masks.get(channel), channel, channels))
                .toList();
    }

    /** Labels the points of a block again; returns how many labels changed. */
    private static int label(float[] values, int length, byte[] labels, int at) {
        int changed = 0;
        for (int i = 0; i < length; i++) {
            byte label = (byte) (values[i] > 0 ? 1 : 0);
            changed += label ^ labels[at + i];
            labels[at + i] = label;
        }
        return changed;
    }

    private void readEnergies(List<BinaryMask> masks) {
        int channels = masks.size();
        if (energies.length < points * channels) {
            energies = new float[points * channels];
        }
        float inside = (float) Math.log(config.confidence() / (1 - config.confidence()));
        for (int channel = 0; channel < channels; channel++) {
            byte[] mask = masks.get(channel).pixels();
            for (int point = 0, at = channel; point < points; point++, at += channels) {
                int pixel = pixels[point];
                energies[at] = mask[pixel] != 0 ? inside : taken[pixel] != 0 ? -inside / 2 : -inside;
            }
        }
    }

    /** The result for one mask, whose s the last iteration has left in place of the energies. */
    private RefinedMask result(BinaryMask given, int channel, int channels) {
        byte[] before = given.pixels();
        float[] probability = new float[pixels.length];
        int both = 0;
        int either = 0;
        for (int point = 0, at = channel; point < points; point++, at += channels) {
            int pixel = pixels[point];
            int label = energies[at] > 0 ? 1 : 0;
            probability[pixel] = 0.5f + 0.5f * energies[at];
            if (before[pixel] != 0 || taken[pixel] == 0) {
                both += label & before[pixel];
                either += label | before[pixel];
            }
        }
        return new RefinedMask(probability, either == 0 ? 1 : (double) both / either);
    }

    /**
     * Replaces x by tanh(x / 2), to 1e-6, in arithmetic that the JIT vectorises: Lambert's continued fraction at x / 16,
     * then three times tanh 2y = 2 tanh y / (1 + tanh^2 y).
     */
    static void halfTanh(float[] values, int length) {
        for (int i = 0; i < length; i++) {
            float y = Math.clamp(values[i], -20f, 20f) * 0.0625f;
            float y2 = y * y;
            float t = y * (945f + y2 * (105f + y2)) / (945f + y2 * (420f + y2 * 15f));
            t = (t + t) / (1f + t * t);
            t = (t + t) / (1f + t * t);
            values[i] = (t + t) / (1f + t * t);
        }
    }
}
