package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.SegmentFilter.Verdict;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.assembly.AssemblyResult.LeftOut;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Selects the segments of one video so that each has all objects of its frames, since a model learns what a segment lacks as background. A pair
 * of frames gets the tracks that the matching left out, and is dropped if one of them cannot join it. A frame that is in no pair then becomes a
 * segment of its own, the same frame twice, as an annotated image does. First all pairs are given, and then the single frames are asked for.
 */
final class WholeFrames {
    /** The frames without objects that a video contributes. An hour of empty footage must not outweigh the objects. */
    private static final int BACKGROUND_FRAMES = 16;

    private final SourceVideo video;
    private final LabelledFrames labelled;
    private final SegmentFilter filter;
    private final List<String> files;
    private final MasksByFrame<Track> masks;
    private final BitSet paired = new BitSet();

    /** Of the objects of each frame that was taken. */
    private final Set<String> digests = new HashSet<>();

    /** By track, the frames from its first one in which a pair has it. A pair may have a good mask of a track that has a low score. */
    private final Map<Integer, BitSet> inPairs = new HashMap<>();

    private long partial;
    private long score;
    private long area;
    private long outside;
    private long repeated;

    WholeFrames(SourceVideo video, TrackFile.Labels labels, SegmentFilter filter) {
        this.video = video;
        this.filter = filter;
        files = labels.files();
        masks = new MasksByFrame<>(labels.tracks(), Track::masks);
        labelled = video.coverage().frames();
        filter.nextVideo(labelled, video.stride(), video.complete());
    }

    /** A pair of the matching with the objects that pass the filters; empty where it is dropped. */
    Optional<Segment> pair(Segment matched) {
        Optional<Segment> passed = filter.process(matched);
        Optional<Segment> whole = passed.flatMap(this::completed);
        partial += passed.isPresent() && whole.isEmpty() ? 1 : 0;
        Optional<Segment> pair = whole.filter(filter::isNew);
        pair.ifPresent(this::note);
        return pair;
    }

    private Optional<Segment> completed(Segment pair) {
        List<Seen<Track>> first = masks.at(pair.frames().get(0));
        List<Seen<Track>> second = masks.at(pair.frames().get(1));
        List<SegmentObject> objects = new ArrayList<>(pair.objects());
        removeMixed(objects, first, second);
        Map<Integer, Seen<Track>> partners = new HashMap<>();
        kept(lacking(second, objects, 1)).forEach(seen -> partners.put(seen.index(), seen));
        for (Seen<Track> seen : kept(lacking(first, objects, 0))) {
            Seen<Track> partner = partners.remove(seen.index());
            if (partner == null || !filter.matches(object(seen, partner))) {
                return Optional.empty();
            }
            objects.add(object(seen, partner));
        }
        if (!partners.isEmpty() || objects.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Segment(pair.frames(), objects));
    }

    /** Where objects cross, the matching may pair the masks of two tracks. The identities that a person gave count more. */
    private void removeMixed(List<SegmentObject> objects, List<Seen<Track>> first, List<Seen<Track>> second) {
        Map<Rle, Integer> before = tracksByMask(first);
        Map<Rle, Integer> after = tracksByMask(second);
        objects.removeIf(object -> {
            Integer one = before.get(object.masks().get(0));
            Integer other = after.get(object.masks().get(1));
            return filter.hasGivenIdentity(object) && one != null && other != null && !one.equals(other);
        });
    }

    private static Map<Rle, Integer> tracksByMask(List<Seen<Track>> frame) {
        return frame.stream().collect(Collectors.toMap(Seen::pixels, Seen::index, (one, other) -> one));
    }

    /**
     * The masks of a frame that no object shows. Pairs that were matched before tracking may have an object in parts that its track joined.
     *
     * @param side the place of the frame in its pair
     */
    private static List<Seen<Track>> lacking(List<Seen<Track>> frame, List<SegmentObject> objects, int side) {
        Set<Rle> shown =
                objects.stream().map(object -> object.masks().get(side)).collect(Collectors.toSet());
        List<Seen<Track>> lacking = new ArrayList<>(frame);
        lacking.removeIf(seen -> shown.contains(seen.pixels()));
        frame.forEach(seen -> shown.remove(seen.pixels()));
        if (!shown.isEmpty() && !lacking.isEmpty()) {
            Rle parts = Rle.union(List.copyOf(shown));
            lacking.removeIf(seen -> seen.pixels().liesMostlyIn(parts));
        }
        return lacking;
    }

    private List<Seen<Track>> kept(List<Seen<Track>> frame) {
        return frame.stream().filter(seen -> verdict(seen) == Verdict.KEPT).toList();
    }

    private Verdict verdict(Seen<Track> seen) {
        return filter.judge(object(seen, seen), List.of(seen.mask().frame()));
    }

    private static SegmentObject object(Seen<Track> first, Seen<Track> second) {
        Track track = first.track();
        return new SegmentObject(track.score(), List.of(first.pixels(), second.pixels()), track.className());
    }

    private void note(Segment pair) {
        for (int side = 0; side < 2; side++) {
            int frame = pair.frames().get(side);
            List<Seen<Track>> all = masks.at(frame);
            if (!paired.get(frame)) {
                paired.set(frame);
                digests.add(digest(kept(all)));
            }
            Set<Integer> lacking =
                    lacking(all, pair.objects(), side).stream().map(Seen::index).collect(Collectors.toSet());
            for (Seen<Track> seen : all) {
                if (!lacking.contains(seen.index())) {
                    inPairs(seen).set(place(seen));
                }
            }
        }
    }

    private BitSet inPairs(Seen<Track> seen) {
        return inPairs.computeIfAbsent(seen.index(), track -> new BitSet());
    }

    private static int place(Seen<Track> seen) {
        return seen.mask().frame() - seen.track().masks().get(0).frame();
    }

    private static String digest(List<Seen<Track>> frame) {
        Sha256 digest = new Sha256();
        frame.forEach(seen -> digest.text(seen.index() + " " + seen.pixels().compressed()));
        return digest.hex();
    }

    /** Passes on the frames that are in no pair. Those with the very same masks, as in a pause, make one segment. */
    void singleFrames(Consumer<SelectedSegment> sink, StepProgress progress) {
        List<Integer> alike = new ArrayList<>();
        String last = "";
        IntStream.Builder background = IntStream.builder();
        for (int frame = 0; frame < video.frames(); frame++) {
            progress.finished(frame);
            List<Seen<Track>> all = masks.at(frame);
            if (!all.isEmpty() && !labelled.contains(frame)) {
                // Nobody looked for the other objects of this frame.
                outside += all.size();
                continue;
            }
            if (all.isEmpty() && isKnownToBeEmpty(frame)) {
                background.add(frame);
            }
            for (Seen<Track> seen : all) {
                Verdict verdict = inPairs(seen).get(place(seen)) ? Verdict.KEPT : verdict(seen);
                score += verdict == Verdict.LOW_SCORE ? 1 : 0;
                area += verdict == Verdict.SMALL ? 1 : 0;
            }
            List<Seen<Track>> kept = paired.get(frame) ? List.of() : kept(all);
            if (!kept.isEmpty()) {
                String digest = digest(kept);
                if (!digest.equals(last)) {
                    takeOne(alike, last, sink);
                    alike.clear();
                    last = digest;
                }
                alike.add(frame);
                repeated += kept.size();
            }
        }
        takeOne(alike, last, sink);
        takeBackground(background.build().toArray(), sink);
    }

    /** Without the file of the tracks there are no names of frames, and every frame would seem empty. */
    private boolean isKnownToBeEmpty(int frame) {
        return !files.isEmpty() && labelled.contains(frame) && FrameRanges.contain(video.complete(), frame);
    }

    /** Spreads the examples of background evenly over the complete frames without objects. They teach a model not to invent objects. */
    private void takeBackground(int[] empty, Consumer<SelectedSegment> sink) {
        int count = Math.min(BACKGROUND_FRAMES, empty.length);
        for (long i = 0; i < count; i++) {
            int frame = empty[(int) ((2 * i + 1) * empty.length / (2 * count))];
            sink.accept(new SelectedSegment(
                    Collections.nCopies(2, files.get(frame)), new Segment(List.of(frame, frame), List.of())));
        }
    }

    private void takeOne(List<Integer> alike, String digest, Consumer<SelectedSegment> sink) {
        if (alike.isEmpty() || !digests.add(digest)) {
            return;
        }
        // In slow motion, the masks were made for the middle frame, and fit no other one.
        int middle = (alike.size() - 1) / 2;
        int frame = alike.get(middle);
        int next = labelled.frame(labelled.before(frame) + 1);
        boolean pair = video.stride() == 1 && middle + 1 < alike.size() && alike.get(middle + 1) == next;
        List<Integer> frames = List.of(frame, pair ? next : frame);
        List<SegmentObject> objects =
                kept(masks.at(frame)).stream().map(seen -> object(seen, seen)).toList();
        repeated -= objects.size() * (pair ? 2L : 1L);
        sink.accept(new SelectedSegment(frames.stream().map(files::get).toList(), new Segment(frames, objects)));
    }

    /** What the filter does not count. */
    Dropped dropped() {
        return new Dropped(0, 0, 0, 0, 0, 0, 0, partial, new LeftOut(score, area, outside, repeated, 0, 0));
    }
}
