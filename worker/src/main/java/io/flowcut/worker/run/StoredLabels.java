package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds in the store what the labels of an output folder were made from. The store knows a run by the folder that it wrote
 * to; where that was moved or copied since, or another one took its place, the folder's run.json tells which run it was.
 */
record StoredLabels(FileSystem files, ArtifactStore store) {
    StoredLabels(Storage storage) {
        this(storage.files(), storage.artifacts());
    }

    /**
     * How the videos of a folder ended, before any correction, and where they lie now.
     *
     * @param summary its run.json
     * @return empty when the store has no such run, or several that cannot be told apart
     */
    Optional<ArtifactRef> find(Location folder, JsonNode summary) {
        return RunManifest.beside(files, folder)
                .filter(run -> wrote(run, summary))
                .or(() -> inStore(folder, run -> wrote(run, summary)))
                .map(run -> present(run.found(), LabelRun.places(files, folder)));
    }

    /** The ids that a folder remembers, or else those that the last run into it gave; a submitted job may have left no run.json. */
    KnownVideos videos(Location folder) {
        return KnownVideos.read(files, folder).orElseGet(() -> {
            KnownVideos known = new KnownVideos();
            Optional<LabelRun> summary = LabelRun.find(files, folder);
            if (summary.isPresent()) {
                summary.get().videos().forEach(video -> known.put(video.videoId(), video.uri()));
            } else {
                Optional<RunManifest> run = RunManifest.find(store, folder.uri());
                for (VideoResult video : run.map(this::found).orElse(List.of())) {
                    known.put(video.videoId(), video.info().source().uri());
                }
            }
            return known;
        });
    }

    /** The labelled videos of a run, before any correction. */
    Iterable<VideoResult> found(RunManifest run) {
        return new Outcomes(store).labelled(run.found());
    }

    /** The last run into a folder if that is the wanted one, or else the only wanted one of all. */
    Optional<RunManifest> inStore(Location folder, Predicate<RunManifest> wanted) {
        return RunManifest.find(store, folder.uri()).filter(wanted).or(() -> {
            Map<String, RunManifest> found = new HashMap<>();
            RunManifest.all(store).stream()
                    .filter(wanted)
                    .forEach(run -> found.putIfAbsent(run.found().sha256(), run));
            return found.size() == 1 ? found.values().stream().findFirst() : Optional.empty();
        });
    }

    private boolean wrote(RunManifest run, JsonNode summary) {
        return run.digest().isEmpty()
                ? run.name().equals(summary.path("name").asText()) && hasVideos(run, summary)
                : run.digest().equals(summary.at("/digests/dataset").asText());
    }

    /** Compares the metrics of every video: the times that steps took are hardly ever the same in two runs. */
    private boolean hasVideos(RunManifest run, JsonNode summary) {
        ArtifactRef corrected = run.corrected();
        try {
            Iterator<VideoResult> videos =
                    new Outcomes(store).labelled(corrected).iterator();
            for (JsonNode video : summary.path("videos")) {
                if (!videos.hasNext()
                        || !metrics(Json.COMPACT.valueToTree(SummaryWriter.video(videos.next(), null, List.of(), null)))
                                .equals(metrics(video))) {
                    return false;
                }
            }
            return !videos.hasNext();
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            // Labels that nothing is left of cannot be gone on with, whatever folder they were written to.
            return false;
        }
    }

    private static List<String> metrics(JsonNode video) {
        List<String> metrics = new ArrayList<>();
        for (String name : List.of("videoId", "digest", "masks", "tracks", "segments")) {
            metrics.add(video.path(name).asText());
        }
        video.path("steps").forEach(step -> metrics.add(step.path("seconds").asText()));
        return metrics;
    }

    /** The same outcomes, with the videos at the places where they lie now. */
    private ArtifactRef present(ArtifactRef recorded, MovedVideos places) {
        return new Outcomes(store).replace(recorded, video -> {
            String before = video.info().source().uri();
            String now = places.find(before, video.info().digest());
            return now.equals(before) ? Optional.empty() : Optional.of(video.at(now));
        });
    }
}
