package io.flowcut.activities.track;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.base.storage.SpilledJsonLines;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** All tracks of a video of so many frames, by id. */
public record VideoTracks(String videoId, int frames, int width, int height, List<Track> tracks) {
    private static final String READ = "tracks read";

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

    /** The same, for as long as a spill is open. */
    public static VideoTracks read(ArtifactStore store, VideoResult video, MaskSpill spill) {
        return of(video.info(), read(store, video.tracks(), spill, Checkpoint.none()));
    }

    /** The same for a step that resumes with the next track. The spill is that of its checkpoint. */
    public static List<Track> read(ArtifactStore store, ArtifactRef stored, MaskSpill spill, Checkpoint checkpoint) {
        return checkpoint.loopFrom(
                READ, first -> open(store, stored, spill, first).stream(), ArrayList::new, List::add);
    }

    /** Whether a track has a mask that a person gave as a prompt, and so counts as checked. */
    public static boolean isGiven(VideoInfo video, Track track) {
        return video.source().prompts().isPresent() && track.score() == 1;
    }

    /** Adds each track to a value, and resumes with the next track. The list of its masks is not to be kept. */
    public static <S> S summarise(
            ArtifactStore store,
            ArtifactRef tracks,
            Checkpoint checkpoint,
            Supplier<S> start,
            BiConsumer<S, Track> add) {
        return checkpoint.loopFrom(READ, first -> from(first, store, tracks, checkpoint.progress()), start, add);
    }

    /** The tracks after so many, in a stream that must be closed. The masks of each live until the next one is asked for. */
    public static Stream<Track> from(int first, ArtifactStore store, ArtifactRef tracks, StepProgress progress) {
        MaskSpill spill = MaskSpill.beside(store, progress);
        JsonLines.Reader<Track> reader = open(store, tracks, spill, first);
        Iterator<Track> oneAtATime = new Iterator<>() {
            @Override
            public boolean hasNext() {
                return reader.hasNext();
            }

            @Override
            public Track next() {
                spill.clear();
                return reader.next();
            }
        };
        return Streams.stream(oneAtATime).onClose(reader::close).onClose(spill::close);
    }

    private static JsonLines.Reader<Track> open(ArtifactStore store, ArtifactRef stored, MaskSpill spill, int first) {
        // A full disk or a stop, which the spill may meet, is no fault of the JSON.
        ObjectReader tracks = Json.COMPACT.readerFor(Track.class).without(DeserializationFeature.WRAP_EXCEPTIONS);
        return JsonLines.open(store, stored, tracks.withAttribute(MaskSpill.class, spill), first);
    }

    /** Stores other tracks for a video, and the training segments that they make. */
    public static VideoResult replace(
            ArtifactStore store,
            VideoResult video,
            List<Track> tracks,
            MatchingConfig matching,
            Optional<Naming> naming,
            Checkpoint checkpoint) {
        VideoInfo info = video.info();
        SpilledJsonLines segments = checkpoint.once(() -> new SpilledJsonLines(checkpoint.spill()));
        SegmentBuilder.build(
                of(info, tracks), View.of(info, store), video.shots(), matching, segments::write, checkpoint);
        return video.with(
                write(store, tracks, checkpoint),
                segments.commit(store),
                countMasks(tracks),
                tracks.size(),
                segments.count(),
                naming);
    }

    static ArtifactRef write(ArtifactStore store, List<Track> tracks, Checkpoint checkpoint) {
        return checkpoint
                .loop("tracks written", tracks, () -> new SpilledJsonLines(checkpoint.spill()), SpilledJsonLines::write)
                .commit(store);
    }
}
