package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The ids that an output folder has given to videos. They are remembered when a video leaves the inputs, so that it has its id again when it
 * comes back, and no other video has it meanwhile. Not thread-safe.
 */
public final class KnownVideos {
    private record Line(String videoId, String uri) {}

    private final Map<String, String> uris = new TreeMap<>();
    private final Map<String, String> ids = new HashMap<>();

    /**
     * Reads what {@link #write} left in an output folder; empty where it left nothing.
     *
     * @throws FlowCutException of type BadInput when the file is damaged
     */
    public static Optional<KnownVideos> read(FileSystem files, Location output) {
        Location file = output.resolve(OutputNames.VIDEO_IDS);
        return files.open(file).map(opened -> {
            KnownVideos known = new KnownVideos();
            try {
                Json.readLines(opened, Line.class, line -> known.put(line.videoId(), line.uri()));
            } catch (IOException e) {
                throw FlowCutException.badInput(file, "damaged; delete it, and the ids are taken from run.json");
            }
            return known;
        });
    }

    /** Remembers where the video of an id lies now. */
    public void put(String id, String uri) {
        String before = uris.put(id, uri);
        if (before != null) {
            ids.remove(before, id);
        }
        // Of a video that is named twice, the first id counts.
        ids.putIfAbsent(uri, id);
    }

    /** Writes all ids into an output folder. */
    public void write(FileSystem files, Location output) {
        files.write(output.resolve(OutputNames.VIDEO_IDS), out -> {
            for (Map.Entry<String, String> video : uris.entrySet()) {
                if (video.getKey().equals(ids.get(video.getValue()))) {
                    out.write(Json.COMPACT.writeValueAsBytes(new Line(video.getKey(), video.getValue())));
                    out.write('\n');
                }
            }
        });
    }

    Optional<String> id(String uri) {
        return Optional.ofNullable(ids.get(uri));
    }

    public Set<String> ids() {
        return Set.copyOf(ids.values());
    }

    /** The known videos whose ids no video at hand has. */
    Absent absent(Set<String> present) {
        Absent absent = new Absent();
        ids.forEach((uri, id) -> {
            if (!present.contains(id)) {
                absent.add(id, names(uri));
            }
        });
        return absent;
    }

    /** The names from the root down to a video, composed in Unicode. */
    static List<String> names(String uri) {
        return Location.of(uri).names().stream().map(SpelledPath::composed).toList();
    }

    /** Videos that are not where they were, as a tree of their paths from the end. Inputs are often moved with their output. */
    static final class Absent {
        private final Map<String, Absent> above = new HashMap<>(2);
        private final List<String> ids = new ArrayList<>(1);

        private void add(String id, List<String> names) {
            Absent end = this;
            for (int i = names.size() - 1; i >= 0; i--) {
                end = end.above.computeIfAbsent(names.get(i), name -> new Absent());
                end.ids.add(id);
            }
        }

        /**
         * The id of the one video whose path ends most like a new one.
         *
         * @param least how many names at the end of the two paths must agree
         */
        Optional<String> movedTo(String uri, int least) {
            List<String> names = names(uri);
            Absent end = this;
            int agree = 0;
            while (agree < names.size() && end.above.containsKey(names.get(names.size() - 1 - agree))) {
                end = Objects.requireNonNull(end.above.get(names.get(names.size() - 1 - agree)));
                agree++;
            }
            return agree >= least && end.ids.size() == 1 ? Optional.of(end.ids.get(0)) : Optional.empty();
        }
    }
}
