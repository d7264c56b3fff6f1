package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.DoubtRanking;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads run.json with its first video alone, since that of a large job does not fit into memory. */
public final class SummaryReader {
    private SummaryReader() {}

    /** @return empty where the folder has none */
    public static Optional<OutputSummary> read(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return files.open(file).map(opened -> {
            try (InputStream in = opened) {
                return OutputFormat.readSummary(in, file, OutputSummary.class, OutputSummary.Video.class, 1);
            } catch (IOException e) {
                throw FlowCutException.badInput(file, "not written by flowcut label: " + e.getMessage());
            }
        });
    }

    /**
     * What a job has made, after later jobs have added to its output and replaced its run.json.
     *
     * @param present the run.json of the last job
     * @param result what the job has answered
     */
    public static OutputSummary ofEarlierJob(
            OutputSummary present, StagedLabels labels, LabelResult result, Instant ended) {
        SummaryFacts job = SummaryFacts.ofJob(labels.opened(), FlowCutConfig.DEFAULT, List.of(), ended);
        List<OutputSummary.Step> steps = SummaryWriter.steps(labels.result().stats());
        double seconds = Duration.between(job.started(), ended).toMillis() / 1e3;
        long frames = steps.stream()
                .mapToLong(step -> step.computed() + step.reused())
                .max()
                .orElse(0);
        return new OutputSummary(
                present.formatVersion(),
                job.name(),
                result.state(),
                job.labelledBy().toString(),
                present.versions(),
                job.started().truncatedTo(ChronoUnit.SECONDS).toString(),
                seconds,
                frames / Math.max(seconds, 1e-3),
                /* busyCores= */ null,
                result.counts(),
                /* appended= */ null,
                labels.result().classes().orElse(null),
                /* searchedClasses= */ null,
                /* prompts= */ null,
                job.promptsPath(),
                /* estimate= */ null,
                new OutputSummary.Digests("", "", "", labels.result().digest()),
                List.of(),
                steps,
                GpuUse.of(labels.result().stats(), job.config().pipeline()),
                result.warnings(),
                /* warningDetails= */ null,
                DoubtRanking.NONE,
                result.failures(),
                job.duplicateRows(),
                /* leftOut= */ null,
                List.of(),
                Map.of());
    }
}
