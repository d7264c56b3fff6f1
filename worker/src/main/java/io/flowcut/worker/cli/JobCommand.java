package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.status.Jobs;
import io.flowcut.worker.service.RemoteService;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that tells a running job something. */
abstract class JobCommand extends BaseCommand {
    @Parameters(paramLabel = "JOB", description = "The job id that flowcut submit or --detach printed.")
    private String job;

    @Mixin
    private OutputOptions.Json json;

    @Mixin
    private TemporalOptions temporal;

    final void tell(BiConsumer<Jobs, String> action, String told) {
        try (RemoteService service = temporal.connect(environment())) {
            action.accept(new Jobs(service.client()), job);
        }
        if (json.wanted) {
            record Result(String job, String told) {}
            terminal().json(new Result(job, told));
        } else {
            println(job + ": " + told);
        }
    }

    @Command(name = "pause", description = "Pause a job, so that it starts no new steps.")
    static final class Pause extends JobCommand {
        @Override
        void execute() {
            tell(Jobs::pause, "pausing; running steps are finished");
        }
    }

    @Command(name = "resume", description = "Resume a paused job.")
    static final class Resume extends JobCommand {
        @Override
        void execute() {
            tell(Jobs::resume, "goes on");
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel a job.",
                "",
                "Finished steps are kept, and submitting the job again resumes from them."
            })
    static final class Cancel extends JobCommand {
        @Override
        void execute() {
            tell(Jobs::cancel, "is being cancelled; running steps stop after their batch");
        }
    }

    @Command(name = "retry-failed", description = "Retry the failed videos of a running job.")
    static final class RetryFailed extends JobCommand {
        @Override
        void execute() {
            tell(Jobs::retryFailed, "will run its failed videos once more");
        }
    }
}
