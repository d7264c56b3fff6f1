package io.flowcut.activities.track;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** All tracks of a video of so many frames, by id. */
public record VideoTracks(String videoId, int frames, int width, int height, List<Track> tracks) {
    public VideoTracks {
        tracks = List.copyOf(tracks);
    }

    static VideoTracks of(VideoInfo video, List<Track> tracks) {
        return new VideoTracks(video.source().videoId(), video.frames(), video.width(), video.height(), tracks);
    }

    static int countMasks(List<Track> tracks) {
        return tracks.stream().mapToInt(track -> track.masks().size()).sum();
    }

    /** The tracks that were found in a video. Those of a long one take space in the scratch folder for as long as they are referred to. */
    public static VideoTracks read(ArtifactStore store, VideoResult video) {
        return read(store, video, new MaskSpill(store.spills(), SignOfLife::give));
    }

    /** The tracks that were found in a video. They can be read for as long as the spill is open. */
    public static VideoTracks read(ArtifactStore store, VideoResult video, MaskSpill spill) {
        return of(video.info(), read(store, video.tracks(), spill));
    }

    public static List<Track> read(ArtifactStore store, ArtifactRef stored, MaskSpill spill) {
        List<Track> tracks = new ArrayList<>();
        try (JsonLines.Reader<Track> reader = open(store, stored, spill)) {
            reader.forEachRemaining(tracks::add);
        }
        return tracks;
    }

    /** Whether a track has a mask that a person gave as a prompt, and so counts as checked. */
    public static boolean isGiven(VideoInfo video, Track track) {
        return video.source().prompts().isPresent() && Scores.isChecked(track.score());
    }

    /** Hands over one track after the other. The list of its masks is not to be kept. */
    public static void forEach(
            ArtifactStore store, VideoResult video, StepProgress progress, Consumer<Track> consumer) {
        forEach(store, video.tracks(), progress, consumer);
    }

    /** Hands over any stored tracks, one after the other. */
    public static void forEach(
            ArtifactStore store, ArtifactRef tracks, StepProgress progress, Consumer<Track> consumer) {
        try (MaskSpill spill = MaskSpill.beside(store, progress);
                JsonLines.Reader<Track> reader = open(store, tracks, spill)) {
            while (reader.hasNext()) {
                consumer.accept(reader.next());
                spill.clear();
            }
        }
    }

    private static JsonLines.Reader<Track> open(ArtifactStore store, ArtifactRef stored, MaskSpill spill) {
        // A full disk or a stop, which the spill may meet, is no fault of the JSON.
        ObjectReader tracks = Json.COMPACT.readerFor(Track.class).without(DeserializationFeature.WRAP_EXCEPTIONS);
        return JsonLines.open(store, stored, tracks.withAttribute(MaskSpill.class, spill));
    }

    /** Stores other tracks for a video, and the training segments that they make. */
    public static VideoResult replace(
            ArtifactStore store,
            VideoResult video,
            List<Track> tracks,
            MatchingConfig matching,
            Optional<Naming> naming) {
        VideoInfo info = video.info();
        try (JsonLines segments = new JsonLines(store)) {
            SegmentBuilder.build(of(info, tracks), View.of(info, store), video.shots(), matching, segments::write);
            int masks = countMasks(tracks);
            int count = segments.count();
            return video.with(JsonLines.store(store, tracks), segments.commit(), masks, tracks.size(), count, naming);
        }
    }
}
