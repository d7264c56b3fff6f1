package io.flowcut.activities.track;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.StepProgress;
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
import io.flowcut.workflows.video.DetectionCounts;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;

/** Makes the tracks and segments of the shots of a video, one shot after the other. Not thread-safe. */
final class ShotTracking implements AutoCloseable {
    private final View view;
    private final IntToDoubleFunction seconds;
    private final DetectionTally tally = new DetectionTally();
    private final MatchingConfig config;
    private final TrackingRules rules;
    private final ObjectCount count;
    private final MaskSpill spill;
    private final ChunkedRecords records;
    private final VideoMotion motions;

    /** Follows behind, for the frames between key frames. */
    private final VideoMotion motionsAgain;

    private final FrameObjectsCodec codec = new FrameObjectsCodec();
    private final List<Track> found = new ArrayList<>();

    /** The tracks of each shot in which objects may divide, under the numbers that their parents refer to. */
    private final List<List<Track>> families = new ArrayList<>();

    /** The tracks whose identities the user gave. They go on from shot to shot. */
    private final TrackSheet given;

    /**
     * @param seconds the time of each frame of the view; only the tracking of detections reads it
     * @param records the masks of the view's frames; closed with this
     * @param motions opens the motion of these frames
     */
    ShotTracking(
            View view,
            IntToDoubleFunction seconds,
            MatchingConfig config,
            TrackingRules rules,
            ObjectCount count,
            MaskSpill spill,
            ChunkedRecords records,
            Supplier<VideoMotion> motions) {
        this.view = view;
        this.seconds = seconds;
        this.config = config;
        this.rules = rules;
        this.count = count;
        this.spill = spill;
        this.records = records;
        this.motions = motions.get();
        motionsAgain = motions.get();
        given = new TrackSheet(spill);
    }

    /**
     * The tracks of all shots, in frames and pixels of the whole video. The best gets the lowest number that the user has not given.
     *
     * @param sink receives the segments of masks that are given for all frames, likewise
     */
    List<Track> process(List<Integer> shots, Consumer<Segment> sink, StepProgress progress) {
        for (int i = 0; i < shots.size(); i++) {
            FrameRange shot = new FrameRange(shots.get(i), i + 1 < shots.size() ? shots.get(i + 1) : view.frames());
            if (rules.keyFrames()) {
                fromKeyFrames(shot, progress);
            } else {
                found.addAll(inWhole(fromAllFrames(shot, sink, progress), shot));
            }
        }
        List<Track> tracks = new ArrayList<>(given.tracks());
        int id = 0;
        for (Track track : TrackBuilder.ranked(found)) {
            do {
                id++;
            } while (given.has(id));
            tracks.add(track.numbered(id));
        }
        tracks.sort(Comparator.comparingInt(Track::id));
        return families.isEmpty() ? tracks : Lineage.carry(tracks, families);
    }

    /** Present for a detector or a trained model, once all shots are processed. */
    Optional<DetectionCounts> detections() {
        return Optional.of(tally.counts()).filter(any -> rules.detections());
    }

    private List<Track> inWhole(List<Track> tracks, FrameRange shot) {
        return tracks.stream()
                .flatMap(track -> view.inWhole(track, shot.first(), spill).stream())
                .toList();
    }

    private List<Track> fromAllFrames(FrameRange shot, Consumer<Segment> sink, StepProgress progress) {
        SegmentBuilder segments = new SegmentBuilder(config, segment -> sink.accept(view.inWhole(segment)));
        IntToDoubleFunction clock = frame ->
                TrackingRules.STEPS_A_SECOND * seconds.applyAsDouble(Math.min(shot.first() + frame, shot.end() - 1));
        Tracker tracker = new Tracker(config, rules, count, spill, clock, tally);
        for (int t = shot.first(); t < shot.end(); t++) {
            FrameObjects frame = usable(codec.decode(records.next()));
            segments.add(frame);

            tracker.add(
                    new FrameObjects(frame.frame() - shot.first(), frame.width(), frame.height(), frame.objects()),
                    motions.next());
            progress.finished(t + 1);
        }
        return tracker.finish();
    }

    private void fromKeyFrames(FrameRange shot, StepProgress progress) {
        KeyFrameCodec keyFrames = new KeyFrameCodec();
        KeyFrameTracking tracking = new KeyFrameTracking(
                config, rules, count, spill, frame -> seconds.applyAsDouble(shot.first() + frame), tally);
        for (int t = shot.first(); t < shot.end(); t++) {
            tracking.add(keyFrames.decode(records.next()).map(this::usable), motions.next());
            progress.finished(t + 1);
        }
        StepProgress filled = progress.tally("frames filled");
        List<Track> tracks = tracking.finish(() -> {
            filled.finished(0);
            return motionsAgain.next();
        });

        if (rules.findsDivisions()) {
            List<Track> divided = Divisions.process(tracks, rules, spill, () -> filled.finished(0));
            // The pieces of one individual have been united.
            tally.duplicates += VideoTracks.countMasks(tracks) - VideoTracks.countMasks(divided);
            List<Track> related = inWhole(divided, shot);
            found.addAll(related);
            families.add(related);
            return;
        }
        for (Track track : inWhole(tracks, shot)) {
            if (tracking.isGiven(track)) {
                track.masks().forEach(mask -> given.add(track.id(), track.named(), mask));
            } else {
                found.add(track);
            }
        }
    }

    private FrameObjects usable(FrameObjects frame) {
        FrameObjects visible = view.visible(frame.from(rules.weakestMask(config)));
        return rules.keepsMasksWhole() ? visible : DistantParts.divide(visible);
    }

    @Override
    public void close() {
        records.close();
        motions.close();
        motionsAgain.close();
    }
}
