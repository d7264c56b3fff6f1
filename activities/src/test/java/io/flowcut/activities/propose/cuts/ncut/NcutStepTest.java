package io.flowcut.activities.propose.cuts.ncut;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import io.flowcut.workflows.config.NcutConfig;
import io.flowcut.workflows.video.FrameRange;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class NcutStepTest {
    /** Features of 16 tokens, of which some look different. */
    private static FrameFeatures features(int different) {
        float[] features = new float[32];
        for (int token = 0; token < 16; token++) {
            features[2 * token + (token < different ? 0 : 1)] = 1;
        }
        return new FrameFeatures(4, 4, features, features.clone(), new float[4 * 4]);
    }

    @Test
    void cutsEveryFrameInOrder() {
        List<FrameFeatures> frames = List.of(features(3), features(5), features(6));
        List<byte[]> records = frames.stream().map(FrameFeatures::encode).toList();
        NcutStep step = new NcutStep(StepRecords.open(records), new NormalizedCut(NcutConfig.DEFAULT));
        assertThat(step.bytes()).isPositive();
        List<byte[]> masks = StepRecords.of(step, new FrameRange(4, 7));
        NormalizedCut cut = new NormalizedCut(NcutConfig.DEFAULT);
        assertThat(masks).hasSize(3);
        for (int i = 0; i < 3; i++) {
            List<FrameObject> expected = cut.process(frames.get(i));
            assertThat(expected).isNotEmpty();
            assertThat(Arrays.equals(masks.get(i), ProposalCodec.encode(4, 4, expected)))
                    .isTrue();
        }
    }
}
