package io.flowcut.worker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DoubtRankingTest {
    private static Doubt doubt(String cause, double severity) {
        return new Doubt(cause, List.of(new FrameRange(0, 10), new FrameRange(20, 21)), severity, cause, "Try this");
    }

    @Test
    void videosAreRankedByAllTheirDoubtsTogether() {
        DoubtRanking ranking = DoubtRanking.NONE
                .with("once", List.of(doubt("noTracks", 0.6)))
                .with("never", List.of())
                .with("twice", List.of(doubt("noTracks", 0.5), doubt("lowScores", 0.4)));
        assertThat(ranking.videos()).isEqualTo(2);
        assertThat(ranking.causes()).isEqualTo(Map.of("noTracks", 2, "lowScores", 1));
        assertThat(ranking.briefWarnings())
                .containsExactly(
                        "twice: noTracks. Try this. Frames: 0-9, 20",
                        "twice: lowScores. Try this. Frames: 0-9, 20",
                        "once: noTracks. Try this. Frames: 0-9, 20");
    }

    @Test
    void aLargeJobStaysShortAndBeginsWithItsWorstVideo() {
        DoubtRanking ranking = DoubtRanking.NONE;
        for (int i = 0; i < 300; i++) {
            ranking = ranking.with("v" + i, List.of(doubt("noTracks", i == 250 ? 1 : 0.5), doubt("lowScores", 0.4)));
        }
        assertThat(ranking.mostDoubtful()).hasSize(100);
        assertThat(ranking.briefWarnings())
                .extracting(line -> line.split("[:;]")[0])
                .containsExactly("v250", "v0", "v1", "v2", "v3", "300 videos have doubtful labels");
    }
}
