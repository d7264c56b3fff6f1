package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.FakeVideo;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentFramesTest {
    @Test
    void decodesAFrameOnceWhileItIsAmongTheLastOnes() {
        FakeVideo video = new FakeVideo(9);
        // Three images of 12 bytes.
        RecentFrames frames = new RecentFrames(info -> video.open(), 36);
        for (int step = 0; step < 2; step++) {
            try (FrameSource source = frames.open(video.info())) {
                for (int index : new int[] {0, 1, 2}) {
                    assertThat(FakeVideo.index(source.read(index))).isEqualTo(index);
                }
            }
        }
        assertThat(video.decoded()).containsExactly(0, 1, 2);
        try (FrameSource source = frames.open(video.info())) {
            source.read(3);
            source.read(1);
            source.read(0);
        }
        assertThat(video.decoded()).containsExactly(0, 1, 2, 3, 0);
        assertThat(video.stillOpen()).isZero();
    }

    @Test
    void framesThatWereReadOftenMakeRoomForThoseOfTheNextChunk() {
        FakeVideo video = new FakeVideo(96);
        RecentFrames frames = new RecentFrames(info -> video.open(), 12 * 20);
        try (FrameSource source = frames.open(video.info())) {
            for (int first = 0; first < 96; first += 16) {
                for (int step = 0; step < 3; step++) {
                    IntStream.range(first, first + 16).forEach(source::read);
                }
            }
        }
        assertThat(video.decoded()).hasSize(96);
    }
}
