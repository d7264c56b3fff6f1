package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.input.MovedVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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
     * @param folder URI of the output folder
     * @param summary its run.json
     * @return empty when the store has no such run, or several that cannot be told apart
     */
    Optional<ArtifactRef> find(String folder, JsonNode summary) {
        return beside(Location.of(folder))
                .filter(run -> wrote(run, summary))
                .or(() -> RunManifest.find(store, folder).filter(run -> wrote(run, summary)))
                .or(() -> only(run -> wrote(run, summary)))
                .map(run -> present(run.references().get(0), new MovedVideos(files, Location.of(folder))));
    }

    /** The ids that the last run into a folder gave, for a folder that remembers none; a submitted job may have left no run.json. */
    KnownVideos videos(Location folder) {
        KnownVideos known = new KnownVideos();
        Optional<LabelRun> summary = LabelRun.find(files, folder);
        if (summary.isPresent()) {
            summary.get().videos().forEach(video -> known.put(video.videoId(), video.uri()));
        } else {
            RunManifest.find(store, folder.uri())
                    .map(run -> new Outcomes(store).labelled(run.references().get(0)))
                    .orElse(List.of())
                    .forEach(video ->
                            known.put(video.videoId(), video.info().source().uri()));
        }
        return known;
    }

    /** Writes beside published labels which run they are of: in the store another run may take its place. */
    void record(RunFolder.Staging labels, DatasetResult result) {
        Predicate<RunManifest> wanted = run -> run.digest().equals(result.digest());
        RunManifest.find(store, labels.folder().uri())
                .filter(wanted)
                .or(() -> only(wanted))
                .ifPresent(run -> labels.write(OutputNames.RUN, out -> out.write(run.json())));
    }

    private Optional<RunManifest> beside(Location folder) {
        Location file = folder.resolve(OutputNames.RUN);
        return files.read(file).flatMap(content -> RunManifest.read(file.toString(), content));
    }

    private Optional<RunManifest> only(Predicate<RunManifest> wanted) {
        Map<String, RunManifest> found = RunManifest.all(store).stream()
                .filter(wanted)
                .collect(Collectors.toMap(run -> run.references().get(0).sha256(), run -> run, (one, same) -> one));
        return found.size() == 1 ? found.values().stream().findFirst() : Optional.empty();
    }

    private boolean wrote(RunManifest run, JsonNode summary) {
        return run.digest().isEmpty()
                ? run.name().equals(summary.path("name").asText()) && hasVideos(run, summary)
                : run.digest().equals(summary.at("/digests/dataset").asText());
    }

    /** Compares the metrics of every video: the times that steps took are hardly ever the same in two runs. */
    private boolean hasVideos(RunManifest run, JsonNode summary) {
        ArtifactRef corrected = run.references().get(run.references().size() - 1);
        try {
            Iterator<VideoResult> videos =
                    new Outcomes(store).labelled(corrected).iterator();
            for (JsonNode video : summary.path("videos")) {
                if (!videos.hasNext()
                        || !metrics(Json.COMPACT.valueToTree(SummaryWriter.video(videos.next(), null, List.of())))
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
            return Optional.of(places.find(before))
                    .filter(now -> !now.equals(before))
                    .map(video::at);
        });
    }
}
