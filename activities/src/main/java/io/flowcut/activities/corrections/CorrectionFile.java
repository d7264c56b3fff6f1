package io.flowcut.activities.corrections;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A file in {@code checked/}: the corrections of one video, and which video that is.
 *
 * @param video null in a file of format 2 or before, which only its name ties to a video
 */
record CorrectionFile(
        @Nullable Video video,
        List<CheckedTrack> tracks,
        List<List<TrackMask>> removed,
        Set<String> left,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        Set<Integer> edges,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<Removal> removals) {
    /**
     * The video that corrections were made on.
     *
     * @param digest SHA-256 of its content; empty where that is not known
     * @param uri where it lay then, for people to read
     * @param versions where its file was remuxed or has grown, the number of frames by each digest that the corrections apply to
     */
    record Video(
            String digest,
            String uri,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Integer> versions) {
        static final Video UNKNOWN = new Video("", "");

        Video {
            versions = versions == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(versions));
        }

        Video(String digest, String uri) {
            this(digest, uri, Map.of());
        }

        Set<String> digests() {
            Set<String> all = new HashSet<>(versions.keySet());
            all.add(digest);
            return all;
        }

        /** The video after an edit of one of its versions. Corrections no longer apply to a version that lacks some of their frames. */
        Video editedOn(VideoInfo info, Corrections corrections) {
            return new Video(
                    info.digest(),
                    info.source().uri(),
                    Maps.filterValues(versions, frames -> corrections.fit(frames, info.width(), info.height())));
        }

        static Video of(VideoInfo info) {
            return new Video(info.digest(), info.source().uri());
        }
    }

    CorrectionFile {
        if (tracks == null || removed == null || left == null) {
            throw new IllegalArgumentException("tracks, removed or left is missing");
        }
    }

    CorrectionFile(@Nullable Video video, Corrections corrections) {
        this(
                video,
                corrections.tracks(),
                corrections.removed(),
                corrections.left(),
                corrections.edges(),
                corrections.removals());
    }

    /**
     * Reads a file; empty when there is none.
     *
     * @throws FlowCutException of type BadInput when it is something else
     */
    static Optional<CorrectionFile> read(FileSystem files, Location file) {
        return files.open(file).map(opened -> {
            try (InputStream in = opened) {
                return Json.COMPACT.readValue(in, CorrectionFile.class);
            } catch (IOException e) {
                String cause =
                        String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                throw badInput(file, "not what flowcut import writes: " + cause);
            }
        });
    }

    void write(FileSystem files, Location file) {
        files.write(file, out -> out.write(Json.COMPACT.writeValueAsBytes(this)));
    }

    Corrections corrections() {
        return new Corrections(
                tracks, removed, left, edges == null ? Set.of() : edges, removals == null ? List.of() : removals);
    }
}
