package io.flowcut.mlflow;

import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends what waits in an outbox to a server, once. An event that the server does not take is put back, and the rest goes on;
 * only a server that is away ends the push. What was sent is recorded; an event that was sent but not recorded, because the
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
                push(runKey, outbox.pending(runKey));
            } catch (ServerAwayException e) {
                note(e.getMessage());
                break;
            } catch (TrackingException e) {
                note(e.getMessage());
            }
        }
        return new Pushed(pages, events, troubles);
    }

    private void note(@Nullable String trouble) {
        log.info("not sent: {}", trouble);
        troubles.add(String.valueOf(trouble));
    }

    private void push(String runKey, List<Outbox.Entry> waiting) {
        if (waiting.isEmpty()) {
            return;
        }
        MlflowServer.Run run = ensureRun(runKey);
        pages.put(runKey, server.page(run));
        List<TrackingEvent> putBack = new ArrayList<>();
        for (Outbox.Entry entry : waiting) {
            alive.run();
            if (putBack.stream().anyMatch(earlier -> waitsFor(entry.event(), earlier)) || !sent(run, entry.event())) {
                putBack.add(entry.event());
                outbox.putBack(runKey, entry);
            } else {
                outbox.markSent(runKey, entry.end());
                events++;
            }
        }
    }

    /** The run on the server; it is made where it is not there yet, and goes on there where it has no end here. */
    private MlflowServer.Run ensureRun(String runKey) {
        RunStarted started = started(runKey);
        Optional<String> parent = started.parent()
                .map(key ->
                        server.ensureRun(key, started(key), Optional.empty()).id());
        MlflowServer.Run run = server.ensureRun(runKey, started, parent);
        if (outbox.all(runKey).stream().noneMatch(entry -> entry.event() instanceof RunEnded)) {
            server.reopenRun(run);
        }
        return run;
    }

    private RunStarted started(String runKey) {
        List<Outbox.Entry> all = outbox.all(runKey);
        if (all.isEmpty() || !(all.get(0).event() instanceof RunStarted started)) {
            throw new TrackingException("outbox run " + runKey + " does not begin with its start");
        }
        return started;
    }

    /** Whether an event is of use only after one that was put back: a model after its files, and else its own kind. */
    private static boolean waitsFor(TrackingEvent event, TrackingEvent earlier) {
        if (earlier instanceof ArtifactLogged artifact) {
            return event instanceof ModelRegistered model
                    && artifact.artifactPath().startsWith(model.artifactPath() + "/");
        }
        return event.getClass().equals(earlier.getClass());
    }

    /** Returns whether the server has the event now. */
    private boolean sent(MlflowServer.Run run, TrackingEvent event) {
        if (event instanceof ArtifactLogged artifact) {
            return uploaded(run, artifact);
        }
        try {
            send(run, event);
            return true;
        } catch (ServerAwayException e) {
            throw e;
        } catch (TrackingException e) {
            note(e.getMessage());
            return false;
        }
    }

    private boolean uploaded(MlflowServer.Run run, ArtifactLogged artifact) {
        if (unanswered == UNANSWERED) {
            note(artifact.file() + ": waits, for the artifacts before it got no answer");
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
        } catch (RefusedException e) {
            unanswered = 0;
            note(e.getMessage());
        } catch (TrackingException e) {
            unanswered++;
            note(e.getMessage());
        }
        return false;
    }

    private void send(MlflowServer.Run run, TrackingEvent event) {
        if (event instanceof MetricsLogged metrics) {
            server.logMetrics(run.id(), metrics.points());
        } else if (event instanceof TagsSet set) {
            server.setTags(run.id(), set.tags());
        } else if (event instanceof DatasetLogged dataset) {
            server.logDataset(run.id(), dataset);
        } else if (event instanceof ModelRegistered model) {
            server.registerModel(run, model);
        } else if (event instanceof RunEnded ended) {
            server.endRun(run.id(), ended.status(), ended.endMillis());
        }
        // RunStarted: ensureRun has done it.
    }
}
