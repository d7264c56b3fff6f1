package io.flowcut.mlflow;

import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.mlflow.api.proto.Service.RunStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends what waits in an outbox to a server, once. An event that the server does not take is put back, and the rest goes on;
 * only a server that is away ends the push. A dataset or a model version is left out where the server has no such thing. What was sent is recorded; an event that was sent but not recorded, because the
 * process was killed, may be sent again without harm.
 */
final class Push {
    /** So many artifacts in a row may get no answer: then it is not they, and the others wait for the next push. */
    private static final int UNANSWERED = 2;

    private static final Logger log = LoggerFactory.getLogger(Push.class);

    private final Outbox outbox;
    private final MlflowServer server;
    private final Runnable alive;
    private final Map<String, String> pages = new LinkedHashMap<>();
    private final List<String> troubles = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();
    private int events;
    private int unanswered;

    /** @param alive called now and then; what it throws ends the sending */
    Push(Outbox outbox, MlflowServer server, Runnable alive) {
        this.outbox = outbox;
        this.server = server;
        this.alive = alive;
    }

    Pushed run() {
        for (String runKey : outbox.runs()) {
            try {
                push(runKey);
            } catch (ServerAwayException e) {
                note(e.getMessage());
                break;
            } catch (TrackingException e) {
                note(e.getMessage());
            }
        }
        return new Pushed(pages, events, troubles, leftOut);
    }

    private void note(@Nullable String trouble) {
        log.info("not sent: {}", trouble);
        troubles.add(String.valueOf(trouble));
    }

    private void push(String runKey) {
        if (outbox.pending(runKey).isEmpty()) {
            return;
        }
        boolean open = !hasSentEnd(runKey);
        RunStarted started = outbox.started(runKey);
        MlflowServer.Run run = ensureRun(runKey, started);
        pages.put(runKey, server.page(run));
        if (isOutdated(runKey, run)) {
            return;
        }
        Predicate<TrackingEvent> skipped = skipped(runKey, run, started);
        List<TrackingEvent> putBack = new ArrayList<>();
        List<Outbox.Entry> pending = outbox.pending(runKey);
        for (Outbox.Entry entry : pending) {
            alive.run();
            if (skipped.test(entry.event())) {
                outbox.markSent(runKey, entry.end());
            } else if (putBack.stream().anyMatch(earlier -> waitsFor(entry.event(), earlier))
                    || !sent(runKey, run, started, entry.event())) {
                putBack.add(entry.event());
                outbox.putBack(runKey, entry);
            } else {
                outbox.markSent(runKey, entry.end());
                events++;
            }
        }
        if (open && !hasEnd(pending) && hasSentEnd(runKey)) {
            // Another process has ended the run meanwhile, and a request of this one may have reopened it after that.
            outbox.end(runKey).ifPresent(end -> server.endRun(run.id(), end.status(), end.endMillis()));
        }
    }

    /** Whether the run has finished without this outbox knowing, as where that was copied or read before the end. Nothing in it may then change the run. */
    private boolean isOutdated(String runKey, MlflowServer.Run run) {
        return run.status() == RunStatus.FINISHED
                && outbox.all(runKey).stream()
                        .noneMatch(entry -> entry.event() instanceof RunEnded end && end.status() == Status.FINISHED);
    }

    /** Returns whether the server had lost the end. */
    boolean restoreEnd(String runKey, Predicate<Map<String, String>> isProvisional) {
        if (!outbox.runs().contains(runKey) || !hasSentEnd(runKey)) {
            return false;
        }
        RunStarted started = outbox.started(runKey);
        Optional<MlflowServer.Run> overtaken = server.find(started.experiment(), runKey)
                .filter(run -> run.status() == RunStatus.RUNNING || isProvisional.test(server.tags(run)));
        overtaken.ifPresent(run -> {
            server.setTags(run.id(), started.tags());
            server.link(run, started, links(runKey));
            outbox.end(runKey).ifPresent(end -> server.endRun(run.id(), end.status(), end.endMillis()));
        });
        return overtaken.isPresent();
    }

    private boolean hasSentEnd(String runKey) {
        return outbox.hasEnded(runKey) && !hasEnd(outbox.pending(runKey));
    }

    private static boolean hasEnd(List<Outbox.Entry> entries) {
        return entries.stream().anyMatch(entry -> entry.event() instanceof RunEnded);
    }

    /** The events that are never sent: a version consists of the files of its own training, and these do not change. */
    private Predicate<TrackingEvent> skipped(String runKey, MlflowServer.Run run, RunStarted started) {
        Predicate<TrackingEvent> ofFiles = event -> event instanceof ArtifactLogged || event instanceof ModelRegistered;
        List<TrackingEvent> pending =
                outbox.pending(runKey).stream().map(Outbox.Entry::event).toList();
        if (pending.stream().anyMatch(ofFiles) && outbox.isOverwritten(runKey)) {
            leftOut.add((outbox.hasModel(runKey) ? "the files and the model" : "the files") + " of an earlier run ("
                    + started.name() + ") are left out, since a later job into the same folder has replaced them");
            return ofFiles;
        }
        Predicate<TrackingEvent> ofModel = event -> event instanceof ArtifactLogged artifact && artifact.isOfModel();
        return pending.stream().anyMatch(ofModel) && server.registry().hasVersion(run) ? ofModel : event -> false;
    }

    /** The run on the server; it is made where it is not there yet, and goes on there where it has no end here after its last start. */
    private MlflowServer.Run ensureRun(String runKey, RunStarted started) {
        Optional<String> parent =
                started.parent().map(key -> ensureRun(key, outbox.started(key)).id());
        MlflowServer.Run run = server.ensureRun(runKey, started);
        if (isOutdated(runKey, run)) {
            return run;
        }
        if (run.created() || (outbox.hasEnded(runKey) && server.removeDuplicate(run, runKey))) {
            // What was sent before went to another server, or to a run that has been deleted since.
            outbox.markSent(runKey, 0);
        }
        // Only with its start, so that an event which comes later leaves the name that a person gave the run meanwhile.
        if (outbox.pending(runKey).stream().anyMatch(entry -> entry.event() instanceof RunStarted)) {
            server.describe(run, started, parent);
        }
        if (!outbox.hasEnded(runKey)) {
            server.reopenRun(run);
        }
        return run;
    }

    /** Whether an event is of use only after one that was put back: a model after its files, and else its own kind. */
    private static boolean waitsFor(TrackingEvent event, TrackingEvent earlier) {
        if (earlier instanceof ArtifactLogged artifact) {
            return event instanceof ModelRegistered model
                    && artifact.artifactPath().startsWith(model.artifactPath() + "/");
        }
        return event.getClass().equals(earlier.getClass());
    }

    /** Returns whether the event is done with. */
    private boolean sent(String runKey, MlflowServer.Run run, RunStarted started, TrackingEvent event) {
        if (event instanceof ArtifactLogged artifact) {
            return uploaded(run, artifact);
        }
        try {
            send(runKey, run, started, event);
            return true;
        } catch (ServerAwayException e) {
            throw e;
        } catch (TrackingException e) {
            Optional<String> instead = instead(run, event);
            if (e instanceof RefusedException refusal && refusal.isUnsupported() && instead.isPresent()) {
                leftOut.add(instead.get() + " (" + e.getMessage() + ")");
                return true;
            }
            note(e.getMessage());
            return false;
        }
    }

    /** What to use in place of an event that a run can do without; empty for the others. */
    private static Optional<String> instead(MlflowServer.Run run, TrackingEvent event) {
        if (event instanceof ModelRegistered model) {
            return Optional.of(ModelRegistry.notRegistered(run, model));
        }
        return event instanceof DatasetLogged dataset
                ? Optional.of("the dataset is left out of the run's inputs; it is in " + dataset.source())
                : Optional.empty();
    }

    private boolean uploaded(MlflowServer.Run run, ArtifactLogged artifact) {
        if (unanswered == UNANSWERED) {
            note(artifact.file() + ": postponed, because the upload of earlier artifacts got no answer");
            return false;
        }
        Path file = outbox.file(artifact);
        if (Files.notExists(file)) {
            note(artifact.file() + ": is missing");
            return false;
        }
        try {
            server.logArtifact(run, file, artifact.artifactPath(), alive);
            unanswered = 0;
            return true;
        } catch (TrackingException e) {
            unanswered = e instanceof RefusedException ? 0 : unanswered + 1;
            note(e.getMessage());
            return false;
        }
    }

    private void send(String runKey, MlflowServer.Run run, RunStarted started, TrackingEvent event) {
        if (event instanceof MetricsLogged metrics) {
            server.logMetrics(run.id(), metrics.points());
        } else if (event instanceof TagsSet set) {
            server.setTags(run.id(), set.tags());
        } else if (event instanceof DatasetLogged dataset) {
            server.logDataset(run.id(), dataset);
        } else if (event instanceof ModelRegistered model) {
            register(runKey, run, started, model);
        } else if (event instanceof RunsLinked) {
            server.link(run, started, links(runKey));
        } else if (event instanceof RunEnded ended && outbox.hasEnded(runKey)) {
            server.endRun(run.id(), ended.status(), ended.endMillis());
        }
        // ensureRun has sent a start. An end is left out where the run has resumed since.
    }

    /** The last links of each role. They share the description of the run, so they are sent together. */
    private Collection<RunsLinked> links(String runKey) {
        Map<String, RunsLinked> byRole = new LinkedHashMap<>();
        for (Outbox.Entry entry : outbox.all(runKey)) {
            if (entry.event() instanceof RunsLinked linked) {
                byRole.put(linked.role(), linked);
            }
        }
        return byRole.values();
    }

    /** The logged model comes first, since a version consists of its files. Where the server has none, it consists of the run's. */
    private void register(String runKey, MlflowServer.Run run, RunStarted started, ModelRegistered model) {
        LoggedModels models = server.loggedModels();
        Optional<LoggedModels.Model> logged = models.ensure(run, model.name(), started.params())
                .filter(one -> one.ready()
                        || models.complete(
                                run,
                                one,
                                model,
                                outbox.last(runKey, DatasetLogged.class),
                                folder -> uploadModel(runKey, model, folder)));
        server.registry().register(run, model, logged).ifPresent(leftOut::add);
    }

    /** A logged model has a folder of its own, beside those of the runs. */
    private void uploadModel(String runKey, ModelRegistered model, String folder) {
        for (TrackingEvent event :
                outbox.all(runKey).stream().map(Outbox.Entry::event).distinct().toList()) {
            if (event instanceof ArtifactLogged file && file.artifactPath().startsWith(model.artifactPath() + "/")) {
                server.upload(
                        folder,
                        outbox.file(file),
                        file.artifactPath().substring(model.artifactPath().length() + 1),
                        alive);
            }
        }
    }
}
