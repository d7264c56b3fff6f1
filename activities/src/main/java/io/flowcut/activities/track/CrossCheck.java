package io.flowcut.activities.track;

import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks tracks against the instances of a network that separates neighbours well, but has rougher masks and cuts large objects into parts. A track
 * stays as it is, unless
 *
 * <ul>
 *   <li>it holds instances of several objects. Those of a large object are its parts, as long as they stay adjacent;
 *   <li>instances with a higher score cover a good part of it. The rest is a shadow or spray; or
 *   <li>it is weak, and a sure instance is seen at the same time. Motion takes foam and parallax for objects where it misses the real ones.
 * </ul>
 *
 * The instances replace the other tracks, and add the objects and frames that all tracks lack.
 */
public final class CrossCheck {
    /** Share of a track that other objects may have. */
    private static final double FOREIGN = 0.1;

    /** Share of the area with objects from which the network may cut an object into parts. That is about 50 patches. */
    private static final double LARGE = 0.04;

    /** Share of a box by which it is grown to meet those that are adjacent. */
    private static final double NEAR = 0.1;

    /** Share of their common frames in which parts of one object may fail to be adjacent. */
    private static final double APART = 0.25;

    /** Share of a track that better instances must cover. */
    private static final double COVERED = 0.25;

    /** Share of a large track's score that an unsure instance needs to divide it. */
    private static final double CREDIBLE = 0.7;

    /** The score below which a track is weak. */
    private static final double WEAK = 0.4;

    private final List<Track> instances;
    private final MasksByFrame<Track> instanceMasks;
    private final MaskSpill spill;
    private final Runnable alive;

    /** @param alive run for each mask */
    public CrossCheck(List<Track> instances, MaskSpill spill, Runnable alive) {
        this.instances = instances.stream()
                .filter(track -> track.score() >= WEAK || isSmall(track))
                .toList();
        this.spill = spill;
        this.alive = alive;
        instanceMasks = new MasksByFrame<>(this.instances, Track::masks);
    }

    /** Small objects score low even where they are right. A large instance with a low score is a piece of a group. */
    private static boolean isSmall(Track track) {
        Rle middle = track.masks().get(track.masks().size() / 2).mask();
        return RigidMask.isSmall(BoxedMask.of(middle), middle.width(), middle.height());
    }

    public List<Track> process(List<Track> tracks) {
        long scene = Stream.concat(tracks.stream(), instances.stream())
                .flatMap(track -> track.masks().stream())
                .map(mask -> {
                    alive.run();
                    return mask.mask().box();
                })
                .reduce(Box::with)
                .map(Box::area)
                .orElse(0L);
        List<Track> kept = new ArrayList<>();
        List<Track> overruled = new ArrayList<>();
        for (Track track : tracks) {
            if (track.score() < WEAK && isBesideSureInstance(track)) {
                continue;
            }
            if (holds(track, scene)) {
                kept.add(track);
                continue;
            }
            overruled.add(track.numbered(overruled.size() + 1));
            // Where the network has found nothing, or has not run, nothing can replace the track.
            MaskSpill.Builder unchecked = spill.builder();
            track.masks().stream()
                    .filter(mask -> instanceMasks.at(mask.frame()).isEmpty())
                    .forEach(unchecked::add);
            List<TrackMask> rest = unchecked.build();
            if (!rest.isEmpty()) {
                overruled.add(new Track(overruled.size() + 1, track.score(), rest, track.named()));
            }
        }
        return combine(kept, combine(instances, overruled));
    }

    private List<Track> combine(List<Track> strong, List<Track> weak) {
        return new TrackCombination(strong, weak, TrackCombination.Masks.STRONG).process(spill, alive);
    }

    private boolean isBesideSureInstance(Track track) {
        int frames = 0;
        for (TrackMask mask : track.masks()) {
            if (instanceMasks.at(mask.frame()).stream()
                    .anyMatch(seen -> seen.track().score() >= TrackCombination.SURE)) {
                frames++;
            }
            alive.run();
        }
        return 2 * frames > track.masks().size();
    }

    private boolean holds(Track track, long scene) {
        // The track's pixels in each instance, by its index, over the frames in which that lies mostly in the track.
        Map<Integer, Long> inside = new TreeMap<>();
        long area = 0;
        long covered = 0;
        for (TrackMask mask : track.masks()) {
            area += mask.mask().area();
            for (MasksByFrame.Seen<Track> seen : instanceMasks.at(mask.frame())) {
                long both = Rle.intersection(mask.mask(), seen.pixels());
                covered += both;
                if (2 * both > seen.pixels().area()) {
                    inside.merge(seen.index(), both, Long::sum);
                }
            }
            alive.run();
        }
        double lead = inside.entrySet().stream()
                .mapToDouble(
                        one -> one.getValue() * (instances.get(one.getKey()).score() - track.score()))
                .sum();
        boolean large = area >= LARGE * scene * track.masks().size();
        double credible = Math.min(TrackCombination.SURE, CREDIBLE * track.score());
        inside.keySet().removeIf(index -> large && instances.get(index).score() < credible);
        return !(covered > COVERED * area && lead > 0) && foreign(inside, large) <= FOREIGN * area;
    }

    /** The pixels of other objects than the largest. That may be several instances, one after the other. */
    private long foreign(Map<Integer, Long> inside, boolean large) {
        List<Map.Entry<Integer, Long>> largestFirst = new ArrayList<>(inside.entrySet());
        largestFirst.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
        List<Track> own = new ArrayList<>();
        long foreign = 0;
        for (Map.Entry<Integer, Long> one : largestFirst) {
            Track instance = instances.get(one.getKey());
            List<Track> beside = own.stream()
                    .filter(other -> other.span().first() < instance.span().end()
                            && instance.span().first() < other.span().end())
                    .toList();
            if (beside.isEmpty()) {
                own.add(instance);
            } else if (!large || beside.stream().anyMatch(other -> comeApart(instance, other))) {
                foreign += one.getValue();
            }
        }
        return foreign;
    }

    private boolean comeApart(Track one, Track other) {
        int common = 0;
        int apart = 0;
        for (TrackMask mask : one.masks()) {
            int index = TrackMask.before(other.masks(), mask.frame());
            if (index < other.masks().size() && other.masks().get(index).frame() == mask.frame()) {
                common++;
                Box near = other.masks().get(index).mask().box().grown(NEAR);
                apart += near.meets(mask.mask().box().grown(NEAR)) ? 0 : 1;
            }
            alive.run();
        }
        return apart > APART * common;
    }
}
