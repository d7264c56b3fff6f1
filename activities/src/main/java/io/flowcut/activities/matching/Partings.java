package io.flowcut.activities.matching;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.mask.Rle;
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
 * smaller of the two is carried on from where they were last apart; the rest of the common mask is the larger one. Not thread-safe.
 */
final class Partings {
    /** Frames in which two tracks have to be apart to be two objects, and not pieces of one. */
    private static final int FEWEST_APART = 5;

    /** Share of its area that the carried one has to have in the common mask; and the other one, which may be behind it. */
    private static final double HELD = 0.5;

    private static final double LEFT = 0.2;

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
            partings.extend(track, -1);
            partings.extend(track, 1);
        }
        return IntStream.range(0, matched.size())
                .mapToObj(i -> new Track(
                        matched.get(i).id(),
                        matched.get(i).score(),
                        List.copyOf(partings.tracks.get(i).values())))
                .toList();
    }

    private void extend(NavigableMap<Integer, TrackMask> track, int step) {
        NavigableMap<Integer, TrackMask> inwards = step > 0 ? track.descendingMap() : track;
        int end = inwards.firstKey();
        for (NavigableMap<Integer, TrackMask> other : tracks) {
            if (!track.containsKey(end + step) && other.containsKey(end) && other.containsKey(end + step)) {
                List<TrackMask> apart = inwards.values().stream()
                        .filter(mask -> {
                            TrackMask beside = other.get(mask.frame());
                            return beside != null && Nearness.areApart(mask.mask(), beside.mask());
                        })
                        .limit(FEWEST_APART)
                        .toList();
                if (apart.size() == FEWEST_APART && !divide(track, other, apart.get(0), end, step)) {
                    // The flow lost it on the way; the last masks are less clean, but near.
                    divide(track, other, inwards.firstEntry().getValue(), end, step);
                }
            }
        }
    }

    /** Divides their masks after one of the track, if that reaches beyond its end; returns whether it does. */
    private boolean divide(
            Map<Integer, TrackMask> track, Map<Integer, TrackMask> other, TrackMask from, int end, int step) {
        Rle mine = from.mask();
        Rle theirs = Objects.requireNonNull(other.get(from.frame())).mask();
        Optional<FlowField> grid = back(from.frame() + step, step);
        if (grid.isEmpty()) {
            return false;
        }
        boolean smaller = mine.area() <= theirs.area();
        Rle small = smaller ? mine : theirs;
        Rle large = smaller ? theirs : mine;
        CarriedShape shape = new CarriedShape(
                GridMask.of(small, grid.get().width(), grid.get().height()));
        List<TrackMask> found = new ArrayList<>();
        List<TrackMask> others = new ArrayList<>();
        for (int frame = from.frame() + step;
                other.containsKey(frame) && shape.carry(back(frame, step));
                frame += step) {
            TrackMask common = other.get(frame);
            TrackMask own = track.getOrDefault(frame, common);
            Rle both = Rle.merge(List.of(common.mask(), own.mask()), false);
            Rle carried = shape.in(both);
            Rle rest = both.without(carried);
            if (carried.area() <= HELD * small.area() || rest.area() <= LEFT * large.area()) {
                break;
            }
            found.add(new TrackMask(frame, smaller ? carried : rest, own.score()));
            others.add(new TrackMask(frame, smaller ? rest : carried, common.score()));
        }
        if (found.size() <= Math.abs(end - from.frame())) {
            return false;
        }
        found.forEach(mask -> track.put(mask.frame(), mask));
        others.forEach(mask -> other.put(mask.frame(), mask));
        return true;
    }

    /** The flow from a frame to the one that it was reached from. */
    private Optional<FlowField> back(int frame, int step) {
        return step > 0 ? flows.apply(frame).backward() : flows.apply(frame).forward();
    }
}
