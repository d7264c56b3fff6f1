package io.flowcut.activities.propose.fixed;

import static io.flowcut.activities.propose.fixed.Arena.Animal.dark;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.fixed.Arena.Animal;
import io.flowcut.activities.propose.fixed.Arena.Floor;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FixedCameraTest {
    private static List<Animal> walker(int frame) {
        return List.of(dark(30 + 3 * frame, 80));
    }

    @Test
    void aCameraThatPansIsRefusedAfterThreeFrames() {
        Arena arena =
                new Arena(60, (t, x, y) -> 3 * Floor.BEDDING.grey(t, x + 2 * t, y) - 320, FixedCameraTest::walker);
        List<Integer> read = new ArrayList<>();
        boolean worth = CameraStillness.isWorthASample(arena.shot(), Arena.SIZE, t -> {
            read.add(t);
            return arena.read(t);
        });
        assertThat(worth).isFalse();
        assertThat(read).hasSize(3);
    }

    @Test
    void onlyAVideoWhoseDamageIsKnownIsDecodedInParallel() {
        VideoSource whole = new VideoSource("clip", "file:///clip.mp4", Optional.empty());

        assertThat(decodesInParallel(whole)).isTrue();
        assertThat(decodesInParallel(whole.withListOnly(true))).isFalse();
        assertThat(decodesInParallel(whole.with(FootageConfig.DEFAULT.between(0, 20))))
                .isFalse();
    }

    private static boolean decodesInParallel(VideoSource source) {
        Arena arena = new Arena(20, Floor.PLAIN, FixedCameraTest::walker);
        AtomicBoolean parallel = new AtomicBoolean();
        FrameSource frames = new FrameSource() {
            @Override
            public RgbImage read(int index) {
                return arena.read(index);
            }

            @Override
            public void decodeInParallel() {
                parallel.set(true);
            }
        };
        String digest = "0".repeat(64);
        ArtifactRef index = new ArtifactRef("file:///index", "application/json", digest, 0);
        VideoInfo video = new VideoInfo(source, digest, 20, Arena.SIZE.width(), Arena.SIZE.height(), index, List.of());
        VideoKeys keys = new VideoKeys(video, PipelineConfig.DEFAULT, "", "", false, /* forwardOnly= */ false);
        Host host = new Host(new MemoryStore(), null, null, view -> frames);
        new FixedCamera(keys, host, null, StepProgress.UNSHOWN).periods(arena.shot());
        return parallel.get();
    }

    @Test
    void aVideoWithACutIsRefused() {
        Floor cut = (t, x, y) -> 3 * Floor.BEDDING.grey(t, t < 45 ? x : y, t < 45 ? y : x) - 320;
        assertThat(new Arena(60, cut, FixedCameraTest::walker).verdict().suits())
                .isFalse();
    }

    @Test
    void aLongVideoWhoseLastQuarterPansIsRefused() {
        Floor floor = (t, x, y) -> 3 * Floor.BEDDING.grey(t, x + 2 * Math.max(0, t - 900), y) - 320;
        assertThat(new Arena(1200, floor, t -> walker(t % 60)).verdict().suits())
                .isFalse();
    }

    @Test
    void aHandInTheFirstFramesDoesNotMatter() {
        Floor hand = (t, x, y) -> t < 3 && x > 160 ? 60 : 180;
        assertThat(new Arena(60, hand, FixedCameraTest::walker).verdict().suits())
                .isTrue();
    }

    @Test
    void anEmptySceneAndAFewFramesAreRefused() {
        assertThat(new Arena(30, Floor.BEDDING, t -> List.of()).verdict().suits())
                .isFalse();
        assertThat(new Arena(1, Floor.PLAIN, FixedCameraTest::walker).verdict().suits())
                .isFalse();
    }

    @Test
    void marksOnAnEmptyFloorAreRefusedWhenTheCameraDrifts() {
        // The right side drifts further, as a slanted floor does, so no pose aligns all marks.
        Floor drifting = (t, x, y) -> markedFloor(x - t * (0.04 + 0.06 * x * x / 240 / 240), y);
        assertThat(new Arena(30, drifting, t -> List.of()).verdict().suits()).isFalse();
        assertThat(new Arena(30, (t, x, y) -> markedFloor(x, y), FixedCameraTest::walker)
                        .verdict()
                        .suits())
                .isTrue();
    }

    /** Faint specks give corners to align by, and two bright marks and a line lie on smooth ground. */
    private static double markedFloor(double x, double y) {
        double speck = Math.hypot(Math.IEEEremainder(x - 15, 30), Math.IEEEremainder(y - 15, 30));
        double mark = Math.hypot(Math.min(Math.abs(x - 60), Math.abs(x - 210)), y - 60);
        double line = Math.abs(y - 120);
        return 110 + 30 * Math.clamp(3 - speck, 0, 1) + 110 * Math.clamp(Math.max(7 - mark, 3 - line), 0, 1);
    }

    @Test
    void patternedObjectsThatChangeTheirSizeAreLeftToMotion() {
        Verdict verdict = new Arena(
                        40,
                        (t, x, y) -> 130,
                        t -> List.of(
                                new Animal(20 + 5 * t, 70, 10 + t, 8 + t, 0, 30),
                                new Animal(20 + 5 * t, 75 + t / 2.0, 10 + t, 8 + t, 0, 230)))
                .verdict();
        assertThat(verdict.isSteady()).isTrue();
        assertThat(verdict.suits()).isFalse();
    }
}
