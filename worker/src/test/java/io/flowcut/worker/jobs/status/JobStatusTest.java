package io.flowcut.worker.jobs.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JobStatusTest {
    private static JobStatus status(int videos, int frames) {
        return status(videos, frames, 1);
    }

    private static JobStatus status(int videos, int frames, double seconds) {
        JobStatus.Videos counts = new JobStatus.Videos(videos, 4, 0, List.of(), List.of());
        return new JobStatus(
                "job", "running", "label", "", seconds, "frames", frames, 400, 1, 1, null, counts, null, "", null);
    }

    @Test
    void finishedFramesGoDownOnlyWhenTheVideosAreLabelledAgain() {
        assertThat(status(2, 210).notBehind(status(2, 290))).isEqualTo(status(2, 290));
        assertThat(status(3, 300).notBehind(status(2, 290))).isEqualTo(status(3, 300));
        assertThat(status(0, 10).notBehind(status(3, 390))).isEqualTo(status(0, 10));
        assertThat(status(0, 10, 9).notBehind(status(0, 390))).isEqualTo(status(0, 10, 9));
    }
}
