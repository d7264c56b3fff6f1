package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.image.PlaneFilter;
import java.util.List;

/** Tells the colours of what was found in a shot from those of the ground around it, by histograms of the frames near each one. */
final class ShotColours {
    /** Steps of each of L, a and b. */
    private static final int STEPS = 16;

    private static final int BINS = STEPS * STEPS * STEPS;
    /** Levels of a step of a and of b, which most images use few of. */
    private static final int CHROMA = 6;
    /** Frames to each side whose colours count. */
    private static final int REACH = 8;
    /** Deviation in pixels of the blur that says what is around an object, and the value from which on a pixel is. */
    private static final double AROUND = 6;

    private static final float NEAR = 0.02f;
    /** Pixels of a colour that say nothing yet. */
    private static final float FEW = 5;

    private final List<byte[]> images;
    /** By frame: how many pixels around objects have each colour, then how many inside of them. */
    private final int[][] counts;

    /** The images are in Lab, and a pixel of {@code objects} above 0.5 is an object. */
    ShotColours(List<byte[]> images, float[][] objects, int width, int height) {
        this.images = images;
        counts = new int[objects.length][2 * BINS];
        float[] inside = new float[width * height];
        for (int t = 0; t < objects.length; t++) {
            for (int i = 0; i < inside.length; i++) {
                inside[i] = objects[t][i] > 0.5f ? 1 : 0;
            }
            float[] around = PlaneFilter.blur(inside, width, height, 1, AROUND);
            for (int i = 0; i < inside.length; i++) {
                if (inside[i] + around[i] > NEAR) {
                    counts[t][(inside[i] > 0 ? BINS : 0) + bin(images.get(t), i)]++;
                }
            }
        }
    }

    private static int bin(byte[] image, int pixel) {
        int light = (image[3 * pixel] & 0xff) * STEPS / 256;
        return (light * STEPS + step(image[3 * pixel + 1])) * STEPS + step(image[3 * pixel + 2]);
    }

    private static int step(byte chroma) {
        return Math.max(0, Math.min(STEPS - 1, Math.floorDiv((chroma & 0xff) - 128, CHROMA) + STEPS / 2));
    }

    /** For each pixel of a frame whether its colour is one of the ground, -1, or of an object, 1. */
    float[] of(int frame) {
        int[] near = new int[2 * BINS];
        for (int t = Math.max(0, frame - REACH); t <= Math.min(counts.length - 1, frame + REACH); t++) {
            for (int i = 0; i < near.length; i++) {
                near[i] += counts[t][i];
            }
        }
        byte[] image = images.get(frame);
        float[] says = new float[image.length / 3];
        for (int i = 0; i < says.length; i++) {
            int bin = bin(image, i);
            says[i] = (near[BINS + bin] - near[bin]) / (near[BINS + bin] + near[bin] + FEW);
        }
        return says;
    }
}
