package io.flowcut.activities.track;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Combines the tracks of two proposers. The stronger one says which objects there are:
 *
 * <ul>
 *   <li>A weak track that strong ones fill is divided among them. So a rider comes off the mount, and an object goes on where its detector missed it.
 *   <li>One that is a part of strong ones is left out.
 *   <li>Any other one is added.
 * </ul>
 *
 * No pixel is in two tracks, unless it was among the strong ones.
 */
public final class TrackCombination {
    /** To be raised whenever the same tracks give others, here or in {@link CrossCheck}. */
    public static final int VERSION = 2;

    /** Score from which most tracks are right; see the benchmarks. */
    private static final double SURE = 0.5;

    /** How far a pixel may be from the strong mask that gets it, in units of the root of the area that is divided. */
    private static final double REACH = 0.25;

    /** Whose pixels count where both have an object. */
    public enum Masks {
        /** The strong tracks stay as they are, under their ids. */
        FIXED,
        STRONG,
        /** Those of weak tracks that are sure, since SAM followed them, where a detector saw only key frames. */
        WEAK
    }

    private final Masks preferred;
    private final List<Track> strong;
    private final List<Track> weak;
    private final MasksByFrame<Track> strongMasks;
    private final MasksByFrame<Track> weakMasks;
    private final int frames;

    /** Pixels over the frames that a weak and a strong track share. */
    private static final class Overlap {
        private long both;
        private long weak;
        private long strong;
    }

    /** @param members the strong tracks that it is divided among; none for one that is added */
    private record Use(int id, List<Integer> members, boolean inFront) {}

    public TrackCombination(List<Track> strong, List<Track> weak, Masks preferred) {
        this.strong = strong;
        this.weak = weak;
        this.preferred = preferred;
        strongMasks = new MasksByFrame<>(strong, Track::masks);
        weakMasks = new MasksByFrame<>(weak, Track::masks);
        frames = Stream.concat(strong.stream(), weak.stream())
                .mapToInt(track -> track.span().end())
                .max()
                .orElse(0);
    }

    /** @param alive run for each frame */
    public List<Track> process(MaskSpill spill, Runnable alive) {
        Map<Integer, Track> origins = new HashMap<>();
        strong.forEach(track -> origins.put(track.id(), track));
        int last = strong.stream().mapToInt(Track::id).max().orElse(0);
        List<Map<Integer, Overlap>> overlaps = overlaps(alive);
        Map<Integer, Use> uses = new HashMap<>();
        for (int i = 0; i < weak.size(); i++) {
            Track track = weak.get(i);
            Optional<Use> use = use(track, overlaps.get(i), last + 1);
            if (use.isPresent() && use.get().members().isEmpty()) {
                origins.put(++last, track);
            }
            use.ifPresent(one -> uses.put(track.id(), one));
            use.filter(Use::inFront)
                    .ifPresent(one -> one.members()
                            .forEach(member -> origins.computeIfPresent(
                                    member, (id, own) -> own.scored(Math.max(own.score(), track.score())))));
        }
        TrackSheet sheet = new TrackSheet(spill);
        for (int frame = 0; frame < frames; frame++) {
            Map<Integer, TrackMask> masks = new TreeMap<>();
            strongMasks.at(frame).forEach(seen -> masks.put(seen.track().id(), seen.mask()));
            weakMasks
                    .at(frame)
                    .forEach(seen -> Optional.ofNullable(uses.get(seen.track().id()))
                            .ifPresent(use -> apply(use, seen.mask(), masks)));
            masks.forEach((id, mask) ->
                    sheet.add(id, Objects.requireNonNull(origins.get(id)).named(), mask));
            alive.run();
        }
        List<Track> tracks = sheet.tracks().stream()
                .map(track -> track.scored(
                        Objects.requireNonNull(origins.get(track.id())).score()))
                .toList();
        return preferred == Masks.FIXED ? tracks : TrackBuilder.ranked(tracks);
    }

    /** For each weak track, by the ids of the strong ones. */
    private List<Map<Integer, Overlap>> overlaps(Runnable alive) {
        List<Map<Integer, Overlap>> overlaps = Stream.<Map<Integer, Overlap>>generate(TreeMap::new)
                .limit(weak.size())
                .toList();
        for (int frame = 0; frame < frames; frame++) {
            List<MasksByFrame.Seen<Track>> others = strongMasks.at(frame);
            for (MasksByFrame.Seen<Track> one : weakMasks.at(frame)) {
                for (MasksByFrame.Seen<Track> other : others) {
                    Overlap overlap = overlaps.get(one.index())
                            .computeIfAbsent(other.track().id(), id -> new Overlap());
                    overlap.both +=
                            Rle.intersection(one.mask().mask(), other.mask().mask());
                    overlap.weak += one.mask().mask().area();
                    overlap.strong += other.mask().mask().area();
                }
            }
            alive.run();
        }
        return overlaps;
    }

    private Optional<Use> use(Track track, Map<Integer, Overlap> overlaps, int free) {
        boolean inFront = preferred == Masks.WEAK && track.score() >= SURE;
        Map<Integer, Overlap> members = new TreeMap<>(overlaps);
        members.values().removeIf(overlap -> 2 * overlap.both <= overlap.strong);
        if (members.values().stream()
                        .mapToDouble(overlap -> (double) overlap.both / overlap.weak)
                        .sum()
                > 0.5) {
            return preferred == Masks.FIXED
                    ? Optional.empty()
                    : Optional.of(new Use(0, List.copyOf(members.keySet()), inFront));
        }
        long area = track.masks().stream().mapToLong(mask -> mask.mask().area()).sum();
        long covered =
                overlaps.values().stream().mapToLong(overlap -> overlap.both).sum();
        return 2 * covered < area ? Optional.of(new Use(free, List.of(), inFront)) : Optional.empty();
    }

    private static void apply(Use use, TrackMask mask, Map<Integer, TrackMask> masks) {
        List<Integer> present =
                use.members().stream().filter(masks::containsKey).toList();
        if (use.members().size() < 2 && (use.inFront() || present.isEmpty())) {
            give(use.members().isEmpty() ? use.id() : use.members().get(0), mask, use.inFront(), masks);
        } else if (use.inFront() && !present.isEmpty()) {
            List<Rle> shares = divide(
                    mask.mask(),
                    present.stream()
                            .map(id -> Objects.requireNonNull(masks.get(id)).mask())
                            .toList());
            for (int i = 0; i < present.size(); i++) {
                give(present.get(i), new TrackMask(mask.frame(), shares.get(i), mask.score()), true, masks);
            }
        }
    }

    private static void give(int id, TrackMask mask, boolean inFront, Map<Integer, TrackMask> masks) {
        masks.remove(id);
        if (inFront) {
            masks.replaceAll((other, behind) ->
                    new TrackMask(behind.frame(), behind.mask().without(mask.mask()), behind.score()));
        }
        masks.put(
                id,
                new TrackMask(
                        mask.frame(),
                        masks.values().stream().map(TrackMask::mask).reduce(mask.mask(), Rle::without),
                        mask.score()));
    }

    /** Each pixel of a mask goes to the nearest of its parts. */
    static List<Rle> divide(Rle whole, List<Rle> parts) {
        BoxedMask mask = BoxedMask.of(whole);
        float reach = (float) (REACH * Math.sqrt((double) whole.area()));
        // The edge of the plane counts as a part, so it is kept out of reach.
        int margin = (int) reach + 2;
        Box box = new Box(
                mask.box().left() - margin,
                mask.box().top() - margin,
                mask.box().width() + 2 * margin,
                mask.box().height() + 2 * margin);
        float[] nearest = new float[(int) box.area()];
        Arrays.fill(nearest, reach);
        int[] owners = new int[nearest.length];
        Arrays.fill(owners, -1);
        for (int part = 0; part < parts.size(); part++) {
            byte[] outside = new byte[nearest.length];
            Arrays.fill(outside, (byte) 1);
            parts.get(part)
                    .and(whole)
                    .forEachPixel(
                            pixel -> outside[
                                    (pixel / whole.width() - box.top()) * box.width()
                                            + pixel % whole.width()
                                            - box.left()] = 0);
            float[] distances = PlaneFilter.depth(outside, box.width(), box.height());
            for (int i = 0; i < nearest.length; i++) {
                if (distances[i] < nearest[i] && mask.has(box.left() + i % box.width(), box.top() + i / box.width())) {
                    nearest[i] = distances[i];
                    owners[i] = part;
                }
            }
        }
        Box all = new Box(0, 0, box.width(), box.height());
        return IntStream.range(0, parts.size())
                .mapToObj(part -> new BoxedMask(
                                box, BinaryMask.where(box.width(), box.height(), all, i -> owners[i] == part))
                        .inFrame(whole.width(), whole.height()))
                .toList();
    }
}
