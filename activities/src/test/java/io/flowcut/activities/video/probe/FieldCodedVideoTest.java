package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interlaced H.264 whose fields are coded one by one (PAFF). */
class FieldCodedVideoTest {
    private static final int FRAMES = 24;

    private static Path file(String name) {
        return TestData.path("cases/recorders/" + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fields.ts", "fields.mp4", "field-pairs.mp4"})
    void aListedVideoHasOneFrameForTwoFieldsAndEachCanBeRead(String name) {
        VideoSource source = new VideoSource("cam", file(name).toUri().toString(), Optional.empty());

        ListedVideo listed = ListedVideo.of(new LocalStorage(new MemoryStore()), source, StepProgress.UNSHOWN);

        assertThat(listed.video().frames()).isEqualTo(FRAMES);
        assertThat(listed.video().warnings()).isEmpty();
        assertThat(listed.rate()).isCloseTo(25, within(0.01));
        try (FrameSource frames = listed.open(32)) {
            for (int frame : new int[] {0, 1, 23, 12, 13, 5}) {
                double grey = (40 + 6 * frame - 16) * 255.0 / 219;
                assertThat((double) Byte.toUnsignedInt(frames.read(frame).pixels()[0]))
                        .as("frame " + frame)
                        .isCloseTo(grey, within(2.0));
            }
        }
    }

    @Test
    void packetsThatHoldBothFieldsGiveTheFramesWithoutDecoding() {
        VideoBytes bytes = new VideoBytes.OnDisk(file("field-pairs.mp4"));
        try (VideoContainer container = new VideoContainer(bytes, "pairs", new Codecs(Set.of()))) {
            PacketListing listing = PacketListing.of(container, 0, StepProgress.UNSHOWN);

            assertThat(listing.frames().orElseThrow().timestamps()).hasSize(FRAMES);
        }
    }
}
