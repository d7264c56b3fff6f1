package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.client.JobListener;
import io.flowcut.worker.jobs.status.JobStatus;
import java.nio.file.Path;
import java.util.Optional;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;

/** Shows the progress of a run: a bar on a terminal, else a line every few seconds. */
final class ProgressDisplay implements JobListener {
    static final long LINE_NANOS = 5_000_000_000L;

    private final RootCommand program;

    private final boolean quiet;
    private Optional<ProgressBar> bar = Optional.empty();
    private long nextLine = System.nanoTime();
    private String lastCounts = "";
    private long lastChange;
    private @Nullable JobStatus last;

    ProgressDisplay(RootCommand program, boolean quiet) {
        this.program = program;

        this.quiet = quiet;
    }

    @Override
    public void opened(Path own) {
        Logging.toFile(own.resolve("log.txt"), program.debug);
    }

    @Override
    public void warn(String line) {
        program.terminal.note(line);
    }

    @Override
    public void note(String line) {
        if (!quiet) {
            program.terminal.note(line);
        }
    }

    @Override
    public void progress(JobStatus reported) {
        JobStatus job = last == null ? reported : reported.notBehind(last);
        last = job.equals(reported) ? job : last;

        if (quiet) {
            return;
        }
        if (program.terminal.interactive()) {
            ProgressBar shown = bar.orElseGet(() -> bar("flowcut", " " + job.unit(), 1));
            bar = Optional.of(shown);
            shown.maxHint(job.total() > 0 ? job.total() : -1).stepTo(job.done());
            shown.setExtraMessage(" " + job.stage() + StatusTable.details(job));
        } else if (System.nanoTime() >= nextLine) {
            nextLine = System.nanoTime() + LINE_NANOS;
            // The rate and the time left change even when nothing else does.
            String counts = job.state() + job.stage() + StatusTable.details(job) + " " + job.done();
            if (!counts.equals(lastCounts)) {
                program.terminal.say(StatusTable.line(job));
                lastCounts = counts;
                lastChange = System.nanoTime();
            } else if (job.state().equals("running")) {
                // Some work has nothing to count, such as loading a model.
                String time = StatusTable.readable((System.nanoTime() - lastChange) * 1e-9);
                program.terminal.say(StatusTable.line(job) + "; the same for " + time);
            }
        }
    }

    /** A bar on standard error that counts in units of so many. */
    static ProgressBar bar(String task, String unit, long size) {
        return new ProgressBarBuilder()
                .setTaskName(task)
                .setUnit(unit, size)
                .setStyle(ProgressBarStyle.ASCII)
                .showSpeed()
                .setUpdateIntervalMillis(500)
                .setConsumer(new ConsoleProgressBarConsumer(System.err))
                .build();
    }

    @Override
    public void ended() {
        last = null;
        bar.ifPresent(ProgressBar::close);
        bar = Optional.empty();
    }
}
