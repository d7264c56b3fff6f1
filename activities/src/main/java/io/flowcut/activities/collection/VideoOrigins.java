package io.flowcut.activities.collection;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.Membership;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Records how a job labels its videos, and tells by that whether a video that is given again would be labelled in the same way. */
public final class VideoOrigins {
    private static final String MIN_TRACK_SCORE = "matching.minTrackScore";
    private static final Set<String> PATHS = Set.of("prompts.path", "classes.examples");

    private final PipelineConfig config;
    private final Map<String, Object> settings;
    private final String ofTheJob;

    /** How earlier releases recorded the same job if it was given {@code features.model=no-davis}. */
    private final String ofNoDavis;

    public VideoOrigins(PipelineConfig config) {
        this.config = config;
        settings = VideoOrigin.changed(Settings.values(config));
        Map<String, Object> asked = new TreeMap<>(settings);
        // The content of these files counts, which each video refers to, and not where this job has found them.
        asked.keySet().removeAll(Set.of("prompts.path", "classes.names", "classes.examples"));
        // Clusters get the centres of the collection, which its first job did not have.
        config.classes()
                .definitions()
                .filter(any -> config.classes().clusters() == 0)
                .ifPresent(classes -> asked.put("classes", classes.sha256()));
        config.detector()
                .python()
                .map(PythonModel::revision)
                .filter(revision -> !revision.isEmpty())
                .ifPresent(revision -> asked.put("revision", revision));
        ofTheJob = Json.text(asked);
        asked.putIfAbsent("features.model", "no-davis");
        ofNoDavis = Json.text(asked);
    }

    /** A copy of the video's result with its origin. */
    VideoResult recorded(VideoResult video, ArtifactStore store) {
        VideoSource source = video.info().source();
        Provenance method = Provenance.of(config);
        String labelledBy = (source.prompts().isPresent() ? method.withPrompts() : method).toString();
        String file = state(Location.of(source.uri()), VideoIndex.of(video.info(), store));
        return video.with(new VideoOrigin(labelledBy, settings, request(ofTheJob, source), file, Optional.empty()));
    }

    /** Whether a recorded {@link VideoOrigin#request} is the one that this job has for a video. */
    boolean isRequestFor(String recorded, VideoSource video) {
        return recorded.equals(request(ofTheJob, video)) || recorded.equals(request(ofNoDavis, video));
    }

    private static String request(String job, VideoSource video) {
        return new Sha256()
                .text(job)
                .text(Json.text(video.with(Membership.DEFAULT)))
                .hex();
    }

    /** Whether this job asks for a video what an earlier one did, wherever the video lies now. */
    boolean askForTheSame(VideoOrigin earlier, VideoSource before, VideoSource now) {
        if (!earlier.request().isEmpty()) {
            // The method sets these two for each video. If the user has changed them, the job's settings say so.
            Map<String, Boolean> ofMethod = Map.of(
                    "skipIdle",
                    now.settings().skipIdle(),
                    "autoStride",
                    now.settings().autoStride());
            boolean samePart = part(before.with(Settings.with(before.settings(), ofMethod)))
                    .equals(part(now));
            Optional<VideoSource.Choice> choice = samePart ? before.choice() : now.choice();
            VideoSource video = new VideoSource(now.videoId(), before.uri(), now.frameList(), choice, now.prompts());
            return isRequestFor(earlier.request(), video);
        }
        // Releases up to 0.6.0 recorded only the settings, and the first ones kept tracks of any score by default.
        Map<String, Object> recorded = new TreeMap<>(earlier.settings());
        if (!settings.containsKey(MIN_TRACK_SCORE)) {
            recorded.remove(MIN_TRACK_SCORE, 0.0);
        }
        return withoutPaths(recorded).equals(withoutPaths(settings))
                && part(before).equals(part(now));
    }

    /** A job may name the same file by another path. */
    private static Map<String, Object> withoutPaths(Map<String, Object> settings) {
        Map<String, Object> rest = new TreeMap<>(settings);
        rest.replaceAll((key, value) ->
                PATHS.contains(key) ? Location.of(value.toString()).name() : value);
        // The videos have these themselves.
        rest.keySet().removeIf(key -> key.startsWith("footage."));
        return rest;
    }

    /** What is labelled of a video, and from which prompts. */
    private static List<Object> part(VideoSource video) {
        Map<String, ArtifactRef> masks =
                video.choice().orElse(VideoSource.Choice.DEFAULT).masks();
        return List.of(
                video.settings(),
                masks.values().stream().map(ArtifactRef::sha256).toList(),
                video.frameList().map(ArtifactRef::sha256),
                video.prompts().isPresent());
    }

    private static String state(Location place, VideoIndex index) {
        if (index instanceof VideoIndex.File file) {
            return state(place, file.size(), file.modifiedMillis());
        }
        return index instanceof VideoIndex.Stack stack && stack.parts().isEmpty()
                ? state(place, stack.size(), stack.modifiedMillis())
                : "";
    }

    /** As {@link VideoOrigin#file}. */
    static String state(FileSystem.Entry file) {
        return state(file.location(), file.size(), file.modified().toEpochMilli());
    }

    /** S3 gives the time in whole seconds when it is asked for one object, and may be more exact in a listing. */
    private static String state(Location place, long size, long modifiedMillis) {
        return size + " " + (place.path().isPresent() ? modifiedMillis : modifiedMillis / 1000);
    }

    /** Whether the settings name a model by a path, where other weights may lie by now. The copy of a version in MLflow's registry never changes. */
    boolean mayHaveOtherWeights(ArtifactStore store) {
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().endsWith(".model"))
                .map(setting -> setting.getValue().toString())
                .anyMatch(model -> model.contains("/") && !store.isModel(model));
    }
}
