package io.flowcut.activities.propose.motion.foreground;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.ShotChanges;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How surely each token of a frame belongs to what moves, for cuts that see one frame at a time: the frames of its chunk say more
 * than its own flow does.
 *
 * @param values from 0 to 1, row by row
 */
public record MovingTokens(int rows, int columns, float[] values) {
    /** To be raised when the same chunk gives others. */
    public static final int VERSION = 4;

    /** Those of each frame of a chunk, from its {@link CoarseFlow} with fields to both sides, and its {@link FrameTokens}. */
    public static List<MovingTokens> of(Records flow, Records tokens, int frames) {
        List<FlowPair> flows = new ArrayList<>(frames);
        List<FrameTokens> pictures = new ArrayList<>(frames);
        ShotChanges changes = new ShotChanges();
        for (int t = 0; t < frames; t++) {
            flows.add(CoarseFlow.decode(flow.next()).flow());
            pictures.add(FrameTokens.decode(tokens.next()));
            changes.add(flows.get(t), pictures.get(t));
        }
        List<Integer> shots = changes.finish();
        List<MovingTokens> moving = new ArrayList<>(frames);
        for (int shot = 0; shot < shots.size(); shot++) {
            int first = shots.get(shot);
            int end = shot + 1 < shots.size() ? shots.get(shot + 1) : frames;
            moving.addAll(ofShot(flows.subList(first, end), pictures.subList(first, end)));
        }
        return moving;
    }

    private static List<MovingTokens> ofShot(List<FlowPair> flows, List<FrameTokens> pictures) {
        Optional<TokenScores> scores = TokenScores.of(flows, pictures, InstancesConfig.DEFAULT, () -> {});
        List<MovingTokens> moving = new ArrayList<>(pictures.size());
        for (int t = 0; t < pictures.size(); t++) {
            FrameTokens frame = pictures.get(t);
            float[] values = new float[frame.rows() * frame.columns()];
            if (scores.isPresent()) {
                float[] found = scores.get().values()[t];
                for (int i = 0; i < values.length; i++) {
                    values[i] = (float)
                            Math.min(1, Math.max(0, found[i] / scores.get().border() - 0.5));
                }
            }
            moving.add(new MovingTokens(frame.rows(), frame.columns(), values));
        }
        return moving;
    }
}
