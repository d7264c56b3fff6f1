package io.flowcut.worker.experiments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.Estimate;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.report.DoubtRanking;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class RunTrackingTest {
    private static final String DIGEST = "0".repeat(64);
    public static final OutputSummary SUMMARY = new OutputSummary(
            OutputSummary.FORMAT_VERSION,
            "my videos",
            "done",
            "motion",
            new OutputSummary.Versions("0.1.0", "abc", "17", "4.13.0", "1.38.0"),
            "2026-11-24T00:00:00Z",
            12.5,
            3.2,
            null,
            new Counts(2, 0, 40, 60, 3, 70),
            null,
            null,
            null,
            null,
            null,
            null,
            new OutputSummary.Digests(DIGEST, DIGEST, DIGEST, DIGEST),
            List.of(new OutputSummary.Model("flow", "raft-large", DIGEST, "PyTorch", "fp32", false)),
            List.of(new OutputSummary.Step("flow", 40, 0, 3.5)),
            new GpuUse(3.5, 40, 8),
            List.of(),
            null,
            DoubtRanking.NONE,
            List.of(),
            0,
            /* leftOut= */ null,
            List.of(),
            Map.of("flow", Map.of("stride", 2), "ncut", Map.of("tau", 0.2), "training", Map.of("steps", 9)));

    @TempDir
    Path out;

    public static Optional<String> finish(RunTracking tracking, Path out, OutputSummary summary) {
        return tracking.of(DiskFiles.FAST, Location.of(out), JobRun.LABELLING, Optional.empty())
                .finished(new LabellingRun(summary, Location.of(out)));
    }

    @Test
    void aResultThatIsToldTwiceIsRecordedOnce() {
        RunTracking tracking = new RunTracking(Map.of());
        JobRun run = tracking.of(DiskFiles.FAST, Location.of(out), JobRun.LABELLING, Optional.empty());
        run.begun("my videos", Instant.parse(SUMMARY.startedAt()).toEpochMilli(), "inputs");
        finish(tracking, out, SUMMARY);
        run.priced(3);
        Outbox outbox = new Outbox(out.resolve(OutputNames.TRACKING));
        List<Outbox.Entry> once = outbox.all(outbox.runs().get(0));

        finish(tracking, out, SUMMARY);
        run.priced(3);
        run.ended(0, new RunEnded(TrackingEvent.Status.KILLED, 1), "told late");

        assertThat(outbox.runs()).hasSize(1);
        assertThat(outbox.all(outbox.runs().get(0))).isEqualTo(once);
    }

    @Test
    void withoutAServerARunWaitsInTheOutbox() {
        assertThat(finish(new RunTracking(Map.of()), out, SUMMARY)).isEmpty();
        Outbox outbox = new Outbox(out.resolve(OutputNames.TRACKING));
        assertThat(outbox.runs()).hasSize(1);
        List<Outbox.Entry> events = outbox.pending(outbox.runs().get(0));
        assertThat(events)
                .extracting(entry -> (Object) entry.event().getClass())
                .containsExactly(
                        RunStarted.class,
                        DatasetLogged.class,
                        MetricsLogged.class,
                        ArtifactLogged.class,
                        ArtifactLogged.class,
                        ArtifactLogged.class,
                        RunEnded.class);
        assertThat(((RunStarted) events.get(0).event()).params()).containsExactly(Map.entry("flow.stride", "2"));
        assertThat(((RunStarted) events.get(0).event()).tags())
                .containsEntry("flowcut.models.flow", "raft-large PyTorch fp32 " + DIGEST)
                .hasEntrySatisfying(
                        "mlflow.note.content", text -> assertThat(text).contains("3 tracks", out.toString()));
        assertThat(((MetricsLogged) events.get(2).event()).points())
                .contains(new MetricPoint("steps/flow/seconds", 3.5, 1795478412500L, 44))
                .contains(new MetricPoint("framesPerTrack", 20, 1795478412500L, 44))
                .noneMatch(point -> point.key().equals("steps/flow/reused"));
    }

    @Test
    void doubtsAreCountedByCauseAndTheWorstAreNamedInATag() {
        Doubt doubt = new Doubt("noTracks", List.of(new FrameRange(0, 40)), 1, "no object was found", "Try this");
        OutputSummary doubted =
                Settings.with(SUMMARY, Map.of("doubts", DoubtRanking.NONE.with("walk", List.of(doubt))));
        finish(new RunTracking(Map.of()), out, doubted);
        Outbox outbox = new Outbox(out.resolve(OutputNames.TRACKING));
        List<Outbox.Entry> events = outbox.pending(outbox.runs().get(0));
        assertThat(((RunStarted) events.get(0).event()).tags())
                .containsEntry("flowcut.doubts", "walk: no object was found. Try this. Frames: 0-39");
        assertThat(((MetricsLogged) events.get(2).event()).points())
                .filteredOn(point -> point.value() == 1)
                .extracting(MetricPoint::key)
                .contains("doubtfulVideos", "doubts/noTracks");
    }

    @Test
    void theEstimateOfAReviewGoesToTheRunOfItsLabelsOnce() {
        RunTracking tracking = new RunTracking(Map.of());
        finish(tracking, out, SUMMARY);
        Estimate estimate = new Estimate("2026-01-02", Estimate.Share.of(9, 10), null, null);
        for (int review = 0; review < 2; review++) {
            assertThat(tracking.record(Location.of(out), StorageConfig.DEFAULT, estimate))
                    .isEmpty();
        }
        Outbox outbox = new Outbox(out.resolve(OutputNames.TRACKING));
        List<Outbox.Entry> events = outbox.pending(outbox.runs().get(0));
        assertThat(events).hasSize(8);
        assertThat(((MetricsLogged) events.get(7).event()).points())
                .hasSize(4)
                .anyMatch(point -> point.key().equals("estimate/precision") && point.value() == 0.9);
    }

    @Test
    void aServerThatIsDownIsReportedAndLosesNothing() {
        RunTracking tracking = new RunTracking(Map.of(Tracking.URI_VARIABLE, "http://127.0.0.1:1"));
        assertThat(finish(tracking, out, SUMMARY).orElseThrow())
                .contains("http://127.0.0.1:1")
                .contains("flowcut tracking push " + out);
        Outbox outbox = new Outbox(out.resolve(OutputNames.TRACKING));
        assertThat(outbox.pending(outbox.runs().get(0))).hasSize(7);
    }

    @Test
    void pushingNeedsAServer() {
        assertThatThrownBy(() -> new RunTracking(Map.of()).push(Location.of(out), StorageConfig.DEFAULT))
                .isInstanceOf(TrackingException.class)
                .hasMessageContaining(Tracking.URI_VARIABLE);
    }
}
