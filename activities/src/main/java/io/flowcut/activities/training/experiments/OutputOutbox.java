package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SharedFolders;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What waits for MLflow in an output folder, on a disk or in S3, where any machine finds it. Objects of S3 cannot be appended
 * to, so the outbox of such a folder is worked on in a local copy, and {@link #save} writes back what has changed.
 */
public final class OutputOutbox implements AutoCloseable {
    /** Tag with the command that a run stands for, such as {@code flowcut label}. */
    public static final String COMMAND_TAG = "mlflow.source.name";

    /** Tag with the description of a run, in Markdown. */
    public static final String DESCRIPTION_TAG = "mlflow.note.content";

    /** Tag with the folder that a run wrote to. */
    public static final String OUTPUT_TAG = "flowcut.output";

    /** Tag with the digest of the labels or the dataset that a run made, or that a training read. */
    public static final String DIGEST_TAG = "flowcut.datasetDigest";

    /** Tag with the reason why a run ended without a result. */
    public static final String FAILURE_TAG = "flowcut.failure";

    private static final Logger log = LoggerFactory.getLogger(OutputOutbox.class);

    private final FileSystem files;
    private final Location output;
    private final Optional<WorkFolder> copy;
    private final Outbox outbox;

    /** Digests of the files of the copy as they lie in the output folder, by their names. */
    private final Map<String, String> saved = new HashMap<>();

    /** @throws FlowCutException of type Storage when it cannot be read */
    public OutputOutbox(FileSystem files, Location output) {
        this.files = files;
        this.output = output;
        copy = output.path().isPresent() ? Optional.empty() : Optional.of(new WorkFolder());
        outbox = output.path()
                .map(folder -> new Outbox(folder.resolve(OutputNames.TRACKING)))
                .orElseGet(() -> new Outbox(local(), this::fetch));
        if (copy.isPresent()) {
            try {
                for (Location file : filesIn(output.resolve(OutputNames.TRACKING))) {
                    Path local = local().resolve(file.name());
                    files.copy(file, Location.of(local));
                    saved.put(file.name(), digest(local));
                }
            } catch (FlowCutException e) {
                close();
                throw e;
            }
        }
    }

    private Path local() {
        return copy.orElseThrow().path().resolve("outbox");
    }

    /** Events come before the marks that say how many of them were sent, so that no mark is ahead of its events. */
    private List<Location> filesIn(Location folder) {
        List<Location> found = new ArrayList<>();
        files.list(folder, entry -> {
            if (!entry.folder()) {
                found.add(entry.location());
            }
        });
        found.sort(Comparator.comparing(Location::name));
        return found;
    }

    /** One artifact at a time lies on this machine: a checkpoint may be large, and the temporary folder of a pod small. */
    private Path fetch(String path) {
        Path folder = copy.orElseThrow().path().resolve("artifact");
        try {
            WorkFolder.remove(folder);
            Location file =
                    output.below(path).orElseThrow(() -> new TrackingException(path + ": leads out of " + output));
            Path local = folder.resolve(file.name());
            if (files.stat(file).isPresent()) {
                files.copy(file, Location.of(local));
            }
            return local;
        } catch (FlowCutException e) {
            throw new TrackingException(String.valueOf(e.getMessage()), e);
        }
    }

    /** A local copy that cannot be read is no fault of the input: another attempt makes a new one. */
    private static String digest(Path file) {
        try {
            return Sha256.of(file);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** The last finished run into this folder that has these tags, and is not nested in another one. */
    public Optional<LinkedRun> lastRun(Map<String, String> tags) {
        return last(tags, this::isFinished);
    }

    /** The last run into this folder that has these tags, in any state. */
    public Optional<LinkedRun> lastStarted(Map<String, String> tags) {
        return last(tags, key -> true);
    }

    private Optional<LinkedRun> last(Map<String, String> tags, Predicate<String> wanted) {
        return outbox.runs().stream()
                .filter(wanted)
                .map(key -> Map.entry(key, outbox.started(key)))
                .filter(run -> run.getValue().parent().isEmpty()
                        && run.getValue().tags().entrySet().containsAll(tags.entrySet()))
                .max(Comparator.comparingLong(run -> run.getValue().startMillis()))
                .map(run -> new LinkedRun(run.getValue().name(), run.getValue().experiment(), run.getKey()));
    }

    /** The last run into a folder that another run starts from. That run is worth having without its link, so nothing is thrown. */
    public static Optional<LinkedRun> lastRun(FileSystem files, Location folder, Map<String, String> tags) {
        try (OutputOutbox source = new OutputOutbox(files, folder)) {
            return source.lastRun(tags);
        } catch (TrackingException | FlowCutException e) {
            log.warn("tracking: no link to the run of {}: {}", folder, e.getMessage());
            return Optional.empty();
        }
    }

    /** The start of a run that has not ended; empty when it has, or is not here. */
    Optional<RunStarted> atWork(String runKey) {
        return Optional.of(runKey)
                .filter(key -> outbox.runs().contains(key) && !outbox.hasEnded(key))
                .map(outbox::started);
    }

    public List<String> runs() {
        return outbox.runs();
    }

    public RunStarted started(String runKey) {
        return outbox.started(runKey);
    }

    public Optional<RunEnded> end(String runKey) {
        return outbox.end(runKey);
    }

    public boolean isFinished(String runKey) {
        return end(runKey).filter(end -> end.status() == Status.FINISHED).isPresent();
    }

    /** Whether a server has anything of a run. */
    public boolean wasSent(String runKey) {
        return outbox.pending(runKey).size() < outbox.all(runKey).size();
    }

    /** Whether a server still lacks anything of a run. */
    public boolean hasUnsent() {
        return runs().stream().anyMatch(key -> !outbox.pending(key).isEmpty());
    }

    /** Forgets a run; {@link #save} makes that last. */
    public void remove(String runKey) {
        outbox.remove(runKey);
    }

    /** See {@link Tracking#restoreEnd}. */
    public void restoreEnd(Tracking tracking, String runKey, Predicate<Map<String, String>> isProvisional) {
        tracking.restoreEnd(outbox, runKey, isProvisional);
    }

    /** Starts a run, or resumes it and clears the failure of its earlier attempt. */
    public void start(String runKey, RunStarted started) {
        boolean failed = runs().contains(runKey) && started(runKey).tags().containsKey(FAILURE_TAG);
        append(runKey, failed ? started.with(Map.of(FAILURE_TAG, "")) : started);
    }

    /** Corrects the start of a run. Its links and its end are repeated, since a start resets them. */
    public void restate(String runKey, RunStarted corrected) {
        Optional<RunEnded> end = end(runKey);
        append(runKey, corrected);
        outbox.last(runKey, RunsLinked.class).ifPresent(links -> append(runKey, links));
        end.ifPresent(ended -> append(runKey, ended));
    }

    /** Ends a run without a result. Its description then begins with the cause. */
    public void abandon(String runKey, RunEnded end, String cause) {
        RunStarted started = started(runKey);
        String verdict = "**%s** after %s: %s"
                .formatted(
                        end.status() == Status.FAILED ? "Failed" : "Stopped",
                        Markdown.duration(Math.max(0, end.endMillis() - started.startMillis()) / 1e3),
                        Markdown.longCode(cause));
        String description = verdict + "\n\n" + started.tags().getOrDefault(DESCRIPTION_TAG, "");
        restate(runKey, started.with(Map.of(FAILURE_TAG, cause, DESCRIPTION_TAG, description.strip())));
        append(runKey, end);
    }

    /** All events of a run, sent or not. */
    public List<TrackingEvent> events(String runKey) {
        return outbox.all(runKey).stream().map(Outbox.Entry::event).toList();
    }

    public void append(String runKey, TrackingEvent event) {
        // On a disk, the command and the workers append to one file, and may be different users.
        Path events = outbox.eventFile(runKey);
        try {
            SharedFolders.create(Objects.requireNonNull(events.getParent()));
        } catch (IOException e) {
            throw new TrackingException(events + ": cannot write the tracking outbox: " + e.getMessage(), e);
        }
        outbox.append(runKey, event);
        SharedFolders.share(events);
    }

    /** Adds a file of the output folder to a run, as an artifact of the same path. */
    public void appendFile(String runKey, String path) {
        append(runKey, new ArtifactLogged(output.resolve(path).toString(), path));
    }

    /**
     * Makes what was appended outlive this machine.
     *
     * @throws FlowCutException of type Storage when it cannot be written
     */
    public void save() {
        if (copy.isEmpty()) {
            return;
        }
        for (String name : List.copyOf(saved.keySet())) {
            if (Files.notExists(local().resolve(name))) {
                files.delete(output.resolve(OutputNames.TRACKING).resolve(name));
                saved.remove(name);
            }
        }
        for (Location file : filesIn(Location.of(local()))) {
            String digest = digest(file.path().orElseThrow());
            if (!digest.equals(saved.get(file.name()))) {
                files.copy(file, output.resolve(OutputNames.TRACKING).resolve(file.name()));
                saved.put(file.name(), digest);
            }
        }
    }

    /** Saves what was appended, and pushes it where a server is named. */
    public Pushed send(Tracking tracking, Runnable alive) {
        save();
        return tracking.hasServer() ? push(tracking, alive) : Pushed.NOTHING;
    }

    /** Sends what waits as {@link Tracking#push} does, and saves how much of it the server has. */
    public Pushed push(Tracking tracking, Runnable alive) {
        Pushed pushed = tracking.push(outbox, alive);
        save();
        return pushed;
    }

    /** What a user is told of a trouble that has left events in the outbox of a folder. */
    public static String later(String trouble, Location output) {
        return "tracking: " + trouble + "; flowcut tracking push " + output + " sends it later";
    }

    @Override
    public void close() {
        copy.ifPresent(WorkFolder::close);
    }
}
