package io.flowcut.activities.propose.motion.foreground;

import io.flowcut.activities.shots.FrameTokens;
import java.util.List;
import java.util.function.BinaryOperator;

/**
 * Motion and objectness, joined to one score of each token of a shot: each has its say where it was found, and
 * the graph of the shot carries it on.
 *
 * @param moving how surely each token moves, by frame
 */
record MotionAndObjectness(float[][] moving, List<FrameTokens> shot) {
    /** Trust in a token without evidence, for what does not move now may belong to an object all the same; 1 with full evidence. */
    private static final float WITHOUT_EVIDENCE = 0.3f;
    /** Trust in objectness, in the few frames that were asked, and how sure that is at most. */
    private static final float OBJECTNESS_TRUST = 3;

    private static final float SUREST_OBJECTNESS = 0.7f;

    /**
     * How surely each token of each frame is an object, from 0 to 1.
     *
     * @param graph propagates scores by the trust in them, as {@link ShotGraph#spread} does
     */
    float[][] process(BinaryOperator<float[][]> graph) {
        float[][] scores = new float[moving.length][];
        float[][] trust = new float[moving.length][];
        for (int t = 0; t < moving.length; t++) {
            float[] objectness = shot.get(t).objectness();
            scores[t] = new float[moving[t].length];
            trust[t] = new float[moving[t].length];
            for (int i = 0; i < scores[t].length; i++) {
                float weight = WITHOUT_EVIDENCE + (1 - WITHOUT_EVIDENCE) * moving[t][i];
                float sum = weight * moving[t][i];
                if (objectness.length > 0) {
                    weight += OBJECTNESS_TRUST;
                    sum += OBJECTNESS_TRUST * SUREST_OBJECTNESS * objectness[i];
                }
                scores[t][i] = sum / weight;
                trust[t][i] = weight;
            }
        }
        return graph.apply(scores, trust);
    }

    /** The mean value of tokens that move, the surest most. */
    double ofMoving(float[][] values) {
        double sum = 0;
        double weights = 0;
        for (int t = 0; t < values.length; t++) {
            for (int i = 0; i < values[t].length; i++) {
                double weight = moving[t][i] * moving[t][i];
                sum += weight * values[t][i];
                weights += weight;
            }
        }
        return sum / weights;
    }
}
