package io.flowcut.workflows.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.ArtifactRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VideoInfoTest {
    private static final ArtifactRef INDEX =
            new ArtifactRef("file:/store/index", "application/json", "1".repeat(64), 1);

    @Test
    void aVideoThatWasMovedKeepsWhatIsKnownOfItsRepeats() {
        VideoInfo.Distinct distinct = new VideoInfo.Distinct("2".repeat(64), 16, INDEX);
        VideoInfo video = new VideoInfo(
                new VideoSource("a", "file:/old/a.mp4", Optional.empty()),
                "3".repeat(64),
                32,
                64,
                48,
                INDEX,
                List.of(),
                Optional.of(distinct),
                Optional.empty(),
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                Map.of());
        VideoInfo moved = video.at("file:/new/a.mp4");
        assertThat(moved.source().uri()).isEqualTo("file:/new/a.mp4");
        assertThat(moved.view().frames()).isEqualTo(16);
        assertThat(moved.at("file:/old/a.mp4")).isEqualTo(video);
    }
}
