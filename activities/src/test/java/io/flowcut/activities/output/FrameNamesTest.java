package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FrameNamesTest {
    @Test
    void areThoseOfTheFrames() {
        assertThat(names("00100", "00105", "b c")).containsExactly("00100", "00105", "b c");
    }

    @Test
    void areIndicesWhereTwoFramesHaveTheSameName() {
        assertThat(names("a", "b", "a")).containsExactly("00000", "00001", "00002");
    }

    @Test
    void neverLeadOutOfTheFolder() {
        for (String name : List.of("..", "../a", "a/b", "a\nb", "x".repeat(300))) {
            assertThatThrownBy(() -> names("a", name)).isInstanceOf(FlowCutException.class);
        }
    }

    private static List<String> names(String... names) {
        ArtifactRef index = new ArtifactRef("file:/index", "application/json", "0".repeat(64), 0);
        VideoSource source = new VideoSource("clip", "file:/clip", Optional.empty());
        VideoInfo video = new VideoInfo(source, "0".repeat(64), names.length, 8, 8, index, List.of());
        return FrameNames.ofFiles(Stream.of(names).map(name -> name + ".png").toList(), video);
    }
}
