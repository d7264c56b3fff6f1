package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The objects that a person marked in a review, and that wait for propagation. The labels lack them, so their frames are not complete. */
public final class WaitingObjects {
    private static final Logger log = LoggerFactory.getLogger(WaitingObjects.class);
    private static final String ENDING = ".json";

    private final List<Waiting> objects;

    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Stored(Waiting marked) {}

    /** @param digest of its video's content */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Waiting(String digest, int first, int end) {
        Waiting {
            if (first < 0 || end <= first) {
                throw new IllegalArgumentException("it has no frames");
            }
        }
    }

    /** @param output the output folder of a labelling */
    public WaitingObjects(FileSystem files, Location output) {
        objects = read(files, output, Stored.class).values().stream()
                .map(Stored::marked)
                .toList();
    }

    private static Location folder(Location output) {
        return output.resolve(OutputNames.REVIEW).resolve("queue");
    }

    /** Where an object is kept while it waits. */
    public static Location file(Location output, String id) {
        return folder(output).resolve(id + ENDING);
    }

    /** The files of all objects, by their ids. */
    public static <T> Map<String, T> read(FileSystem files, Location output, Class<T> type) {
        Map<String, T> stored = new TreeMap<>();
        files.list(folder(output), entry -> {
            String name = entry.location().name();
            if (name.endsWith(ENDING) && !name.startsWith(".")) {
                files.read(entry.location()).ifPresent(content -> {
                    try {
                        stored.put(Location.stem(name), Json.complete(type).readValue(content));
                    } catch (IOException e) {
                        log.warn("{}: is damaged, so its object is not propagated", entry.location());
                    }
                });
            }
        });
        return stored;
    }

    public int count() {
        return objects.size();
    }

    /** Those of a video's complete frames for which no object waits. */
    public List<FrameRange> complete(String digest, List<FrameRange> marked) {
        List<FrameRange> rest = marked;
        for (Waiting object : objects) {
            if (object.digest().equals(digest)) {
                rest = FrameRanges.without(rest, List.of(new FrameRange(object.first(), object.end())));
            }
        }
        return rest;
    }
}
