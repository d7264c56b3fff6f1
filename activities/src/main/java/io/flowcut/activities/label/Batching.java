package io.flowcut.activities.label;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Divides videos into the batches of the packed layout. A video that was published stays in its batch, so that adding or removing others leaves that
 * batch as it is. The new videos form new batches.
 */
final class Batching {
    private final PackedLayoutWriter.Sizes sizes;
    private final Iterable<VideoResult> videos;

    /** The earlier videos that are still there, by the numbers of their batches and in their order. */
    private final ListMultimap<Integer, String> members = ArrayListMultimap.create();

    private final Map<String, Integer> numbers = new HashMap<>();

    interface Sink {
        void accept(int number, List<VideoResult> batch) throws IOException;
    }

    Batching(PackedLayoutWriter.Sizes sizes, List<PackedManifest.Batch> earlier, Iterable<VideoResult> videos) {
        this.sizes = sizes;
        this.videos = videos;
        Set<String> present = new HashSet<>();
        if (!earlier.isEmpty()) {
            videos.forEach(video -> present.add(video.videoId()));
        }
        for (PackedManifest.Batch batch : earlier) {
            batch.videos().stream()
                    .map(PackedManifest.Video::id)
                    .filter(present::contains)
                    .forEach(id -> {
                        members.put(batch.number(), id);
                        numbers.put(id, batch.number());
                    });
        }
    }

    /** Hands over each batch as soon as all its videos have come, so that few of them are in memory. */
    void forEach(Sink sink) throws IOException {
        int next = members.keySet().stream().max(Integer::compare).orElse(-1) + 1;
        Map<Integer, Map<String, VideoResult>> begun = new HashMap<>();
        List<VideoResult> fresh = new ArrayList<>();
        long frames = 0;
        for (VideoResult video : videos) {
            Integer number = numbers.get(video.videoId());
            if (number == null) {
                fresh.add(video);
                frames +=
                        video.info().labelled().end() - video.info().labelled().first();
                if (fresh.size() >= sizes.videos() || frames >= sizes.frames()) {
                    sink.accept(next++, fresh);
                    fresh = new ArrayList<>();
                    frames = 0;
                }
                continue;
            }
            Map<String, VideoResult> come = begun.computeIfAbsent(number, any -> new HashMap<>());
            come.put(video.videoId(), video);
            if (come.size() == members.get(number).size()) {
                sink.accept(number, members.get(number).stream().map(come::get).toList());
                begun.remove(number);
            }
        }
        if (!fresh.isEmpty()) {
            sink.accept(next, fresh);
        }
    }
}
