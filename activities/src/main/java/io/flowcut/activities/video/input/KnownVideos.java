package io.flowcut.activities.video.input;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The ids that an output folder has given to videos. They are remembered when a video leaves the inputs, so that it has its id again when it
 * comes back, and no other video has it meanwhile. Not thread-safe.
 */
public final class KnownVideos {
    private record Line(String videoId, String uri) {}

    private final Map<String, String> uris = new TreeMap<>();
    private final Map<String, String> ids = new HashMap<>();
    private Optional<Published> published = Optional.empty();
    private Supplier<Map<String, Integer>> frames = Map::of;

    /** The videos that an output has, as the inputs of a job meet them. An input is named by its URI. */
    public interface Published {
        /** Is told all inputs before it is asked about any. */
        void recognise(Collection<String> inputs);

        /** Whether the job appends, so that all of these videos stay. */
        boolean areKept();

        boolean has(String id);

        /** Whether an id is that of a video whose frames an input does not have. An input that cannot be read may have any. */
        boolean isAnother(String id, String input);

        /** The ids of the videos that an input is known to be. A file may have several views. */
        List<String> idsAt(String input);

        /** The settings of the videos that an input is, or may be once it can be read, by their ids. */
        Map<String, FootageConfig> viewsAt(String input);

        /** Whether an input is a new video at the place of an earlier one. */
        boolean isSuccessor(String input);

        /** The views of an input that lists have chosen; empty unless the collection has only such views of it. */
        List<VideoSource> rowsAt(String input);

        /**
         * Whether an input may have the id of one of the videos.
         *
         * @param ownView whether a list has chosen its range or region
         */
        boolean mayTake(String id, String input, boolean ownView);
    }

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

    /** Remembers a video of a job. The id of a clip belongs to its range, so the whole file never gets it. */
    void put(VideoSource video) {
        boolean clip = ClipIds.isNamedAfterItsRange(video.videoId(), video.settings());
        put(video.videoId(), video.uri() + (clip ? "@" + video.videoId() : ""));
    }

    /** Forgets which id a place had, since other videos lie there now. */
    void vacate(String uri) {
        ids.remove(uri);
    }

    /** Writes all ids into an output folder. */
    public void write(FileSystem files, Location output) {
        files.write(output.resolve(OutputNames.VIDEO_IDS), out -> {
            for (Map.Entry<String, String> video : uris.entrySet()) {
                if (video.getKey().equals(ids.get(video.getValue()))) {
                    out.write(Json.bytes(new Line(video.getKey(), video.getValue())));
                    out.write('\n');
                }
            }
        });
    }

    /** Lets the videos of an output keep their ids wherever they are. If the job appends, no other video gets one of these ids. */
    public void recogniseBy(Published videos) {
        published = Optional.of(videos);
    }

    /** @param byId gives the number of frames of each video in the output; it is rarely needed */
    public KnownVideos withFrames(Supplier<Map<String, Integer>> byId) {
        frames = byId;
        return this;
    }

    /** Whether the output has the video at this place with so many frames. */
    boolean wasLabelledWith(String uri, int count) {
        return id(uri).map(id -> frames.get().get(id)).equals(Optional.of(count));
    }

    Optional<Published> published() {
        return published;
    }

    /** Present for a job that appends. */
    Optional<Published> collection() {
        return published.filter(Published::areKept);
    }

    boolean mayTake(String id, VideoIds.Candidate video) {
        String uri = video.uri();
        return collection()
                .map(videos -> videos.has(id)
                        ? videos.mayTake(id, uri, video.choice().isPresent())
                        : uri.equals(uris.getOrDefault(id, uri)))
                .orElse(true);
    }

    Optional<String> id(String uri) {
        return Optional.ofNullable(ids.get(uri));
    }

    public Set<String> ids() {
        return Set.copyOf(ids.values());
    }

    /** The ids that no video at hand has, under each end of the paths of their videos. Inputs are often moved with their output. */
    ListMultimap<List<String>, String> absent(Set<String> present) {
        ListMultimap<List<String>, String> byEnd = ArrayListMultimap.create();
        ids.forEach((uri, id) -> {
            List<String> names = present.contains(id) ? List.of() : names(uri);
            for (int first = 0; first < names.size(); first++) {
                byEnd.put(names.subList(first, names.size()), id);
            }
        });
        return byEnd;
    }

    /** The names from the root down to a video, composed in Unicode. */
    static List<String> names(String uri) {
        return Location.of(uri).names().stream().map(SpelledPath::composed).toList();
    }
}
