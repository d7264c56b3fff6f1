package io.flowcut.worker.comparison;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.LabelChanges.Matched;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a self-training left beside labels for their review: the tracks with masks that its other labels lack. */
public final class ComparedTracks {
    private static final Logger LOG = LoggerFactory.getLogger(ComparedTracks.class);

    private final Map<String, Line> videos = new HashMap<>();

    /**
     * One video in the file.
     *
     * @param found digest of the tracks that were found in it, before any correction
     * @param change {@code added} in the labels of the model, {@code dropped} in the first ones
     */
    record Line(String videoId, String found, String change, List<Matched> tracks) {
        static Line of(VideoResult video, String change, List<Matched> all) {
            List<Matched> lacking =
                    all.stream().filter(one -> one.unmatched() > 0).toList();
            return new Line(video.videoId(), video.tracks().sha256(), change, lacking);
        }
    }

    /** Reads the file of an output folder, if there is one. It counts for the videos that have not got other tracks since. */
    public ComparedTracks(FileSystem files, Location output, Map<String, VideoResult> labelled) {
        Location file = output.resolve(OutputNames.COMPARED);
        files.open(file).ifPresent(opened -> {
            try {
                Json.readLines(opened, Line.class, line -> {
                    VideoResult video = labelled.get(line.videoId());
                    if (video != null && video.tracks().sha256().equals(line.found())) {
                        videos.put(line.videoId(), line);
                    }
                });
            } catch (IOException e) {
                // The labels can be reviewed without it.
                LOG.warn("{}: damaged; flowcut self-train writes it again", file);
            }
        });
    }

    /** What is said of a track that the other labels lack: {@code added} or {@code dropped}; empty without a comparison. */
    public String change() {
        return videos.values().stream().findFirst().map(Line::change).orElse("");
    }

    /** What is known of a track. An edit may have given its number to another object, which then hardly begins in the same frame. */
    public Optional<Matched> of(String video, Track track) {
        return Stream.ofNullable(videos.get(video))
                .flatMap(line -> line.tracks().stream())
                .filter(one ->
                        one.track() == track.id() && one.first() == track.span().first())
                .findFirst();
    }
}
