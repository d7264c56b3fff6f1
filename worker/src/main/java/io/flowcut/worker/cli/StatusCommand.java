package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.Jobs;
import io.flowcut.worker.jobs.status.StatusPoller;
import io.flowcut.worker.jobs.status.StatusReport;
import io.flowcut.worker.service.RemoteService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "status",
        description = {
            "Show the progress of a job, or list all jobs.",
            "",
            "In a terminal, the status is refreshed until the job ends or you press Ctrl-C. Ctrl-C does not affect the"
                    + " job."
        },
        footer = {
            "",
            "Exit codes: 0 done or running, 1 it failed or was cancelled, 3 done with skipped videos, 5 its model failed its check."
        })
final class StatusCommand extends BaseCommand {
    private static final long REFRESH_SECONDS = 2;

    /** Jobs that are listed; the service keeps more. */
    private static final int MOST_LISTED = 100;

    @Parameters(arity = "0..1", paramLabel = "JOB", description = "A job id. Omit it to list all jobs.")
    private String job;

    @Option(names = "--once", description = "Print the status once and exit, even in a terminal.")
    private boolean once;

    @Option(names = "--watch", description = "Keep printing the status until the job ends, even without a terminal.")
    private boolean watch;

    @Option(
            names = "--price",
            paramLabel = "P",
            description =
                    "Hourly price of a GPU worker, used to show the current and expected cost. The default method uses no GPU"
                            + " workers.")
    private double price;

    @Mixin
    private OutputOptions.Json json;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() throws InterruptedException {
        refuseIf(job == null, "without a JOB", "--watch");
        refuseIf(watch, "with --watch", "--once");
        try (RemoteService service = temporal.connect(environment())) {
            Jobs jobs = new Jobs(service.client(), price);
            if (job != null) {
                return show(jobs, new StatusPoller(service.client(), job, price, /* billed= */ true));
            }
            List<StatusReport> all = jobs.list(MOST_LISTED);
            print(Map.of("jobs", all), StatusTable.of(all));
            return ExitCode.DONE;
        }
    }

    /** Shows a job, and where it is to be followed, again and again until it has ended. */
    private int show(Jobs jobs, StatusPoller poller) throws InterruptedException {
        boolean live = watch || (terminal().interactive() && !once && !json.wanted);
        StatusReport report = jobs.report(job);
        while (live && report.status().open()) {
            if (terminal().interactive()) {
                // Home, then clear below: less flicker than clearing first.
                terminal().err().print("\033[H\033[2J" + StatusTable.of(report));
            } else {
                terminal().err().println(StatusTable.line(report.status()));
            }
            terminal().err().flush();
            Optional<JobStatus> later = Optional.empty();
            while (later.isEmpty()) {
                TimeUnit.SECONDS.sleep(REFRESH_SECONDS);
                later = poller.poll();
            }
            report = jobs.report(later.get());
        }
        print(report, StatusTable.of(report));
        JobStatus status = report.status();
        if (!status.open() && !status.state().equals("done")) {
            return ExitCode.FAILED;
        }
        if (status.training() != null && status.training().failedCheck()) {
            return ExitCode.MODEL_FAILED_CHECK;
        }
        boolean skipped = status.videos() != null && status.videos().failed() > 0;
        return skipped && !status.open() ? ExitCode.DONE_WITH_SKIPPED_VIDEOS : ExitCode.DONE;
    }

    private void print(Object result, String table) {
        if (json.wanted) {
            terminal().json(result);
        } else {
            printf("%s", table);
        }
    }
}
