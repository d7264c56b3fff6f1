package io.flowcut.activities.doubts;

import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.FrameRange;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Counts the objects in each frame of a view, and finds the frames that have too few. */
final class ObjectsPerFrame {
    /** Shorter ranges without an object are occlusions. */
    private static final int LONG_RANGE = 5;

    /** Share of the frames that may lack objects. */
    private static final double TOLERATED = 0.2;

    /** The share of the frames that may lack objects, where the user has given the object count. */
    private static final double TOLERATED_WITH_COUNT = 0.1;

    private final View view;
    private final int[] objects;

    private long smallMasks;

    ObjectsPerFrame(View view) {
        this.view = view;
        objects = new int[view.frames()];
    }

    boolean areMostlySmall() {
        return 2 * smallMasks > IntStream.of(objects).asLongStream().sum();
    }

    void add(TrackSummary track) {
        smallMasks += track.small() ? track.length() : 0;
        for (int frame : track.frames()) {
            objects[frame]++;
        }
    }

    /** The masks of all frames that a frame of the view stands for. */
    long masksAt(int frame) {
        return objects[frame] * span(frame);
    }

    long total() {
        return IntStream.range(0, objects.length).mapToLong(this::masksAt).sum();
    }

    /** @param mayBeEmpty frames in which it is no surprise that there is no object, as long as the video has any */
    Optional<Finding> noTracks(IntPredicate mayBeEmpty) {
        if (total() == 0) {
            return Optional.of(new Finding(Cause.NO_TRACKS, framesWhere(frame -> true), 1, "no object was found"));
        }
        BitSet empty = framesWhere(frame -> objects[frame] == 0 && !mayBeEmpty.test(frame));
        for (FrameRange range : FrameRanges.of(empty)) {
            if (range.size() < LONG_RANGE) {
                empty.clear(range.first(), range.end());
            }
        }
        // Idle frames are expected to be empty, so they count once here.
        if (empty.cardinality() <= TOLERATED * objects.length) {
            return Optional.empty();
        }
        return Optional.of(new Finding(Cause.NO_TRACKS, empty, share(empty), inWords(empty) + " have no object"));
    }

    /** @param count the individuals of all regions together */
    Optional<Finding> fewerThan(int count) {
        BitSet lacking = framesWhere(frame -> objects[frame] < count);
        if (share(lacking) <= TOLERATED_WITH_COUNT) {
            return Optional.empty();
        }
        long missing = lacking.stream()
                .mapToLong(frame -> (count - objects[frame]) * span(frame))
                .sum();
        String message = inWords(lacking) + " have fewer individuals than the " + count + " that --count asks for";
        return Optional.of(new Finding(
                Cause.FEWER_THAN_COUNT,
                lacking,
                (double) missing / count / view.labelled().count(),
                message));
    }

    private BitSet framesWhere(IntPredicate test) {
        BitSet frames = new BitSet();
        IntStream.range(0, objects.length).filter(test).forEach(frames::set);
        return frames;
    }

    private long span(int frame) {
        return view.span(frame).count();
    }

    /** Of all labelled frames: a period that is too dark to see anything may be a single frame of the view. */
    private double share(BitSet frames) {
        return (double) frames.stream().mapToLong(this::span).sum()
                / view.labelled().count();
    }

    private String inWords(BitSet frames) {
        return Math.round(100 * share(frames)) + "% of the frames";
    }
}
