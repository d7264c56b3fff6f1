package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.StatusReport;
import org.junit.jupiter.api.Test;

class StatusTableTest {
    private static String table(double gpuSeconds, long computedAgain) {
        JobStatus.Gpu gpu = new JobStatus.Gpu(gpuSeconds, 80, computedAgain, 0, 0);
        JobStatus job = new JobStatus("job", "done", "", "", 36, "frames", 72, 72, 2, 0, gpu, null, null, "", null);
        return StatusTable.of(new StatusReport(job, "", 3, "", ""));
    }

    @Test
    void repeatedFramesAreCountedBesideTheFramesOfTheJob() {
        assertThat(table(0, 24))
                .contains("frames   72 of 72, 2.00/s; 24 were computed again after a worker was lost\n")
                .doesNotContain("80", "GPU");
        assertThat(table(12, 0)).contains("frames   72 of 72, 2.00/s\n", "GPU time 12 s\n");
    }
}
