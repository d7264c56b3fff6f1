package io.flowcut.activities.models.tokens;

import io.flowcut.activities.objects.Embedding;
import java.nio.FloatBuffer;

/**
 * What tells tokens apart, for networks to which all tokens of an image are much alike: a cut by their features as they are
 * would join all of them. What the tokens have in common is taken away. To such a network the image of the flow says nothing
 * more than the motion against the camera does, which takes its place.
 */
public final class Distinction {
    /** To be raised when the same features give others. */
    public static final int VERSION = 2;

    /** In tokens a frame. Below this speed, differences of the flow are noise. */
    private static final double SLOWEST = 0.05;

    /** Velocities are told apart up to so many times the usual speed. */
    private static final int REACH = 4;

    private static final int SIDE = 2 * REACH + 1;

    private Distinction() {}

    /** The features without the mean of all tokens. */
    public static float[] ofAppearance(float[] features, int tokens) {
        int dimension = features.length / tokens;
        double[] mean = new double[dimension];
        for (int i = 0; i < features.length; i++) {
            mean[i % dimension] += features[i] / (double) tokens;
        }
        float[] own = new float[features.length];
        for (int i = 0; i < features.length; i++) {
            own[i] = (float) (features[i] - mean[i % dimension]);
        }
        return own;
    }

    /**
     * Unit vectors with what the image of the flow shows: direction and speed. Still tokens have a cosine of 1 with each other, and of 0 with moving ones.
     * The cosine of two moving tokens is a Gaussian of the difference of their velocities, whose deviation is the usual speed in the frame.
     *
     * @param motion how surely each token moves, from 0 to 1
     * @param velocities x and y of each token against the camera, in tokens a frame
     */
    public static float[] ofMotion(float[] motion, float[] velocities) {
        double usual = usualSpeed(motion, velocities);
        FloatBuffer features = FloatBuffer.allocate(motion.length * (1 + SIDE * SIDE));
        for (int i = 0; i < motion.length; i++) {
            double angle = Math.PI / 2 * motion[i];
            features.put((float) Math.cos(angle));
            float[] across = radialBasis(velocities[2 * i] / usual);
            for (float row : radialBasis(velocities[2 * i + 1] / usual)) {
                for (float column : across) {
                    features.put((float) Math.sin(angle) * row * column);
                }
            }
        }
        return features.array();
    }

    /** The root mean square over the moving tokens. */
    private static double usualSpeed(float[] motion, float[] velocities) {
        double squares = 0;
        double moving = Float.MIN_NORMAL;
        for (int i = 0; i < motion.length; i++) {
            squares += motion[i] * (Math.pow(velocities[2 * i], 2) + Math.pow(velocities[2 * i + 1], 2));
            moving += motion[i];
        }
        return Math.max(SLOWEST, Math.sqrt(squares / moving));
    }

    /** A unit vector of Gaussians around the integers. The product of two is close to exp(-d^2 / 2) for values at a distance d. */
    private static float[] radialBasis(double value) {
        double place = REACH + Math.max(-REACH, Math.min(REACH, value));
        float[] weights = new float[SIDE];
        for (int i = 0; i < SIDE; i++) {
            weights[i] = (float) Math.exp(-(place - i) * (place - i));
        }
        return Embedding.of(weights).values();
    }
}
