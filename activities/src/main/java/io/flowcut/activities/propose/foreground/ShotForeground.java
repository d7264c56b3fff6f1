package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What rules find in the pixels of a shot: the scores of its graph, outlined by what is behind.
 *
 * @param flows of each frame, on the coarse grid
 * @param objects by frame and pixel, from 0 to 1: above 0.5 is an object
 * @param behind what the background added to them
 */
public record ShotForeground(
        List<FlowPair> flows, TokenScores scores, Background background, float[][] objects, float[][] behind) {
    /**
     * @param background has its images
     * @param passed is run after motion, the graph and the background, as far as they are reached
     * @return empty where nothing moves
     */
    public static Optional<ShotForeground> of(
            List<FlowPair> flows,
            List<FrameTokens> tokens,
            Background background,
            InstancesConfig config,
            Runnable passed) {
        return TokenScores.of(flows, tokens, config, passed).map(scores -> {
            float[][] objects = new float[tokens.size()][];
            Arrays.setAll(objects, t -> scores.pixels(t, background.width, background.height));
            FlowField grid = flows.get(0).forward().orElseThrow();
            float[][] behind = config.uses(Part.BACKGROUND)
                    ? background.process(objects, scores.evidence(), grid)
                    : new float[objects.length][objects[0].length];
            passed.run();
            return new ShotForeground(flows, scores, background, objects, behind);
        });
    }

    int width() {
        return background.width;
    }

    int height() {
        return background.height;
    }
}
