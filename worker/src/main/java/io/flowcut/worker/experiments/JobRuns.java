package io.flowcut.worker.experiments;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.WorkflowRun;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.tracking.TrackedJob;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of the MLflow runs in one output folder: how they begin, resume, show progress and end. What a finished run says is left to {@link RunTracking}. Methods
 * throw {@link TrackingException} where an outbox is damaged, or a variable has a value that is not allowed.
 */
public final class JobRuns {
    /** Tag with a digest of all that a job was given. */
    private static final String INPUTS_TAG = "flowcut.inputs";

    private static final Logger LOG = LoggerFactory.getLogger(JobRuns.class);

    private final Tracking tracking;
    private final Map<String, String> environment;
    private final FileSystem files;
    private final Location out;
    private final boolean stages;

    JobRuns(Tracking tracking, Map<String, String> environment, FileSystem files, Location out, boolean stages) {
        this.tracking = tracking;
        this.environment = environment;
        this.files = files;
        this.out = Location.of(out.uri());
        this.stages = stages;
    }

    public boolean hasServer() {
        return tracking.hasServer();
    }

    /** Begins a run, or resumes the last one if that had the same inputs and did not finish. */
    public void begin(RunStarted started, String inputs) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            Optional<String> unfinished = lastLike(outbox, started)
                    .filter(key -> !outbox.isFinished(key)
                            && inputs.equals(outbox.started(key).tags().get(INPUTS_TAG)));
            RunStarted own = started.with(Map.of(INPUTS_TAG, inputs));
            while (outbox.runs().contains(key(own))) {
                own = own.in(own.experiment(), own.startMillis() + 1);
            }
            start(outbox, unfinished, own);
            // What stays in the outbox is sent, or reported, at the end of the job.
            outbox.send(tracking.impatient(), () -> {});
        }
    }

    /** Gives the run that a job began its final start, and returns its key. The stage of a self-training and the job of an earlier release have begun none. */
    String complete(OutputOutbox outbox, RunStarted started) {
        // It has ended already where the publishing is repeated.
        return start(
                outbox,
                lastLike(outbox, started)
                        .filter(key -> outbox.started(key).tags().containsKey(INPUTS_TAG)
                                && outbox.end(key)
                                        .map(end -> end.endMillis() > started.startMillis())
                                        .orElse(true)),
                started);
    }

    private String start(OutputOutbox outbox, Optional<String> continued, RunStarted started) {
        String key = continued.orElseGet(() -> key(started));
        outbox.start(
                key,
                continued
                        .map(outbox::started)
                        .map(earlier -> started.in(experiment(outbox, key), earlier.startMillis())
                                .with(Maps.filterKeys(earlier.tags(), INPUTS_TAG::equals)))
                        .orElse(started));
        return key;
    }

    private static Optional<String> lastLike(OutputOutbox outbox, RunStarted started) {
        return outbox.lastStarted(Maps.filterKeys(started.tags(), OutputOutbox.COMMAND_TAG::equals))
                .map(LinkedRun::key);
    }

    /** Workers of earlier releases make the same key, and so complete the run that a command has begun. */
    private static String key(RunStarted run) {
        return run.name().replaceFirst(" ", "-").replaceAll("[^A-Za-z0-9._-]", "_") + "-" + run.startMillis();
    }

    /** Whoever began a run may have known nothing of MLflow. The first process that does know it chooses the experiment then. */
    private String experiment(OutputOutbox outbox, String key) {
        String named = outbox.started(key).experiment();
        return named.equals(Tracking.DEFAULT_EXPERIMENT) && !outbox.wasSent(key) ? tracking.experiment() : named;
    }

    /** Whether the labels that have this digest and this start have their finished run here. */
    public boolean hasRecorded(RunSummary summary) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            return outbox.lastRun(
                            Map.of(OutputOutbox.DIGEST_TAG, summary.digests().dataset()))
                    .flatMap(run -> outbox.end(run.key()))
                    .filter(end -> end.endMillis()
                            >= Instant.parse(summary.startedAt()).toEpochMilli())
                    .isPresent();
        }
    }

    /** The run of the job that is at work, once that has begun it. */
    public Optional<TrackedJob.Run> open() {
        try (OutputOutbox outbox = new OutputOutbox(files, top())) {
            chooseExperiment(outbox);
            return outbox.lastStarted(Map.of())
                    .filter(run -> outbox.end(run.key()).isEmpty())
                    .map(run -> new TrackedJob.Run(
                            run.experiment(),
                            run.key(),
                            outbox.started(run.key()).startMillis()));
        }
    }

    private void chooseExperiment(OutputOutbox outbox) {
        for (String key : outbox.runs()) {
            try {
                RunStarted started = outbox.started(key);
                String experiment = experiment(outbox, key);
                if (started.tags().containsKey(INPUTS_TAG) && !experiment.equals(started.experiment())) {
                    outbox.restate(key, started.in(experiment, started.startMillis()));
                    outbox.save();
                }
            } catch (TrackingException e) {
                LOG.debug("the push reports the damaged run {}, and sends the others", key, e);
            }
        }
    }

    /** The page of the last finished run, if the server has it. */
    public Optional<String> page() {
        return OutputOutbox.lastRun(files, top(), Map.of())
                .flatMap(run -> tracking.impatient().update(run.experiment(), run.key(), Map.of(), List.of()));
    }

    /** The tags that link a run to its workflow, and its description. */
    public Map<String, String> described(String description, Optional<WorkflowRun> workflow) {
        return workflow.map(run -> run.tags(description, environment))
                .orElseGet(() -> Map.of(OutputOutbox.DESCRIPTION_TAG, description));
    }

    /** Shows how far a running job is. Returns the page of its run, which is empty where the server does not have that. */
    public Optional<String> show(TrackedJob.Run run, Map<String, String> tags, Map<String, Number> metrics) {
        long now = System.currentTimeMillis();
        MetricsLogged counts = RunTracking.points(metrics, now, Math.max(0, now - run.startMillis()) / 1000);
        return tracking.impatient().update(run.experiment(), run.key(), tags, counts.points());
    }

    /** A step beyond that of any live count, although run.json rounds its times down. */
    static long lastStep(RunStarted run, long endMillis) {
        return (endMillis - run.startMillis()) / 1000 + 2;
    }

    /** Adds what a finished labelling has cost, since workers know no price. */
    public void addCost(double cost) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            outbox.lastRun(RunTracking.LABELLING).map(LinkedRun::key).ifPresent(key -> {
                long now = System.currentTimeMillis();
                outbox.append(
                        key,
                        RunTracking.points(
                                Map.of("cost", cost, "expectedCost", cost), now, lastStep(outbox.started(key), now)));
            });
            outbox.save();
        }
    }

    /**
     * Ends all runs that a job has left open.
     *
     * @param job its run, should it have ended before it began one
     * @param cause why it has no result
     */
    public void end(RunStarted job, RunEnded end, String cause, Optional<WorkflowRun> workflow) {
        Location top = top();
        for (Location folder : folders()) {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                if (folder.equals(top)
                        && end.status() == Status.FAILED
                        && outbox.runs().stream()
                                .allMatch(key -> outbox.end(key)
                                        .filter(ended -> ended.endMillis() < job.startMillis())
                                        .isPresent())) {
                    outbox.start(key(job), job);
                }
                for (String key : outbox.runs().stream()
                        .filter(run -> outbox.end(run).isEmpty())
                        .toList()) {
                    RunStarted started = outbox.started(key);
                    if (started.parent().isEmpty() && !started.tags().containsKey(WorkflowRun.ID_TAG)) {
                        outbox.restate(
                                key,
                                started.with(described(
                                        started.tags().getOrDefault(OutputOutbox.DESCRIPTION_TAG, ""), workflow)));
                    }
                    if (end.status() == Status.FINISHED) {
                        outbox.append(key, end);
                    } else {
                        outbox.abandon(key, end, cause);
                    }
                }
                outbox.save();
            }
        }
    }

    /** Sends what waits of the job's own run, and leaves its stages to those who are writing them. */
    public Pushed pushTop() {
        try (OutputOutbox outbox = new OutputOutbox(files, top())) {
            return outbox.push(tracking.impatient(), () -> {});
        }
    }

    /** @param alive called now and then; what it throws ends the sending */
    public Pushed push(Runnable alive) {
        Pushed all = Pushed.NOTHING;
        for (Location folder : folders()) {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                chooseExperiment(outbox);
                all = all.plus(outbox.push(tracking, alive));
            }
        }
        return all;
    }

    /** The folder of a self-training's own run, which lies below the labels where a model learns from a few frames. */
    private Optional<Location> selfTraining() {
        return Stream.of(out, out.resolve(OutputNames.LEARNED))
                .filter(root -> stages
                        && files.read(root.resolve(OutputNames.SELF_TRAINING)).isPresent())
                .findFirst();
    }

    private Location top() {
        return selfTraining().orElse(out);
    }

    /** Stages come before the run that links to them. */
    private Set<Location> folders() {
        Set<Location> folders = new LinkedHashSet<>();
        Optional<Location> root = selfTraining();
        root.ifPresent(found -> SelfTrainStage.folders().forEach(stage -> folders.add(found.resolve(stage))));
        if (root.isPresent() && !root.get().equals(out)) {
            folders.add(out.resolve(OutputNames.GIVEN));
        }
        folders.add(out);
        root.ifPresent(folders::add);
        return folders;
    }
}
