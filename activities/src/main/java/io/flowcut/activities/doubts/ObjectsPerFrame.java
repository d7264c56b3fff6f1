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

    private final int[] objects;

    ObjectsPerFrame(View view) {
        objects = new int[view.frames()];
    }

    void add(TrackSummary track) {
        for (int frame : track.frames()) {
            objects[frame]++;
        }
    }

    int at(int frame) {
        return objects[frame];
    }

    long total() {
        return IntStream.of(objects).asLongStream().sum();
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
        if (share(empty) <= TOLERATED) {
            return Optional.empty();
        }
        return Optional.of(new Finding(Cause.NO_TRACKS, empty, share(empty), inWords(empty) + " have no object"));
    }

    /** @param count the individuals of all regions together */
    Optional<Finding> fewerThan(int count) {
        BitSet lacking = framesWhere(frame -> objects[frame] < count);
        if (share(lacking) <= TOLERATED) {
            return Optional.empty();
        }
        long missing =
                lacking.stream().mapToLong(frame -> count - objects[frame]).sum();
        String message = inWords(lacking) + " have fewer individuals than the " + count + " that --count asks for";
        return Optional.of(
                new Finding(Cause.FEWER_THAN_COUNT, lacking, (double) missing / count / objects.length, message));
    }

    private BitSet framesWhere(IntPredicate test) {
        BitSet frames = new BitSet();
        IntStream.range(0, objects.length).filter(test).forEach(frames::set);
        return frames;
    }

    private double share(BitSet frames) {
        return (double) frames.cardinality() / objects.length;
    }

    private String inWords(BitSet frames) {
        return Math.round(100 * share(frames)) + "% of the frames";
    }
}
