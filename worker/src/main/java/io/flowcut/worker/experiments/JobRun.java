package io.flowcut.worker.experiments;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.tracking.TrackedJob;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the MLflow run of a job follow the job's state: {@link #begun}, {@link #running}, and then {@link #finished} or {@link #ended}. Any process may tell it any
 * of these, twice or late. Three rules make that harmless:
 *
 * <ul>
 *   <li>What lasts goes through the outbox of the output folder, and only while the job owns that folder. A state that the outbox has already adds nothing.
 *   <li>A live count has the step of the moment before it was asked for, and the final counts have a higher one. MLflow shows the highest.
 *   <li>Whoever has sent a live description {@linkplain #restoreEnd restores the final one} afterwards.
 * </ul>
 *
 * <p>Trainings and self-trainings write their own events, which follow from their states too. Methods throw {@link TrackingException} where an outbox is damaged, or a
 * variable has a value that is not allowed.
 */
public final class JobRun {
    public static final String LABELLING = "label";
    public static final String ASSEMBLING = "assemble";
    public static final String SELF_TRAINING = "self-train";

    /** Tag with a digest of all that a job was given. */
    private static final String INPUTS_TAG = "flowcut.inputs";

    /** The clocks of two machines may differ by half a minute, and run.json rounds its times down. */
    private static final long CLOCK_SECONDS = 32;

    /** Tag with the SHA-256 of the last live description, which tells it from a final one and from one that a person wrote. */
    private static final String LIVE_DESCRIPTION_TAG = "flowcut.liveDescription";

    private static final Logger LOG = LoggerFactory.getLogger(JobRun.class);

    private final Tracking tracking;
    private final Map<String, String> environment;
    private final FileSystem files;
    private final Location out;
    private final String command;
    private final Optional<TrackedWorkflow> workflow;

    JobRun(
            Tracking tracking,
            Map<String, String> environment,
            FileSystem files,
            Location out,
            String command,
            Optional<TrackedWorkflow> workflow) {
        this.tracking = tracking;
        this.environment = environment;
        this.files = files;
        this.out = Location.of(out.uri());
        this.command = command;
        this.workflow = workflow;
    }

    /**
     * Begins a run, or resumes the last one if that had the same inputs and did not finish.
     *
     * @param inputs a digest of all that the job was given
     */
    public void begun(String name, long startMillis, String inputs) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            Optional<String> unfinished = last(outbox)
                    .filter(key -> !outbox.isFinished(key)
                            && inputs.equals(outbox.started(key).tags().get(INPUTS_TAG)));
            RunStarted own = withoutResult(name, startMillis).with(Map.of(INPUTS_TAG, inputs));
            while (outbox.runs().contains(key(own))) {
                own = own.in(own.experiment(), own.startMillis() + 1);
            }
            start(outbox, unfinished, own);
            // What stays in the outbox is sent, or reported, at the end of the job.
            outbox.send(tracking.impatient(), () -> {});
        }
    }

    /**
     * How far a job is.
     *
     * @param state such as {@code paused}
     * @param videos such as {@code 3 of 12 videos}; empty where the description stays as it is
     * @param askedMillis a time before the job was asked
     */
    public record Progress(String state, String videos, Map<String, Number> metrics, long askedMillis) {}

    /**
     * Shows how far the job is, and returns its run; empty until it has begun one.
     *
     * @param known what the last call returned, which saves reading the outbox
     * @throws TrackingException when the server does not take it
     */
    public Optional<TrackedJob.Run> running(Progress progress, Optional<TrackedJob.Run> known) {
        Optional<TrackedJob.Run> run = known.or(this::openRun);
        if (run.isPresent() && (known.isEmpty() || !show(run.get(), progress))) {
            // The stages of a self-training are left to those who are writing them.
            Optional<String> trouble;
            try (OutputOutbox outbox = new OutputOutbox(files, top())) {
                trouble = outbox.push(tracking.impatient(), () -> {}).trouble();
            }
            if (!show(run.get(), progress)) {
                throw new TrackingException(trouble.orElse("the server does not have the run"));
            }
        }
        return run;
    }

    /** Returns whether the server has the run. */
    private boolean show(TrackedJob.Run run, Progress progress) {
        Map<String, String> tags = new HashMap<>();
        if (!progress.videos().isEmpty()) {
            tags.putAll(described("**%s:** %s\n\n%s"
                    .formatted(StringUtils.capitalize(progress.state()), progress.videos(), output())));
            tags.put(LIVE_DESCRIPTION_TAG, digestOfDescription(tags));
        }
        long step = Math.max(0, progress.askedMillis() - run.startMillis()) / 1000;
        List<MetricPoint> counts = points(progress.metrics(), progress.askedMillis(), step);
        return tracking.impatient()
                .update(run.experiment(), run.key(), tags, counts)
                .isPresent();
    }

    private Optional<TrackedJob.Run> openRun() {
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

    /** Records the job's result, and sends it where a server is named. Returns what went wrong, in one line, and throws nothing. */
    public Optional<String> finished(FinishedRun result) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            try {
                if (!hasResult(outbox, result)) {
                    appendResult(outbox, result);
                }
            } catch (TrackingException e) {
                // Nothing waits for a later push then.
                return Optional.of("tracking: not recorded: " + e.getMessage());
            }
            return outbox.send(tracking, () -> {}).warning(this::later);
        } catch (TrackingException e) {
            return Optional.of(later(String.valueOf(e.getMessage())));
        } catch (FlowCutException e) {
            return Optional.of("tracking: the run may be missing in MLflow: " + e.getMessage());
        }
    }

    private boolean hasResult(OutputOutbox outbox, FinishedRun result) {
        String digest = result.tags().get(OutputOutbox.DIGEST_TAG);
        return last(outbox)
                .filter(key -> outbox.isFinished(key)
                        && Objects.equals(digest, outbox.started(key).tags().get(OutputOutbox.DIGEST_TAG)))
                .flatMap(outbox::end)
                .filter(end -> end.endMillis() >= result.startMillis())
                .isPresent();
    }

    private void appendResult(OutputOutbox outbox, FinishedRun result) {
        List<TrackingEvent> inputs = result.inputs(files);
        Map<String, String> tags = new HashMap<>(result.tags());
        tags.putAll(described(tags.getOrDefault(OutputOutbox.DESCRIPTION_TAG, "")));
        // The stage of a self-training has begun no run. An observer may have ended
        // the run already, where the result could not be recorded at first.
        Optional<String> begun = last(outbox)
                .filter(key -> outbox.started(key).tags().containsKey(INPUTS_TAG)
                        && outbox.end(key)
                                .map(end -> end.endMillis() > result.startMillis())
                                .orElse(true));
        String key = start(outbox, begun, started(result.name(), result.startMillis(), result.parameters(), tags));
        inputs.forEach(event -> outbox.append(key, event));
        long step = lastStep(outbox.started(key), result.endMillis());
        outbox.append(key, new MetricsLogged(points(result.metrics(), result.endMillis(), step)));
        result.artifacts().forEach(file -> outbox.appendFile(key, file));
        outbox.append(key, new RunEnded(Status.FINISHED, result.endMillis()));
    }

    /** Adds what a finished labelling has cost, since workers know no price. */
    public void priced(double cost) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            outbox.lastRun(RunTracking.LABELLING).map(LinkedRun::key).ifPresent(key -> {
                List<MetricPoint> earlier = outbox.events(key).stream()
                        .flatMap(event ->
                                event instanceof MetricsLogged logged ? logged.points().stream() : Stream.empty())
                        .filter(point -> point.key().equals("cost"))
                        .toList();
                if (earlier.isEmpty() || earlier.getLast().value() != cost) {
                    long end = outbox.end(key).orElseThrow().endMillis();
                    long step = lastStep(outbox.started(key), end) + earlier.size();
                    outbox.append(
                            key, new MetricsLogged(points(Map.of("cost", cost, "expectedCost", cost), end, step)));
                }
            });
            outbox.save();
        }
    }

    /**
     * Ends all runs that the job has left open. One that failed before it began a run gets one.
     *
     * @param sinceMillis when the job claimed its folder
     * @param cause why it has no result
     */
    public void ended(long sinceMillis, RunEnded end, String cause) {
        Location top = top();
        for (Location folder : folders()) {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                boolean hasRun = outbox.runs().stream()
                        .anyMatch(key -> outbox.end(key)
                                .map(earlier -> earlier.endMillis() >= sinceMillis)
                                .orElse(true));
                if (folder.equals(top) && end.status() == Status.FAILED && !hasRun) {
                    RunStarted late = withoutResult(out.name(), sinceMillis);
                    outbox.start(key(late), late);
                }
                openRuns(outbox).forEach(key -> end(outbox, key, end, cause));
                outbox.save();
            }
        }
    }

    private void end(OutputOutbox outbox, String key, RunEnded end, String cause) {
        if (end.status() == Status.FINISHED) {
            outbox.append(key, end);
            return;
        }
        RunStarted started = outbox.started(key);
        if (started.parent().isEmpty() && !started.tags().containsKey(TrackedWorkflow.ID_TAG)) {
            outbox.restate(key, started.with(described(started.tags().getOrDefault(OutputOutbox.DESCRIPTION_TAG, ""))));
        }
        outbox.abandon(key, end, cause);
    }

    /**
     * Sends the failed run of a request that could not be opened. Its output may be missing or another job's, so this is called for a temporary folder.
     *
     * @param output the folder that the request names, if any
     */
    public Pushed neverOpened(Optional<Location> output, long startMillis, RunEnded end, String cause) {
        Map<String, String> tags = new HashMap<>(described("The request could not be opened."));
        output.ifPresent(folder -> tags.put(OutputOutbox.OUTPUT_TAG, folder.uri()));
        RunStarted started = started(output.map(Location::name).orElse("request"), startMillis, Map.of(), tags);
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            outbox.start(key(started), started);
            outbox.abandon(key(started), end, cause);
            return outbox.send(tracking, () -> {});
        }
    }

    /** Leaves the open runs of a folder that was copied to the job that goes on in the original. */
    public void copied() {
        for (Location folder : folders()) {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                openRuns(outbox).forEach(outbox::remove);
                outbox.save();
            }
        }
    }

    /**
     * Sends all that waits.
     *
     * @param alive called now and then; what it throws ends the sending
     */
    public Pushed deliver(Runnable alive) {
        Pushed all = Pushed.NOTHING;
        for (Location folder : folders()) {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                chooseExperiment(outbox);
                all = all.plus(outbox.push(tracking, alive));
            }
        }
        return all;
    }

    public boolean hasUnsent() {
        return folders().stream().anyMatch(folder -> {
            try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                return outbox.hasUnsent();
            }
        });
    }

    /** To be called after the last call of {@link #running}, which may have reached the server after the end. */
    public void restoreEnd(TrackedJob.Run run) {
        try (OutputOutbox outbox = new OutputOutbox(files, top())) {
            outbox.restoreEnd(
                    tracking.impatient(),
                    run.key(),
                    tags -> digestOfDescription(tags).equals(tags.get(LIVE_DESCRIPTION_TAG)));
        }
    }

    private static String digestOfDescription(Map<String, String> tags) {
        return Sha256.of(tags.getOrDefault(OutputOutbox.DESCRIPTION_TAG, ""));
    }

    /** The page of the last finished run, if the server has it. */
    public Optional<String> page() {
        return OutputOutbox.lastRun(files, top(), Map.of())
                .flatMap(run -> tracking.impatient().update(run.experiment(), run.key(), Map.of(), List.of()));
    }

    /** What a user is told of a trouble that has left something in the outbox. */
    public String later(String trouble) {
        return OutputOutbox.later(trouble, out);
    }

    private RunStarted withoutResult(String name, long startMillis) {
        return started(
                name,
                startMillis,
                Map.of(),
                Map.of(
                        OutputOutbox.OUTPUT_TAG,
                        out.uri(),
                        OutputOutbox.DESCRIPTION_TAG,
                        output(),
                        "flowcut.dataset",
                        name));
    }

    private RunStarted started(
            String name, long startMillis, Map<String, Map<String, Object>> sections, Map<String, String> own) {
        Map<String, String> tags = new HashMap<>(own);
        tags.put(OutputOutbox.COMMAND_TAG, "flowcut " + command);
        tags.put("mlflow.source.type", "LOCAL");
        Map<String, String> params = new HashMap<>();
        sections.forEach((section, keys) ->
                keys.forEach((key, value) -> params.put(section + "." + key, String.valueOf(value))));
        return new RunStarted(tracking.experiment(), command + " " + name, startMillis, params, tags);
    }

    /** Returns the key of the run. One that is continued keeps its experiment, its start and its inputs. */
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

    /** The key of the last run of this command into the folder. */
    private Optional<String> last(OutputOutbox outbox) {
        return outbox.lastStarted(Map.of(OutputOutbox.COMMAND_TAG, "flowcut " + command))
                .map(LinkedRun::key);
    }

    private static List<String> openRuns(OutputOutbox outbox) {
        return outbox.runs().stream().filter(key -> outbox.end(key).isEmpty()).toList();
    }

    /** A worker derives the same key, and so completes the run that a command has begun. */
    private static String key(RunStarted run) {
        return run.name().replaceFirst(" ", "-").replaceAll("[^A-Za-z0-9._-]", "_") + "-" + run.startMillis();
    }

    /** Whoever began a run may have known nothing of MLflow. The first process that does know it chooses the experiment then. */
    private String experiment(OutputOutbox outbox, String key) {
        String named = outbox.started(key).experiment();
        return named.equals(Tracking.DEFAULT_EXPERIMENT) && !outbox.wasSent(key) ? tracking.experiment() : named;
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

    private String output() {
        return "The output folder is " + Markdown.longCode(out.toString()) + ".";
    }

    /** The tags with a description, and with the link to the workflow. */
    private Map<String, String> described(String description) {
        return workflow.map(run -> run.tags(description, environment))
                .orElseGet(() -> Map.of(OutputOutbox.DESCRIPTION_TAG, description));
    }

    /** A step beyond that of any live count. */
    private static long lastStep(RunStarted run, long endMillis) {
        return (endMillis - run.startMillis()) / 1000 + CLOCK_SECONDS;
    }

    /** @param step seconds since the start */
    private static List<MetricPoint> points(Map<String, Number> metrics, long time, long step) {
        return metrics.entrySet().stream()
                .map(metric ->
                        new MetricPoint(metric.getKey(), metric.getValue().doubleValue(), time, step))
                .toList();
    }

    /** The folder of a self-training's own run, which lies below the labels where a model learns from a few frames. */
    private Optional<Location> selfTraining() {
        return Stream.of(out, out.resolve(OutputNames.LEARNED))
                .filter(root -> command.equals(SELF_TRAINING)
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
