package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import java.util.stream.IntStream;

/**
 * Quality scores of the masks of one frame, each the geometric mean of measures in [0, 1]: how well the cut parts the two
 * sides, how much more alike the mask's tokens are than they are like the rest, and how surely the mask moves and what
 * surrounds it does not. Motion counts twice, as a cut of the still background has none; without flow it is left out.
 */
record MaskScore(FrameFeatures frame, TokenFeatures features) {
    /** Difference of mean affinities that counts as full contrast. */
    private static final double FULL_CONTRAST = 0.4;
    /** How much motion around the mask counts against motion inside: flow reaches over the border of what moves. */
    private static final double RIM_WEIGHT = 0.5;
    /** The ring around a mask begins beyond this many tokens from it, and ends at {@link #RING_END}. */
    private static final int RING_START = 1;

    private static final int RING_END = 3;

    /**
     * The score of one mask; all arrays are row-major, 1 inside and 0 outside.
     *
     * @param mask the tokens that are the mask's alone
     * @param component the tokens that its cut found, those of earlier masks included
     * @param covered the tokens of earlier masks
     * @param eigenvalue second smallest eigenvalue of its cut: 0 = nothing crosses
     */
    double of(byte[] mask, byte[] component, byte[] covered, double eigenvalue) {
        double appearance = contrast(component, covered) * clip(1 - eigenvalue);
        boolean flowKnown = IntStream.range(0, frame.flow().length).anyMatch(i -> frame.flow()[i] != 0);
        return Math.sqrt(flowKnown ? motionContrast(mask) * Math.sqrt(appearance) : appearance);
    }

    /**
     * Mean affinity of all ordered pairs inside, a token with itself included, minus that of the pairs between inside and
     * the tokens in no mask so far, in units of {@value #FULL_CONTRAST}. Affinities are inner products, so sums of features
     * give their means without any pair.
     */
    double contrast(byte[] component, byte[] covered) {
        byte[] outside = new byte[component.length];
        int area = 0;
        int others = 0;
        for (int i = 0; i < component.length; i++) {
            outside[i] = (byte) (1 - (component[i] | covered[i]));
            area += component[i];
            others += outside[i];
        }
        if (area == 0 || others == 0) {
            return 0;
        }
        double[] inside = features.sum(component);
        double[] rest = features.sum(outside);
        double within = 0;
        double across = 0;
        for (int k = 0; k < inside.length; k++) {
            within += inside[k] * inside[k];
            across += inside[k] * rest[k];
        }
        return clip((within / ((double) area * area) - across / ((double) area * others)) / FULL_CONTRAST);
    }

    /** How surely the mask moves minus half of how surely the ring around it does; 0 where motion is not known. */
    double motionContrast(byte[] mask) {
        Plane inside = new Plane(frame.columns(), frame.rows(), mask);
        byte[] near = inside.dilated(RING_START).values();
        byte[] far = inside.dilated(RING_END).values();
        double core = 0;
        double rim = 0;
        int coreTokens = 0;
        int rimTokens = 0;
        float[] motion = frame.motion();
        for (int i = 0; i < mask.length; i++) {
            if (mask[i] != 0) {
                core += motion[i];
                coreTokens++;
            } else if (far[i] != 0 && near[i] == 0) {
                rim += motion[i];
                rimTokens++;
            }
        }
        return clip(core / Math.max(1, coreTokens) - RIM_WEIGHT * rim / Math.max(1, rimTokens));
    }

    private static double clip(double value) {
        return Math.clamp(value, 0, 1);
    }
}
