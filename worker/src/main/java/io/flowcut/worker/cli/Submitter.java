package io.flowcut.worker.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.MetricsConfig;
import io.flowcut.worker.jobs.client.Job;
import io.flowcut.worker.jobs.client.JobLauncher;
import io.flowcut.worker.jobs.client.Submission;
import io.flowcut.worker.observability.Observability;
import io.flowcut.workflows.Markdown;
import io.temporal.common.Priority;
import java.util.Locale;
import java.util.Optional;

/** Leaves a job to the workers of a Temporal service, and prints its id. */
record Submitter(BaseCommand command, TemporalOptions temporal, Optional<Priority> order, boolean json) {
    static final String DETACH =
            "Submit the job to a Temporal service, print its id, and exit. Pass the id to flowcut status or flowcut"
                    + " result.";

    void submit(Job<?> job, FlowCutConfig config, String out, Submission.Existing existing) {
        // Traces begin here; metrics are a worker's.
        try (Observability traces = Observability.start(MetricsConfig.DEFAULT, command.environment())) {
            JobLauncher launcher = new JobLauncher(
                    () -> temporal.connect(command.environment(), traces),
                    command.tracking(),
                    new ProgressDisplay(command.program(), quiet()));
            print(launcher.submit(job, config, out, order, existing));
        }
    }

    private void print(JobLauncher.Submitted job) {
        if (json) {
            // No videos are known where the workers find them.
            @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            record Result(String job, String state, int videos, String output) {}
            String state = job.state().name().toLowerCase(Locale.ROOT);
            command.terminal().json(new Result(job.id(), state, job.videos(), job.output()));
            return;
        }
        String what = switch (job.state()) {
            case STARTED -> job.videos() == 0 ? "submitted" : "submitted, " + Markdown.count(job.videos(), "video");
            case RUNNING -> "is already running";
            case DONE -> "is already done (--again runs it again)";
        };
        if (!quiet()) {
            command.terminal().say("job " + what + "; output " + job.output());
        }
        command.println(job.id());
    }

    private boolean quiet() {
        return command.isGiven("--quiet");
    }
}
