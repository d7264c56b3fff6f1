package io.flowcut.worker.review;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.client.JobLauncher;
import io.flowcut.worker.jobs.client.JobListener;
import io.flowcut.worker.jobs.client.LearningJob;
import io.flowcut.worker.jobs.opening.InheritedSettings;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.workflows.Markdown;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the job that learns from the corrections of the output under review, one round at a time. Thread-safe. */
public final class Learner extends BackgroundTask implements JobListener {
    private static final Logger log = LoggerFactory.getLogger(Learner.class);
    private static final int SIGINT = 2;
    private static final Status IDLE = Status.of(State.IDLE, "");

    private final Setup setup;
    private final String out;
    private final OpenLabels labels;
    private final Publisher publisher;
    private final IdleTimer requests;
    private volatile StopSignal stop = new StopSignal();
    private volatile Status status = IDLE;

    /** @param settings is given those that the labels were made with, and loads the review's own over them, with {@code prompts.learn} */
    public record Setup(Function<Map<String, Object>, FlowCutConfig> settings, Pipeline pipeline) {}

    enum State {
        IDLE,
        RUNNING,
        DONE,
        FAILED
    }

    /**
     * @param total 0 while it is not known
     * @param secondsLeft in the present stage; negative while that is not known
     */
    record Status(State state, String text, long done, long total, double secondsLeft) {
        static Status of(State state, String text) {
            return new Status(state, text, 0, 0, -1);
        }
    }

    /** @param requests is kept busy, so that less urgent work waits */
    Learner(Setup setup, String out, OpenLabels labels, Publisher publisher, IdleTimer requests) {
        super("learning", "learning failed");
        this.setup = setup;
        this.out = out;
        this.labels = labels;
        this.publisher = publisher;
        this.requests = requests;
        start();
    }

    @Override
    void work() {
        if (isRunning()) {
            status = requests.during(this::round);
        }
    }

    synchronized void begin() {
        if (!isRunning()) {
            stop = new StopSignal();
            status = Status.of(State.RUNNING, "Stage 1 of 3, collecting your labels…");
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
        return isRunning() && isCancelled() ? Status.of(State.RUNNING, "Cancelling…") : status;
    }

    private boolean isCancelled() {
        return stop.exitCode().isPresent();
    }

    private Status round() {
        // The job reads run.json, which is gone while the labels are written.
        await(() -> isCancelled() || publisher.isSettled());
        try {
            JobLauncher launcher = new JobLauncher(EmbeddedService::new, new RunTracking(Map.of()), this);
            Optional<LearningJob.Learned> learned = isCancelled()
                    ? Optional.empty()
                    : launcher.run(
                            LearningJob.again(out, labels.snapshot().summary().name()),
                            setup.settings()
                                    .apply(InheritedSettings.toLearnAgain(
                                            labels.storage.files(), labels.output.root())),
                            out,
                            Optional.empty(),
                            setup.pipeline(),
                            stop);
            publisher.refresh();
            return learned.map(one -> done(one.summary())).orElse(IDLE);
        } catch (RuntimeException | OutOfMemoryError e) {
            log.warn("learning failed: {}", cause(e), e);
            return Status.of(State.FAILED, "Learning failed: " + cause(e));
        }
    }

    private static Status done(OutputSummary labels) {
        String videos = Markdown.count(labels.counts().videos(), "video");
        String tracks = Markdown.count(labels.counts().tracks(), "track");
        return Status.of(State.DONE, "The model has labelled " + videos + ", with " + tracks + ".");
    }

    @Override
    public void progress(JobStatus job) {
        boolean training = job.stage().equals("train");
        if (training || job.stage().equals("predict")) {
            String counts = job.total() > 0 ? ": " + job.done() + " of " + job.total() + " " + job.unit() : "…";
            String stage = training ? "Stage 2 of 3, training the model" : "Stage 3 of 3, labelling the videos";
            status = new Status(State.RUNNING, stage + counts, job.done(), job.total(), job.etaSeconds());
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
        super.close();
    }
}
