package io.flowcut.activities.track;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.objects.DistantParts;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/** Makes the tracks and segments of the shots of a video, one shot after the other. Not thread-safe. */
final class ShotTracking implements AutoCloseable {
    private final View view;
    private final MatchingConfig config;
    private final TrackingRules rules;
    private final ObjectCount count;
    private final MaskSpill spill;
    private final ChunkedRecords records;
    private final VideoMotion motions;

    /** Follows behind, for the frames between key frames. */
    private final VideoMotion motionsAgain;

    private final FrameObjectsCodec codec = new FrameObjectsCodec();
    private final Checkpoint checkpoint;

    /**
     * The tracks of the shots so far.
     *
     * @param families the tracks of each shot in which objects may divide, under the numbers that their parents refer to
     * @param given the tracks whose identities the user gave, which go on from shot to shot
     */
    private record Tracked(List<Track> found, List<List<Track>> families, TrackSheet given) {}

    /**
     * @param records the masks of the view's frames; closed with this
     * @param motions opens the motion of these frames
     */
    ShotTracking(
            View view,
            MatchingConfig config,
            TrackingRules rules,
            ObjectCount count,
            MaskSpill spill,
            ChunkedRecords records,
            Supplier<VideoMotion> motions,
            Checkpoint checkpoint) {
        this.view = view;
        this.config = config;
        this.rules = rules;
        this.count = count;
        this.spill = spill;
        this.records = records;
        this.motions = motions.get();
        motionsAgain = motions.get();
        this.checkpoint = checkpoint;
    }

    /**
     * The tracks of all shots, in frames and pixels of the whole video. The best gets the lowest number that the user has not given.
     *
     * @param sink receives the segments of masks that are given for all frames, likewise
     */
    List<Track> process(List<Integer> shots, Consumer<Segment> sink) {
        Supplier<Tracked> none = () -> new Tracked(new ArrayList<>(), new ArrayList<>(), new TrackSheet(spill));
        return checkpoint.once(() -> numbered(checkpoint.loop("shots tracked", shots.size(), none, (tracked, i) -> {
            FrameRange shot = new FrameRange(shots.get(i), i + 1 < shots.size() ? shots.get(i + 1) : view.frames());
            if (rules.keyFrames()) {
                fromKeyFrames(shot, tracked);
            } else {
                tracked.found.addAll(inWhole(checkpoint.once(() -> fromAllFrames(shot, sink)), shot));
            }
        })));
    }

    private static List<Track> numbered(Tracked tracked) {
        List<Track> tracks = new ArrayList<>(tracked.given.tracks());
        int id = 0;
        for (Track track : TrackBuilder.ranked(tracked.found)) {
            do {
                id++;
            } while (tracked.given.has(id));
            tracks.add(track.numbered(id));
        }
        tracks.sort(Comparator.comparingInt(Track::id));
        return tracked.families.isEmpty() ? tracks : Lineage.carry(tracks, tracked.families);
    }

    private List<Track> inWhole(List<Track> tracks, FrameRange shot) {
        return checkpoint.loop(
                "tracks placed in the video",
                tracks,
                ArrayList::new,
                (placed, track) -> view.inWhole(track, shot.first(), spill).ifPresent(placed::add));
    }

    private List<Track> fromAllFrames(FrameRange shot, Consumer<Segment> sink) {
        SegmentBuilder segments = checkpoint.once(() -> new SegmentBuilder(config));
        Tracker finished = eachFrame(shot, () -> new Tracker(config, rules, count, spill), (tracker, t) -> {
            FrameObjects frame = usable(codec.decode(records.at(t)));
            segments.add(frame, segment -> sink.accept(view.inWhole(segment)));
            tracker.add(
                    new FrameObjects(frame.frame() - shot.first(), frame.width(), frame.height(), frame.objects()),
                    motions.at(t));
        });
        return finished.finish(checkpoint);
    }

    private void fromKeyFrames(FrameRange shot, Tracked tracked) {
        KeyFrameCodec keyFrames = new KeyFrameCodec();
        KeyFrameTracking tracking = eachFrame(
                shot,
                () -> new KeyFrameTracking(config, rules, count, spill),
                (tracker, t) -> tracker.add(keyFrames.decode(records.at(t)).map(this::usable), motions.at(t)));
        List<Track> tracks = checkpoint.once(() -> tracking.finish(t -> motionsAgain.at(shot.first() + t), checkpoint));
        if (rules.findsDivisions()) {
            List<Track> related = inWhole(Divisions.process(tracks, rules, spill, checkpoint), shot);
            tracked.found.addAll(related);
            tracked.families.add(related);
            return;
        }
        checkpoint.forEach("tracks collected", inWhole(tracks, shot), track -> {
            if (tracking.isGiven(track)) {
                track.masks().forEach(mask -> tracked.given.add(track.id(), track.named(), mask));
            } else {
                tracked.found.add(track);
            }
        });
    }

    private <S> S eachFrame(FrameRange shot, Supplier<S> start, ObjIntConsumer<S> add) {
        return checkpoint.loop("frames matched", shot, view.frames(), start, add);
    }

    private FrameObjects usable(FrameObjects frame) {
        FrameObjects visible = view.visible(frame.from(config.minMaskScore()));
        // A person's labels stay as they are.
        return rules.prompts() ? visible : DistantParts.divide(visible);
    }

    @Override
    public void close() {
        records.close();
        motions.close();
        motionsAgain.close();
    }
}
