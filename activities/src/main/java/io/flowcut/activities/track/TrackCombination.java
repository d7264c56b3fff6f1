package io.flowcut.activities.track;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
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
    /** To be raised whenever the same tracks give others, here or in {@link TrackSelection}. */
    public static final int VERSION = 6;

    /** Score from which most tracks are right; see the benchmarks. */
    private static final double SURE = 0.5;

    /** The share that a weak track and its strong ones have of each other where both show the same. With less, one has missed a part or taken a neighbour's. */
    private static final double SAME_OUTLINE = 0.8;

    /** How far a pixel may be from the strong mask that gets it, in units of the root of the area that is divided. */
    private static final double REACH = 0.25;

    /** Whose pixels count where both have an object. */
    public enum Masks {
        /** The strong tracks stay as they are, under their ids. */
        FIXED,
        STRONG,
        /** Those of weak tracks that are sure, since SAM followed them, where a detector saw only key frames. Where the outlines differ much, the strong masks stay. */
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

    /** @param owners the strong tracks that it is divided among, or its own new number */
    private record Use(List<Integer> owners, boolean inFront) {}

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
            Map<Integer, Overlap> filling = members(overlaps.get(i));
            List<Integer> members = List.copyOf(filling.keySet());
            boolean inFront = preferred == Masks.WEAK
                    && track.score() >= SURE
                    && (members.isEmpty() || hasSameOutline(filling.values()));
            if (members.isEmpty() && isUncovered(track, overlaps.get(i))) {
                origins.put(++last, track);
                uses.put(track.id(), new Use(List.of(last), inFront));
            } else if (!members.isEmpty() && preferred != Masks.FIXED) {
                uses.put(track.id(), new Use(members, inFront));
                if (inFront) {
                    members.forEach(id -> origins.computeIfPresent(
                            id, (same, own) -> own.scored(Math.max(own.score(), track.score()))));
                }
            }
        }
        IntFunction<Track> origin = id -> Objects.requireNonNull(origins.get(id));
        TrackSheet sheet = new TrackSheet(spill);
        for (int frame = 0; frame < frames; frame++) {
            Map<Integer, TrackMask> masks = new TreeMap<>();
            strongMasks.at(frame).forEach(seen -> masks.put(seen.track().id(), seen.mask()));
            for (Seen<Track> seen : weakMasks.at(frame)) {
                Optional.ofNullable(uses.get(seen.track().id())).ifPresent(use -> apply(use, seen.mask(), masks));
            }
            masks.forEach((id, mask) -> sheet.add(id, origin.apply(id).named(), mask));
            alive.run();
        }
        List<Track> tracks = sheet.tracks();
        tracks.replaceAll(track -> track.scored(origin.apply(track.id()).score()));
        return preferred == Masks.FIXED ? tracks : TrackBuilder.ranked(tracks);
    }

    /** For each weak track, by the ids of the strong ones. */
    private List<Map<Integer, Overlap>> overlaps(Runnable alive) {
        List<Map<Integer, Overlap>> overlaps = Stream.<Map<Integer, Overlap>>generate(TreeMap::new)
                .limit(weak.size())
                .toList();
        for (int frame = 0; frame < frames; frame++) {
            List<Seen<Track>> others = strongMasks.at(frame);
            for (Seen<Track> one : weakMasks.at(frame)) {
                for (Seen<Track> other : others) {
                    Overlap overlap = overlaps.get(one.index())
                            .computeIfAbsent(other.track().id(), id -> new Overlap());
                    overlap.both += Rle.intersection(one.pixels(), other.pixels());
                    overlap.weak += one.pixels().area();
                    overlap.strong += other.pixels().area();
                }
            }
            alive.run();
        }
        return overlaps;
    }

    /** The strong tracks that lie mostly in a weak one, if they fill it; otherwise none. */
    private static Map<Integer, Overlap> members(Map<Integer, Overlap> overlaps) {
        Map<Integer, Overlap> inside = new TreeMap<>(overlaps);
        inside.values().removeIf(overlap -> 2 * overlap.both <= overlap.strong);
        return filled(inside.values()) > 0.5 ? inside : Map.of();
    }

    /** The share of a weak track that strong ones have. */
    private static double filled(Collection<Overlap> members) {
        return members.stream()
                .mapToDouble(overlap -> (double) overlap.both / overlap.weak)
                .sum();
    }

    private static boolean hasSameOutline(Collection<Overlap> members) {
        long both = members.stream().mapToLong(overlap -> overlap.both).sum();
        long all = members.stream().mapToLong(overlap -> overlap.strong).sum();
        return filled(members) >= SAME_OUTLINE && both >= SAME_OUTLINE * all;
    }

    private static boolean isUncovered(Track track, Map<Integer, Overlap> overlaps) {
        long area = track.masks().stream().mapToLong(mask -> mask.mask().area()).sum();
        return 2 * overlaps.values().stream().mapToLong(overlap -> overlap.both).sum() < area;
    }

    private static void apply(Use use, TrackMask mask, Map<Integer, TrackMask> masks) {
        List<Integer> present = use.owners().stream().filter(masks::containsKey).toList();
        if (use.owners().size() == 1 && (use.inFront() || present.isEmpty())) {
            give(use.owners().get(0), mask, use.inFront(), masks);
        } else if (use.inFront() && !present.isEmpty()) {
            List<Rle> parts =
                    present.stream().map(masks::get).map(TrackMask::mask).toList();
            List<Rle> shares = divide(mask.mask(), parts);
            for (int i = 0; i < present.size(); i++) {
                give(present.get(i), mask.with(shares.get(i)), true, masks);
            }
        }
    }

    private static void give(int id, TrackMask mask, boolean inFront, Map<Integer, TrackMask> masks) {
        masks.remove(id);
        if (inFront) {
            masks.replaceAll((other, behind) -> behind.with(behind.mask().without(mask.mask())));
        }
        masks.put(id, mask.with(masks.values().stream().map(TrackMask::mask).reduce(mask.mask(), Rle::without)));
    }

    /** Each pixel of a mask goes to the nearest of its parts. */
    public static List<Rle> divide(Rle whole, List<Rle> parts) {
        BoxedMask mask = BoxedMask.of(whole);
        float reach = (float) (REACH * Math.sqrt((double) whole.area()));
        // The edge of the plane counts as a part, so it is kept out of reach.
        int margin = (int) reach + 2;
        Box box = mask.box().grown(margin, margin);
        int width = whole.width();
        float[] nearest = new float[(int) box.area()];
        Arrays.fill(nearest, reach);
        int[] owners = new int[nearest.length];
        Arrays.fill(owners, -1);
        for (int part = 0; part < parts.size(); part++) {
            byte[] outside = new byte[nearest.length];
            Arrays.fill(outside, (byte) 1);
            Rle own = parts.get(part).and(whole);
            own.forEachPixel(at -> outside[(at / width - box.top()) * box.width() + at % width - box.left()] = 0);
            float[] distances = PlaneFilter.depth(outside, box.width(), box.height());
            for (int i = 0; i < nearest.length; i++) {
                if (distances[i] < nearest[i] && mask.has(box.left() + i % box.width(), box.top() + i / box.width())) {
                    nearest[i] = distances[i];
                    owners[i] = part;
                }
            }
        }
        return IntStream.range(0, parts.size())
                .mapToObj(part -> BinaryMask.where(box.width(), box.height(), i -> owners[i] == part))
                .map(inside -> new BoxedMask(box, inside).inFrame(width, whole.height()))
                .toList();
    }
}
