package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.api.SelfTrainResult;
import java.util.List;
import java.util.Optional;

/**
 * Learns a model from a few labelled frames and labels videos with it, by the workflow of a self-training. The command holds the lock of the folder of the
 * stages, and not that of the output, so a review of it can go on.
 *
 * @param inputs as for {@link LabelJob}; the output folder alone stands for the videos that were labelled into it
 * @param replace whether the outputs of another request may be written over
 */
public record LearningJob(List<String> inputs, String name, String out, boolean replace)
        implements Job<LearningJob.Learned> {

    /** @param summary run.json of the model's labels */
    public record Learned(SelfTrainResult result, OutputSummary summary, String report) {}

    /** The next round for an output folder, from its corrections. Its settings need {@code prompts.learn}. */
    public static LearningJob again(String out, String name) {
        return new LearningJob(List.of(out), name, out, /* replace= */ true);
    }

    @Override
    public String folder(String output) {
        return Location.of(output).resolve(OutputNames.LEARNED).toString();
    }

    @Override
    public Submission<Learned> submission(JobSession session) {
        session.checkedPipeline();

        return SelfTrainingJob.submission(
                session.config(), inputs, out, name, Optional.empty(), replace, ResultReader::learned);
    }
}
