package io.flowcut.activities.collection;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the inputs that a collection has already, from the same file and with the same settings. A job that appends leaves them out, so that a folder
 * which is labelled every night costs only its new videos. No video is read: a file counts as unchanged if its size and its time of change are.
 */
public final class UnchangedVideos {
    /** From so many files on, listing their folder is quicker than asking for each. */
    private static final int LISTED = 20;

    private UnchangedVideos() {}

    /** The others, in their order. They may still turn out to be unchanged. */
    public static List<VideoSource> without(
            List<VideoSource> inputs, PipelineConfig config, PublishedLabels published, Storage storage) {
        VideoOrigins origins = new VideoOrigins(config);
        if (origins.mayHaveOtherWeights(storage.artifacts())) {
            return inputs;
        }
        Map<String, VideoSource> given = Maps.uniqueIndex(inputs, VideoSource::videoId);
        Map<VideoSource, String> states = new HashMap<>();
        published.forEachStored(video -> {
            VideoSource source = given.get(video.videoId());
            VideoOrigin origin = video.origin().orElseThrow();
            if (source != null && !origin.file().isEmpty() && origin.request().equals(origins.request(source))) {
                states.put(source, origin.file());
            }
        });
        Map<Location, String> present = states(states.keySet(), storage.files());
        states.entrySet()
                .removeIf(video -> !video.getValue()
                        .equals(present.get(Location.of(video.getKey().uri()))));
        return inputs.stream().filter(video -> !states.containsKey(video)).toList();
    }

    private static Map<Location, String> states(Set<VideoSource> videos, FileSystem files) {
        Map<Location, String> states = new ConcurrentHashMap<>();
        Consumer<FileSystem.Entry> found = file -> states.put(file.location(), VideoOrigins.state(file));
        Map<Location, List<Location>> byFolder =
                videos.stream().map(video -> Location.of(video.uri())).collect(Collectors.groupingBy(Location::parent));
        List<Runnable> requests = new ArrayList<>();
        byFolder.forEach((folder, places) -> {
            if (places.size() >= LISTED) {
                requests.add(() -> files.list(folder, found));
            } else {
                places.forEach(place -> requests.add(() -> files.stat(place).ifPresent(found)));
            }
        });
        byFolder.keySet().stream()
                .findAny()
                .ifPresent(place -> Parallel.forEach(place, requests, UnchangedVideos::attempt));
        return states;
    }

    private static void attempt(Runnable request) {
        try {
            request.run();
        } catch (FlowCutException e) {
            // Its videos go to the workers, which report what is wrong with them.
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
        }
    }
}
