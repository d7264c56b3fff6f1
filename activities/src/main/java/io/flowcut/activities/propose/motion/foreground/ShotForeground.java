package io.flowcut.activities.propose.motion.foreground;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.List;
import java.util.Optional;

/**
 * What rules find in the pixels of a shot: the scores of its graph, outlined by what is behind.
 *
 * @param rows of tokens
 * @param objects by frame and pixel, from 0 to 1: above 0.5 is an object
 * @param behind what the background added to them
 */
public record ShotForeground(
        int rows, int columns, TokenScores scores, Background background, float[][] objects, float[][] behind) {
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
            FrameTokens first = tokens.get(0);
            float[][] objects = new float[tokens.size()][];
            for (int t = 0; t < objects.length; t++) {
                objects[t] = ofGraph(scores, t, first.rows(), first.columns());
            }
            float[][] behind = config.uses(Part.BACKGROUND)
                    ? background.process(
                            objects, scores.evidence(), flows.get(0).forward().orElseThrow())
                    : new float[objects.length][objects[0].length];
            passed.run();
            return new ShotForeground(first.rows(), first.columns(), scores, background, objects, behind);
        });
    }

    int width() {
        return Background.FINER * columns;
    }

    int height() {
        return Background.FINER * rows;
    }

    /** What the graph says of the pixels of a frame, from 0 on: above 0.5 is an object. */
    float[] ofGraph(int frame) {
        return ofGraph(scores, frame, rows, columns);
    }

    private static float[] ofGraph(TokenScores scores, int frame, int rows, int columns) {
        float[] pixels = PlaneFilter.resize(
                scores.values()[frame], columns, rows, 1, Background.FINER * columns, Background.FINER * rows);
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] /= (float) (2 * scores.border());
        }
        return pixels;
    }
}
