package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.segment.crf.Crf.RefinedMask;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.Box;
import java.util.BitSet;
import java.util.List;

/**
 * Approximates the {@link DenseCrf} with its bilateral kernel alone, for masks whose outline is nearly right. As in the narrow-band method for level sets
 * (Adalsteinsson and Sethian, 1995), only pixels near the outline are updated, and the band follows the outline where it moves. Each gets its message
 * from a fixed sample of the kernel. So the time grows with the length of an outline, and not with the area inside it. Thread-safe.
 */
record NarrowBandCrf(CrfConfig config) implements Crf {

    /** Factors of the kernel's deviation and weight. A small sample gives better outlines with a narrower and stronger kernel. */
    private static final double NARROWER = 0.6;

    private static final double STRONGER = 1.5;
    /** The radius of the band, in deviations of the kernel. */
    private static final double BAND = 0.25;
    /** The sample has so many points in each quadrant, and covers this share of the kernel's mass. */
    private static final int POINTS = 6;

    private static final double MASS = 0.9;
    /** The weight of a pixel in its own message. One whose colour no point of the sample has keeps its label. */
    private static final float OWN = 0.25f;

    private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

    @Override
    public List<RefinedMask> process(RgbImage image, List<BinaryMask> masks) {
        Inference inference = new Inference(image, masks);
        return masks.stream().map(inference::refine).toList();
    }

    /** What the masks of an image share. */
    private final class Inference {
        private final int width;
        private final int height;
        private final byte[] colours;
        /** The pixels of any mask. */
        private final Plane taken;

        private final int band;
        private final int[] across = new int[4 * POINTS];
        private final int[] down = new int[across.length];
        /** The kernel's weight by the squared distance of two colours, up to four deviations. */
        private final float[] weights;

        Inference(RgbImage image, List<BinaryMask> masks) {
            width = image.width();
            height = image.height();
            colours = image.pixels();
            double deviation = DenseCrf.deviation(NARROWER * config.bilateralSxy(), Math.max(width, height));
            taken = masks.stream().map(this::plane).reduce(Plane::max).orElse(Plane.empty(width, height));
            band = Math.max(1, (int) Math.round(BAND * deviation));
            sampleKernel(deviation);
            double variance = config.bilateralSrgb() * config.bilateralSrgb();
            weights = new float[(int) (16 * variance)];
            for (int square = 0; square < weights.length; square++) {
                weights[square] = (float) Math.exp(-square / (2 * variance));
            }
        }

        private Plane plane(BinaryMask mask) {
            return new Plane(width, height, mask.pixels());
        }

        /** Each point stands for the same mass of the Gaussian. The quadrants mirror each other, so that no side is preferred. */
        private void sampleKernel(double deviation) {
            for (int i = 0; i < across.length; i++) {
                int point = i / 4;
                double radius = deviation * Math.sqrt(-2 * Math.log(1 - MASS * (point + 0.5) / POINTS));
                double angle = Math.PI / 2 * ((0.5 + point * GOLDEN_RATIO) % 1);
                across[i] = (i % 2 == 0 ? 1 : -1) * (int) Math.round(radius * Math.cos(angle));
                down[i] = (i % 4 < 2 ? 1 : -1) * (int) Math.round(radius * Math.sin(angle));
            }
        }

        /** Mean-field inference, until no label changes. */
        RefinedMask refine(BinaryMask mask) {
            byte[] given = mask.pixels();
            float[] probability = new float[given.length];
            BitSet inside = pixelsOf(plane(mask));
            for (int pixel = inside.nextSetBit(0); pixel >= 0; pixel = inside.nextSetBit(pixel + 1)) {
                probability[pixel] = 1;
            }
            BitSet visited = new BitSet();
            double unary = Math.log(config.confidence() / (1 - config.confidence()));
            BitSet active = pixelsOf(plane(mask).edges(band));
            for (int iteration = 0; iteration < config.iterations() && !active.isEmpty(); iteration++) {
                int[] pixels = active.stream().toArray();
                float[] updated = new float[pixels.length];
                for (int i = 0; i < pixels.length; i++) {
                    double prior = given[pixels[i]] != 0 ? unary : taken.has(pixels[i]) ? -unary / 2 : -unary;
                    updated[i] =
                            (float) (prior + STRONGER * config.bilateralCompat() * message(pixels[i], probability));
                }
                DenseCrf.halfTanh(updated, updated.length);
                visited.or(active);
                active.clear();
                for (int i = 0; i < pixels.length; i++) {
                    if ((updated[i] > 0) != (probability[pixels[i]] > 0.5f)) {
                        activateAround(pixels[i], active);
                    }
                    probability[pixels[i]] = 0.5f + 0.5f * updated[i];
                }
            }
            return new RefinedMask(probability, agreement(inside, visited, probability));
        }

        private BitSet pixelsOf(Plane mask) {
            Box box = mask.bounds();
            BitSet pixels = new BitSet(width * height);
            for (int y = box.top(); y < box.bottom(); y++) {
                for (int pixel = y * width + box.left(); pixel < y * width + box.right(); pixel++) {
                    if (mask.has(pixel)) {
                        pixels.set(pixel);
                    }
                }
            }
            return pixels;
        }

        private void activateAround(int pixel, BitSet active) {
            int x = pixel % width;
            int y = pixel / width;
            for (int row = Math.max(0, y - band); row <= Math.min(height - 1, y + band); row++) {
                active.set(row * width + Math.max(0, x - band), row * width + Math.min(width, x + band + 1));
            }
        }

        /** The mean label of the similar pixels nearby, from -1 for outside to 1 for inside. */
        private float message(int pixel, float[] probability) {
            int x = pixel % width;
            int y = pixel / width;
            float inside = OWN * probability[pixel];
            float all = OWN;
            for (int i = 0; i < across.length; i++) {
                int column = x + across[i];
                int row = y + down[i];
                if (column >= 0 && column < width && row >= 0 && row < height) {
                    int other = row * width + column;
                    float weight = weights[Math.min(weights.length - 1, squaredDistance(pixel, other))];
                    inside += weight * probability[other];
                    all += weight;
                }
            }
            return 2 * inside / all - 1;
        }

        private int squaredDistance(int pixel, int other) {
            int red = (colours[3 * pixel] & 0xff) - (colours[3 * other] & 0xff);
            int green = (colours[3 * pixel + 1] & 0xff) - (colours[3 * other + 1] & 0xff);
            int blue = (colours[3 * pixel + 2] & 0xff) - (colours[3 * other + 2] & 0xff);
            return red * red + green * green + blue * blue;
        }

        private double agreement(BitSet given, BitSet visited, float[] probability) {
            int both = given.cardinality();
            int either = both;
            for (int pixel : visited.stream().toArray()) {
                if (probability[pixel] > 0.5f) {
                    either += 1 - taken.at(pixel);
                } else if (given.get(pixel)) {
                    both--;
                }
            }
            return either == 0 ? 1 : (double) both / either;
        }
    }
}
