package io.flowcut.activities.track;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Chooses between the tracks of motion and the instances of tiled inference, which separate neighbours well but have rougher masks. Both are hypotheses
 * about the same pixels, and they compete only where they overlap. A hypothesis that explains a share of a track's pixels is worth
 *
 * <pre>score^2 * share^(1/3)</pre>
 *
 * and the track, whose share is 1, stays unless the instances are worth more together. The root favours several objects over one that has merged them, and
 * the square keeps weak instances from dividing a good track. Both powers were fitted on annotated clips (docs/benchmarks.md). A track
 * without objectness is worth half as much, since it often holds a shadow or a wake.
 */
public final class TrackSelection {
    /** A large instance with a lower score is a piece of a group. Small objects score low even where they are right. */
    private static final double WEAKEST = 0.35;

    /** Below this share, an instance's worth fades. The root would otherwise let the spectators that a dancer brushes against outweigh him. */
    private static final double BRUSHED = 0.05;

    /** The objectness from which a track that has lost holds further objects, and not a wake or a shadow. */
    private static final double OBJECTS = 0.5;

    /** Fewer masks of such a track are a flicker beside the instances. */
    private static final int FEWEST_LEFT = 12;

    /** The factor of a further instance's worth in a known crowd, where even a track with a very high score may be a group. */
    private static final double IN_KNOWN_CROWD = 3;

    private final double prior;
    private final List<Track> instances;
    private final MasksByFrame<Track> instanceMasks;
    private final MaskSpill spill;
    private final Runnable alive;

    /**
     * @param knownCrowd whether the user has said that the video shows a crowd
     * @param alive run for each mask
     */
    public TrackSelection(List<Track> instances, boolean knownCrowd, MaskSpill spill, Runnable alive) {
        prior = knownCrowd ? IN_KNOWN_CROWD : 1;
        this.instances = instances.stream()
                .filter(track -> track.score() >= WEAKEST || isSmall(track))
                .toList();
        this.spill = spill;
        this.alive = alive;
        instanceMasks = new MasksByFrame<>(this.instances, Track::masks);
    }

    private static boolean isSmall(Track track) {
        Rle middle = track.masks().get(track.masks().size() / 2).mask();
        return RigidMask.isSmall(middle.box(), middle.width(), middle.height());
    }

    /** @param objectness gives the mean objectness under each of some tracks */
    public List<Track> process(List<Track> tracks, Function<List<Track>, double[]> objectness) {
        List<Track> winners = new ArrayList<>();
        List<Track> rests = new ArrayList<>();
        double[] objects = objectness.apply(tracks);
        for (int i = 0; i < tracks.size(); i++) {
            Track track = tracks.get(i);
            if (worth(track, 1) * (1 + objects[i]) / 2 >= worthOfInstances(track)) {
                winners.add(track);
            } else {
                unexplained(track, objects[i] >= OBJECTS ? 0.5 : 0).ifPresent(rests::add);
            }
        }
        return combine(winners, combine(instances, rests));
    }

    private static double worth(Track hypothesis, double share) {
        return hypothesis.score() * hypothesis.score() * Math.cbrt(share) * Math.min(1, share / BRUSHED);
    }

    /** An instance explains a pixel of a track as far as it lies in that track itself. */
    private double worthOfInstances(Track track) {
        Map<Integer, Double> shares = new TreeMap<>();
        for (TrackMask mask : track.masks()) {
            for (MasksByFrame.Seen<Track> seen : instanceMasks.at(mask.frame())) {
                double both = (double) Rle.intersection(mask.mask(), seen.pixels());
                if (both > 0) {
                    double share =
                            both / mask.mask().area() * both / seen.pixels().area();
                    shares.merge(seen.index(), share / track.masks().size(), Double::sum);
                }
            }
            alive.run();
        }
        double all = 0;
        double best = 0;
        for (Map.Entry<Integer, Double> one : shares.entrySet()) {
            double own = worth(instances.get(one.getKey()), one.getValue());
            all += own;
            best = Math.max(best, own);
        }
        return best + prior * (all - best);
    }

    /** The masks of a track of which the instances cover no more than a share. */
    private Optional<Track> unexplained(Track track, double share) {
        MaskSpill.Builder rest = spill.builder();
        for (TrackMask mask : track.masks()) {
            long covered = instanceMasks.at(mask.frame()).stream()
                    .mapToLong(seen -> Rle.intersection(mask.mask(), seen.pixels()))
                    .sum();
            if (covered <= share * mask.mask().area()) {
                rest.add(mask);
            }
            alive.run();
        }
        return Optional.of(rest.build())
                .filter(masks -> masks.size() >= FEWEST_LEFT)
                .map(track::with);
    }

    private List<Track> combine(List<Track> strong, List<Track> weak) {
        return new TrackCombination(strong, weak, TrackCombination.Masks.STRONG).process(spill, alive);
    }
}
