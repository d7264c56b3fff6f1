package io.flowcut.activities.propose.foreground;

import com.google.common.primitives.Floats;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How surely each token of a shot is an object. Motion and objectness each have their say where they were found, and the graph of the shot
 * carries it on.
 *
 * @param values from 0 to 1, per frame and token
 * @param border the value that parts objects from the ground
 */
public record TokenScores(List<FrameTokens> tokens, List<Evidence> evidence, float[][] values, double border) {
    /** Evidence of a whole shot, in tokens a frame, below which nothing moves. */
    private static final double LEAST_EVIDENCE = 0.5;
    /**
     * Least value of an object, as a share of what tokens have that surely move. Without it a wall that looks a little like an object
     * all over is taken for one.
     */
    private static final double LEAST_BORDER = 0.4;
    /**
     * The least value of an object as a multiple of the lower quartile of all values, which the background has. Where the flow cannot follow a fast object, there is too little
     * evidence for two classes, and Otsu's threshold would divide the background.
     */
    private static final double ABOVE_BACKGROUND = 2;

    /** Trust in a token without evidence, for what does not move now may belong to an object all the same; 1 with full evidence. */
    private static final float WITHOUT_EVIDENCE = 0.3f;
    /** Trust in objectness, in the few frames that were asked, and how sure that is at most. */
    private static final float OBJECTNESS_TRUST = 3;

    private static final float SUREST_OBJECTNESS = 0.7f;

    /**
     * @param passed is run when motion is measured, and when the graph has spread it
     * @return empty where nothing moves
     */
    static Optional<TokenScores> of(
            List<FlowPair> flows, List<FrameTokens> tokens, InstancesConfig config, Runnable passed) {
        List<Evidence> evidence = MotionEvidence.of(flows, tokens);
        passed.run();
        float[][] moving = evidence.stream().map(Evidence::moving).toArray(float[][]::new);
        double sum = 0;
        for (float[] frame : moving) {
            for (float value : frame) {
                sum += value;
            }
        }
        if (sum < LEAST_EVIDENCE * moving.length) {
            return Optional.empty();
        }
        float[][] values = combined(moving, tokens, config);
        double border = Math.max(PlaneFilter.border(values), leastBorder(values, moving));

        passed.run();
        return Optional.of(new TokenScores(tokens, evidence, values, border));
    }

    /** Combines how surely each token of each frame moves with its objectness. */
    static float[][] combined(float[][] moving, List<FrameTokens> tokens, InstancesConfig config) {
        float[][] scores = new float[moving.length][moving[0].length];
        float[][] trust = new float[moving.length][moving[0].length];
        for (int t = 0; t < moving.length; t++) {
            float[] objectness = tokens.get(t).objectness();
            for (int i = 0; i < scores[t].length; i++) {
                trust[t][i] = WITHOUT_EVIDENCE + (1 - WITHOUT_EVIDENCE) * moving[t][i];
                float sum = trust[t][i] * moving[t][i];
                if (objectness.length > 0) {
                    trust[t][i] += OBJECTNESS_TRUST;
                    sum += OBJECTNESS_TRUST * SUREST_OBJECTNESS * objectness[i];
                }
                scores[t][i] = sum / trust[t][i];
            }
        }
        return config.uses(Part.GRAPH) ? new ShotGraph(tokens).spread(scores, trust) : scores;
    }

    private static double leastBorder(float[][] values, float[][] moving) {
        float[] all = Floats.concat(values);
        Arrays.sort(all);
        double background = all[all.length / 4];
        double object = meanOfMoving(values, moving);
        return Math.max(LEAST_BORDER * object, Math.min(ABOVE_BACKGROUND * background, (background + object) / 2));
    }

    /** The mean value of tokens that move, the surest most. */
    private static double meanOfMoving(float[][] values, float[][] moving) {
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

    /** A number for each token, as a plane of another size. */
    float[] resized(float[] plane, int width, int height) {
        return PlaneFilter.resize(plane, tokens.get(0).columns(), tokens.get(0).rows(), 1, width, height);
    }

    /** The values of a frame as a plane of this size, from 0 on: above 0.5 is an object. */
    float[] pixels(int frame, int width, int height) {
        float[] pixels = resized(values[frame], width, height);
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] /= (float) (2 * border);
        }
        return pixels;
    }
}
