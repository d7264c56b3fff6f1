package io.flowcut.worker.review;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobStatus;
import io.flowcut.worker.run.LearningJob;
import io.flowcut.worker.run.StopSignal;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the job that learns from the corrections of the output under review, one round at a time. Thread-safe. */
public final class Learner implements Job.Listener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Learner.class);
    private static final int SIGINT = 2;
    private static final Status IDLE = new Status(State.IDLE, "", 0, 0);

    private final Setup setup;
    private final String out;
    private final OpenLabels labels;
    private final Publisher publisher;
    private final BackgroundTask task;
    private volatile StopSignal stop = new StopSignal();
    private volatile Status status = IDLE;

    /** @param settings with {@code prompts.learn}; they are loaded for each round */
    public record Setup(Supplier<FlowCutConfig> settings, Pipeline pipeline) {}

    enum State {
        IDLE,
        RUNNING,
        DONE,
        FAILED
    }

    /** @param total 0 while it is not known */
    record Status(State state, String text, long done, long total) {}

    /** @param requests is kept busy, so that less urgent work waits */
    Learner(Setup setup, String out, OpenLabels labels, Publisher publisher, IdleTimer requests) {
        this.setup = setup;
        this.out = out;
        this.labels = labels;
        this.publisher = publisher;
        task = new BackgroundTask("learning", "learning failed", () -> {
            if (isRunning()) {
                status = requests.during(this::round);
            }
        });
        task.start();
    }

    synchronized void start() {
        if (!isRunning()) {
            stop = new StopSignal();
            status = new Status(State.RUNNING, "Stage 1 of 3, collecting your labels…", 0, 0);
        }
    }

    /** The labels stay as they are, and the next round resumes from what is finished. */
    void cancel() {
        stop.request(SIGINT);
    }

    boolean isRunning() {
        return status.state() == State.RUNNING;
    }

    Status status() {
        return isRunning() && isCancelled() ? new Status(State.RUNNING, "Cancelling…", 0, 0) : status;
    }

    private boolean isCancelled() {
        return stop.exitCode().isPresent();
    }

    private Status round() {
        // The job reads run.json, which is gone while the labels are written.
        task.await(() ->
                isCancelled() || !publisher.isPending() || publisher.problem().isPresent());
        try {
            Optional<LearningJob.Learned> learned = isCancelled()
                    ? Optional.empty()
                    : new Job(EmbeddedService::new, setup.pipeline(), this, stop)
                            .run(
                                    LearningJob.again(out, labels.start().name()),
                                    setup.settings().get(),
                                    out);
            publisher.refresh();
            return learned.map(one -> new Status(State.DONE, outcome(one.summary()), 0, 0))
                    .orElse(IDLE);
        } catch (RuntimeException | OutOfMemoryError e) {
            String cause = e instanceof FlowCutException ? e.getMessage() : e.toString();
            log.warn("learning failed: {}", cause, e);
            return new Status(State.FAILED, "Learning failed: " + cause, 0, 0);
        }
    }

    private static String outcome(RunSummary labels) {
        return "The model has labelled " + Markdown.count(labels.counts().videos(), "video") + ", with "
                + Markdown.count(labels.counts().tracks(), "track") + ".";
    }

    @Override
    public void progress(JobStatus job) {
        boolean training = job.stage().equals("train");
        if (training || job.stage().equals("predict")) {
            String counts = job.total() > 0 ? ": " + job.done() + " of " + job.total() + " " + job.unit() : "…";
            String stage = training ? "Stage 2 of 3, training the model" : "Stage 3 of 3, labelling the videos";
            status = new Status(State.RUNNING, stage + counts, job.done(), job.total());
        }
    }

    @Override
    public void note(String line) {
        log.info(line);
    }

    @Override
    public void opened(Path own) {}

    @Override
    public void ended() {}

    @Override
    public void close() {
        cancel();
        task.close();
    }
}
