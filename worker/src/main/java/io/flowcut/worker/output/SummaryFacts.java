package io.flowcut.worker.output;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What run.json says of the last job beyond its labels.
 *
 * @param config the settings of the job, beside those of the process that published it
 * @param promptsPath {@code prompts.path} as an absolute path
 * @param duplicateRows the rows of its lists that repeat an earlier one
 * @param leftOut what the search of its inputs has left out
 * @param busyCores as run.json has it
 */
public record SummaryFacts(
        String name,
        FlowCutConfig config,
        Provenance labelledBy,
        String promptsPath,
        int duplicateRows,
        List<LeftOutFiles> leftOut,
        Instant started,
        Instant ended,
        @Nullable Double busyCores) {
    /** @param process how this process works */
    static SummaryFacts ofJob(OpenedLabels job, FlowCutConfig process, List<LeftOutFiles> leftOut, Instant ended) {
        DatasetRequest request = job.request();
        return new SummaryFacts(
                request.name(),
                process.with(request.config()),
                Provenance.of(request.config()),
                request.promptsPath(),
                request.duplicateRows(),
                leftOut,
                Instant.ofEpochMilli(job.startedMillis()),
                ended,
                SharedTime.PROCESS.busyCores().orElse(null));
    }

    static SummaryFacts ofJob(OpenedLabels job, Output output, Instant ended) {
        return ofJob(
                job,
                output.config(),
                LeftOutFiles.stored(output.storage().artifacts(), job.request().leftOut()),
                ended);
    }

    /** The facts that the run.json of some labels has. */
    static SummaryFacts of(StoredSummary run) {
        return new SummaryFacts(
                run.name(),
                ConfigLoader.ofRun(run.config().sections()),
                run.labelledBy(),
                run.promptsPath(),
                run.duplicateRows(),
                run.leftOut().stream().filter(one -> !one.cameFromAProbe()).toList(),
                run.started(),
                run.started().plusMillis(Math.round(1000 * run.seconds())),
                run.busyCores());
    }
}
