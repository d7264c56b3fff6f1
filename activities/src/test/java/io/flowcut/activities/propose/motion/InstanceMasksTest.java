package io.flowcut.activities.propose.motion;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.propose.foreground.MotionEvidence;
import io.flowcut.activities.propose.foreground.PannedShot;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class InstanceMasksTest {
    /** The masks of a frame in which a square moves and a surer band at the left border stands still. */
    private static List<FrameObject> masks(InstancesConfig config) {
        NativeLibraries.load();
        PannedShot shot = new PannedShot(0, 100, 103, 106, 109, 112, 115);
        int width = PannedShot.WIDTH;
        int height = PannedShot.HEIGHT;
        float[][] values = new float[shot.frames()][width * height];
        for (int t = 0; t < values.length; t++) {
            for (int i = 0; i < width * height; i++) {
                boolean square = shot.covers(t, (i % width + 0.5) / width, (i / width + 0.5) / height);
                values[t][i] = square ? 0.85f : i % width < 40 ? 1 : 0;
            }
        }
        List<FrameTokens> tokens = shot.tokens();
        return new InstanceMasks(height, width, shot.cells(), config)
                .process(values, MotionEvidence.of(shot.cells(), tokens), tokens, 240)
                .get(2);
    }

    @Test
    void whatMovesScoresAboveASurerObjectThatStandsStill() {
        List<FrameObject> masks = masks(InstancesConfig.DEFAULT);
        assertThat(masks)
                .extracting(FrameObject::identity)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(one -> one.since() == 240);
        int still = masks.get(0).mask().decode().pixels()[0] == 1 ? 0 : 1;
        assertThat(masks.get(1 - still).score()).isGreaterThan(masks.get(still).score());
    }

    @Test
    void aSettingLeavesOutWhatStandsStillAndKeepsTheRestAsItIs() {
        FrameObject moving = masks(InstancesConfig.DEFAULT).stream()
                .filter(mask -> mask.mask().decode().pixels()[0] == 0)
                .findAny()
                .orElseThrow();
        assertThat(masks(new InstancesConfig(true, "none", false, false)))
                .singleElement()
                .extracting(one -> one.mask().decode().pixels())
                .isEqualTo(moving.mask().decode().pixels());
    }
}
