package io.flowcut.activities.propose.motion.foreground;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.propose.motion.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.List;
import java.util.Optional;

/**
 * How surely each token of a shot is an object, by its motion and its objectness in all frames.
 *
 * @param values from 0 to 1, per frame and token
 * @param border the value that parts objects from the ground
 */
public record TokenScores(List<Evidence> evidence, float[][] values, double border) {
    /** Evidence of a whole shot, in tokens a frame, below which nothing moves. */
    private static final double LEAST_EVIDENCE = 0.5;
    /**
     * Least value of an object, as a share of what tokens have that surely move. Without it a wall that looks a little like an object
     * all over is taken for one.
     */
    private static final double LEAST_BORDER = 0.4;

    /**
     * @param passed is run when motion is measured, and when the graph has spread it
     * @return empty where nothing moves
     */
    static Optional<TokenScores> of(
            List<FlowPair> flows, List<FrameTokens> tokens, InstancesConfig config, Runnable passed) {
        List<Evidence> evidence = MotionEvidence.of(flows, tokens);
        passed.run();
        double sum = 0;
        for (Evidence frame : evidence) {
            for (float value : frame.moving()) {
                sum += value;
            }
        }
        if (sum < LEAST_EVIDENCE * evidence.size()) {
            return Optional.empty();
        }
        MotionAndObjectness scores =
                new MotionAndObjectness(evidence.stream().map(Evidence::moving).toArray(float[][]::new), tokens);
        float[][] values =
                scores.process(config.uses(Part.GRAPH) ? new ShotGraph(tokens)::spread : (own, trust) -> own);
        double border = Math.max(PlaneFilter.border(values), LEAST_BORDER * scores.ofMoving(values));
        passed.run();
        return Optional.of(new TokenScores(evidence, values, border));
    }
}
