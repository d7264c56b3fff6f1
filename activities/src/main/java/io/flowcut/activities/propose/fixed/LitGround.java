package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import java.util.stream.IntStream;

/**
 * Finds the ground that a passing light, such as a car's beam, brightens in a region of change. Light has a soft edge, and multiplies the
 * ground's texture without hiding it. An object has an outline and hides the texture, and a glowing cell has no texture behind it.
 * On a ground without texture, light cannot be told from an object.
 *
 * @param frame a box of the frame around the region
 * @param background the same box of the background
 */
record LitGround(PlanarImage frame, PlanarImage background) {
    /** Fewer pixels show too little of a texture. */
    static final int FEWEST_PIXELS = 200;

    /** Added to levels before their logarithm is taken, so that the noise of black counts little. */
    private static final double BLACK = 8;

    /** From this level on, the camera has clipped the texture. */
    private static final int CLIPPED = 250;

    /** The steps of a byte for a unit of the logarithm of the gain. */
    private static final double STEPS = 40;

    /** The change of that logarithm within 3 x 3 pixels from which there is an outline. */
    private static final double OUTLINE = 0.22;

    /** Texture is the second difference over so many pixels, to which a smooth light adds little. */
    private static final int LAG = 4;

    /** The correlation of the two textures, and the share of the ground's contrast, from which the texture is kept. */
    private static final double KEPT = 0.5;

    private static final double[] LOGARITHMS = IntStream.range(0, 256)
            .mapToDouble(level -> Math.log(level + BLACK))
            .toArray();

    /** The part of a region that is lit ground. */
    Plane in(Plane region) {
        Plane seen = frame.green().smoothed();
        Plane ground = background.green().smoothed();
        Plane brighter = seen.above(ground).and(region);
        if (brighter.sum(brighter) < FEWEST_PIXELS) {
            return Plane.empty(region.width(), region.height());
        }
        Regions parts = new Regions(brighter.above(outlines()));
        Plane rim = region.outside().dilated(1);
        Plane lit = parts.where(part -> {
            if (part == 0 || parts.area(part) < FEWEST_PIXELS) {
                return false;
            }
            Plane pixels = parts.mask(part, region.all());
            boolean fadesOut = rim.sum(pixels) > Math.sqrt(parts.area(part));
            return fadesOut && keepsTexture(pixels.above(seen.above(CLIPPED)), seen, ground);
        });
        // Noise leaves specks of outline in the light.
        return lit.closed(2);
    }

    private Plane outlines() {
        Plane steps = Plane.empty(frame.size().width(), frame.size().height());
        for (int channel = 0; channel < frame.channels(); channel++) {
            Plane seen = frame.plane(channel).smoothed();
            Plane ground = background.plane(channel).smoothed();
            Plane gain = Plane.empty(steps.width(), steps.height());
            for (int i = 0; i < gain.values().length; i++) {
                double level = 128 + STEPS * (LOGARITHMS[seen.at(i)] - LOGARITHMS[ground.at(i)]);
                gain.values()[i] = (byte) Math.max(0, Math.min(255, Math.round(level)));
            }
            steps = steps.max(gain.edges(1));
        }
        return steps.above(STEPS * OUTLINE);
    }

    private static boolean keepsTexture(Plane pixels, Plane seen, Plane ground) {
        int width = pixels.width();
        double both = 0;
        double ofSeen = 0;
        double ofGround = 0;
        int count = 0;
        for (int y = LAG; y < pixels.height() - LAG; y++) {
            for (int x = LAG, i = y * width + LAG; x < width - LAG; x++, i++) {
                for (int step : new int[] {LAG, LAG * width}) {
                    if (pixels.has(i) && pixels.has(i - step) && pixels.has(i + step)) {
                        double now = texture(seen, i, step);
                        double before = texture(ground, i, step);
                        both += now * before;
                        ofSeen += now * now;
                        ofGround += before * before;
                        count++;
                    }
                }
            }
        }
        return count >= FEWEST_PIXELS / 2 && both > KEPT * Math.sqrt(ofSeen * ofGround) && both > KEPT * ofGround;
    }

    private static double texture(Plane image, int pixel, int step) {
        return LOGARITHMS[image.at(pixel - step)]
                - 2 * LOGARITHMS[image.at(pixel)]
                + LOGARITHMS[image.at(pixel + step)];
    }
}
