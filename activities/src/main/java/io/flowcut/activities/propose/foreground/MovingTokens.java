package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.ShotChanges;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.video.FrameRange;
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
        List<FrameTokens> images = new ArrayList<>(frames);
        ShotChanges changes = new ShotChanges();
        for (int t = 0; t < frames; t++) {
            flows.add(CoarseFlow.decode(flow.next()).flow());
            images.add(FrameTokens.decode(tokens.next()));
            changes.add(flows.get(t), images.get(t));
        }
        List<Integer> shots = changes.finish();
        List<MovingTokens> moving = new ArrayList<>(frames);
        for (int index = 0; index < shots.size(); index++) {
            FrameRange shot = PartWriter.shot(shots, index, frames);
            List<FrameTokens> own = images.subList(shot.first(), shot.end());
            Optional<TokenScores> scores =
                    TokenScores.of(flows.subList(shot.first(), shot.end()), own, InstancesConfig.DEFAULT, () -> {});
            for (int t = 0; t < own.size(); t++) {
                float[] values = new float[own.get(t).rows() * own.get(t).columns()];
                for (int i = 0; scores.isPresent() && i < values.length; i++) {
                    double share = scores.get().values()[t][i] / scores.get().border();
                    values[i] = (float) Math.min(1, Math.max(0, share - 0.5));
                }
                moving.add(new MovingTokens(own.get(t).rows(), own.get(t).columns(), values));
            }
        }
        return moving;
    }
}
