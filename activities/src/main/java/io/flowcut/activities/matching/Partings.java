package io.flowcut.activities.matching;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Makes two objects of those that are one mask until they part, or from when they meet. Where a track begins or ends at another one, the
 * flow carries both on from there, and each pixel of the common mask goes to the one that it came from. Not thread-safe.
 */
final class Partings {
    /** Frames in which two tracks have to be apart to be two objects, and not pieces of one. */
    private static final int FEWEST_APART = 5;

    /** Share of a carried mask that lies in another one when that holds it. */
    private static final double HELD = 0.5;

    /** Factor by which a carried mask may shrink or grow before the flow has lost it. */
    private static final double MOST_CHANGE = 2;

    /** Cells over which a carried mask speaks for what the flow brought nothing to. */
    private static final double AROUND = 1;

    private final IntFunction<FlowPair> flows;
    private final List<NavigableMap<Integer, TrackMask>> tracks = new ArrayList<>();

    private Partings(IntFunction<FlowPair> flows) {
        this.flows = flows;
    }

    /**
     * The same tracks with the same scores, some of them longer.
     *
     * @param flows by frame, on the coarse grid
     */
    static List<Track> process(List<Track> matched, IntFunction<FlowPair> flows) {
        Partings partings = new Partings(flows);
        for (Track track : matched) {
            NavigableMap<Integer, TrackMask> masks = new TreeMap<>();
            track.masks().forEach(mask -> masks.put(mask.frame(), mask));
            partings.tracks.add(masks);
        }
        for (NavigableMap<Integer, TrackMask> track : partings.tracks) {
            partings.extend(track, track.firstEntry().getValue(), -1);
            partings.extend(track, track.lastEntry().getValue(), 1);
        }
        return IntStream.range(0, matched.size())
                .mapToObj(i -> new Track(
                        matched.get(i).id(),
                        matched.get(i).score(),
                        List.copyOf(partings.tracks.get(i).values())))
                .toList();
    }

    private void extend(NavigableMap<Integer, TrackMask> track, TrackMask end, int step) {
        for (NavigableMap<Integer, TrackMask> other : tracks) {
            if (!track.containsKey(end.frame() + step)
                    && other.containsKey(end.frame())
                    && other.containsKey(end.frame() + step)
                    && part(track, other)) {
                takeFrom(other, track, end, step);
            }
        }
    }

    private static boolean part(Map<Integer, TrackMask> track, Map<Integer, TrackMask> other) {
        return track.values().stream()
                        .filter(mask -> {
                            TrackMask beside = other.get(mask.frame());
                            return beside != null
                                    && areApart(mask.mask().box(), beside.mask().box());
                        })
                        .limit(FEWEST_APART)
                        .count()
                == FEWEST_APART;
    }

    private static boolean areApart(Box one, Box other) {
        Box both = one.with(other);
        return both.width() > one.width() + other.width() || both.height() > one.height() + other.height();
    }

    private void takeFrom(Map<Integer, TrackMask> other, Map<Integer, TrackMask> track, TrackMask end, int step) {
        Optional<FlowField> grid = back(end.frame() + step, step);
        if (grid.isEmpty()) {
            return;
        }
        GridMask mine = GridMask.of(end.mask(), grid.get().width(), grid.get().height());
        GridMask theirs =
                GridMask.of(Objects.requireNonNull(other.get(end.frame())).mask(), mine.width(), mine.height());
        for (int frame = end.frame() + step; other.containsKey(frame); frame += step) {
            TrackMask common = other.get(frame);
            Optional<FlowField> back = back(frame, step);
            mine = mine.carry(back);
            theirs = theirs.carry(back);
            Rle expected = mine.on(common.mask().width(), common.mask().height());
            Rle taken = share(common.mask(), mine, theirs);
            double change = taken.area() / (double) end.mask().area();
            if (Rle.intersection(expected, common.mask()) <= HELD * expected.area()
                    || Math.max(change, 1 / change) > MOST_CHANGE
                    || taken.area() == common.mask().area()) {
                return;
            }
            track.put(frame, new TrackMask(frame, taken, common.score()));
            other.put(frame, new TrackMask(frame, common.mask().without(taken), common.score()));
        }
    }

    /** The flow from a frame to the one that it was reached from. */
    private Optional<FlowField> back(int frame, int step) {
        return step > 0 ? flows.apply(frame).backward() : flows.apply(frame).forward();
    }

    /** The pixels of a mask that are nearer to the one carried mask than to the other. */
    private static Rle share(Rle common, GridMask mine, GridMask theirs) {
        float[] lead = mine.values().clone();
        for (int i = 0; i < lead.length; i++) {
            lead[i] -= theirs.values()[i];
        }
        try (PlaneFilter filter = new PlaneFilter()) {
            float[] fine = filter.resize(
                    filter.blur(lead, mine.width(), mine.height(), 1, AROUND),
                    mine.width(),
                    mine.height(),
                    1,
                    common.width(),
                    common.height());
            BinaryMask taken = BinaryMask.empty(common.width(), common.height());
            common.forEachPixel(pixel -> taken.pixels()[pixel] = (byte) (fine[pixel] > 0 ? 1 : 0));
            return Rle.encode(taken);
        }
    }
}
