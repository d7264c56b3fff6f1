package io.flowcut.worker.jobs.opening;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which inputs are videos of an earlier output, and which only have the name of one, as the recordings of one camera on two days do. An
 * input is read only if it has such a name and lies elsewhere.
 */
final class NameCollisions {
    private final Map<String, String> digests = new HashMap<>();
    private final List<VideoSource> inputs = new ArrayList<>();

    NameCollisions(Storage storage, List<VideoSource> all, List<SourceVideo> earlier) {
        Map<String, String> byUri = new HashMap<>();
        SetMultimap<String, String> byName = HashMultimap.create();
        for (SourceVideo video : earlier) {
            byUri.put(video.uri(), video.digest());
            names(video.videoId(), video.uri()).forEach(name -> byName.put(name, video.digest()));
        }
        for (VideoSource video : all) {
            Set<String> alike = names(video.videoId(), video.uri())
                    .flatMap(name -> byName.get(name).stream())
                    .collect(Collectors.toSet());
            Optional<String> digest = Optional.ofNullable(byUri.get(video.uri()))
                    .or(() -> alike.isEmpty() ? Optional.empty() : VideoContent.among(storage, video.uri(), alike));
            if (digest.isPresent()) {
                digests.put(video.uri(), digest.get());
            } else if (!alike.isEmpty()) {
                inputs.add(video);
            }
        }
    }

    private static Stream<String> names(String id, String uri) {
        return Stream.of(id, Location.stem(Location.of(uri).name())).map(name -> name.toLowerCase(Locale.ROOT));
    }

    /** The digests of the inputs that are videos of the earlier output, by their URIs. */
    Map<String, String> digests() {
        return digests;
    }

    /** The inputs that only have the name of such a video. */
    List<VideoSource> inputs() {
        return inputs;
    }
}
