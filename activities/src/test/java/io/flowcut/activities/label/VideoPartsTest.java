package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VideoPartsTest {
    @Test
    void endsPartsWhereNoTrackGoesOn() {
        List<FrameRange> tracks =
                List.of(new FrameRange(10, 1201), new FrameRange(1201, 1301), new FrameRange(2300, 2351));

        assertThat(VideoParts.of(new FrameRange(0, 2500), tracks, true))
                .containsExactly(new FrameRange(0, 1201), new FrameRange(1201, 2201), new FrameRange(2201, 2500));
    }

    @Test
    void tracksStayWholeAndAllFramesAreInOnePart() {
        Random random = new Random(1);
        for (int run = 0; run < 200; run++) {
            int frames = 1 + random.nextInt(12_000);
            List<FrameRange> tracks = new ArrayList<>();
            for (int id = 1; id < 40 && frames > 1; id++) {
                int first = random.nextInt(frames - 1);
                tracks.add(new FrameRange(first, Math.min(frames, first + 2 + random.nextInt(800))));
            }

            List<FrameRange> parts = VideoParts.of(new FrameRange(0, frames), tracks, true);

            int end = 0;
            for (FrameRange part : parts) {
                assertThat(part.first()).isEqualTo(end);
                end = part.end();
                assertThat(part.size() >= VideoParts.SHORTEST || end == frames).isTrue();
            }
            assertThat(end).isEqualTo(frames);
            for (FrameRange track : tracks) {
                FrameRange part = parts.get(VideoParts.partOf(track.first(), parts));
                assertThat(track.first()).isGreaterThanOrEqualTo(part.first());
                assertThat(track.end()).isLessThanOrEqualTo(part.end());
            }
        }
    }

    @Test
    void aTrackThatNeverEndsIsCutBeforeTheNullsOfOthersGrowWithTheSquareOfTheLength() {
        int day = 24 * 3600 * 25;
        List<FrameRange> tracks = new ArrayList<>(List.of(new FrameRange(0, day)));
        assertThat(VideoParts.of(new FrameRange(0, day), tracks, true)).containsExactly(new FrameRange(0, day));

        IntStream.range(0, day / 100).forEach(i -> tracks.add(new FrameRange(100 * i, 100 * i + 50)));

        assertThat(VideoParts.of(new FrameRange(0, day), tracks, false))
                .as("where its masks fit into the heap of earlier releases")
                .containsExactly(new FrameRange(0, day));
        assertThat(VideoParts.of(new FrameRange(0, day), tracks, true))
                .allSatisfy(part -> assertThat(part.size()).isBetween(VideoParts.SHORTEST, 32_000));
    }
}
