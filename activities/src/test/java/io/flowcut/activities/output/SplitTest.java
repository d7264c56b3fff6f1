package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitTest {

    private static Split.Video video(String content, String file, boolean hasObjects) {
        return new Split.Video(content, "file:///" + file, 20, hasObjects, Optional.empty(), Optional::empty);
    }

    /** A fixed camera, before which a square moves along a row. */
    private static Split.Video filmed(String content, int row, int brighter) {
        FrameSample sample = FrameSample.of(20, frame -> {
            byte[] levels = new byte[64 * 64];
            Arrays.fill(levels, (byte) (100 + brighter));
            Rle.ofBox(new Box(2 * frame, row, 3, 3), 64, 64).paint(levels, (byte) 0);
            return RgbImage.ofGrey(new Plane(64, 64, levels));
        });
        return new Split.Video(content, "file:///" + content, 20, true, Optional.empty(), () -> Optional.of(sample));
    }

    /** The sides for validation that many seeds give. */
    private static Set<Set<String>> sides(Split.Video... videos) {
        return IntStream.range(0, 30)
                .mapToObj(seed -> new Split(0.2, seed).validation(List.of(videos)))
                .collect(Collectors.toSet());
    }

    @Test
    void eachSideHasObjectsOrElseNothingIsKeptForValidation() {
        assertThat(sides(video("a", "a", true), video("b", "b", true), video("c", "c", false)))
                .containsOnly(Set.of("a"), Set.of("b"));
        assertThat(sides(video("a", "a", true), video("c", "c", false))).containsOnly(Set.of());
    }

    @ParameterizedTest
    @CsvSource({
        "stack.tif,stack.tif",
        "day_part1.mp4,day_part2.mp4",
        "film-Scene-001.mp4,film-Scene-002.mp4",
        "Qx1aB2cD3eF_000010_000020.mp4,Qx1aB2cD3eF_000030_000040.mp4"
    })
    void channelsAndPartsOfARecordingStayTogether(String one, String other) {
        assertThat(sides(video("a", one, true), video("b", other, true), video("c", "night_part1.mp4", true)))
                .containsOnly(Set.of("a", "b"), Set.of("c"));
    }

    @Test
    void aRecodedCopyStaysWithItsOriginalButAnotherClipOfTheCameraDoesNot() {
        assertThat(sides(filmed("a", 8, 0), filmed("b", 8, 2), filmed("c", 40, 0)))
                .containsOnly(Set.of("a", "b"), Set.of("c"));
    }

    @Test
    void videosWithoutCopiesAreDrawnByTheHashOfSeedAndDigestAsInEveryRelease() {
        List<String> digests = List.of("a", "b", "c", "d", "e");

        assertThat(new Split(0.2, 7)
                        .validation(digests.stream()
                                .map(one -> video(one, one, true))
                                .toList()))
                .containsExactly(Collections.min(digests, Comparator.comparing(one -> Sha256.of("7 " + one))));
    }

    @Test
    void aSingleVideoValidatesWhereHalfOrMoreAreAskedFor() {
        assertThat(new Split(0.5, 0).validation(List.of(video("a", "a", true)))).containsExactly("a");
    }

    @Test
    void dailyFilesAreNoClipsOfOneYouTubeVideo() {
        assertThat(sides(
                        video("a", "camera_gate_240110_120000.mp4", true),
                        video("b", "camera_gate_240111_120000.mp4", true)))
                .containsOnly(Set.of("a"), Set.of("b"));
    }
}
