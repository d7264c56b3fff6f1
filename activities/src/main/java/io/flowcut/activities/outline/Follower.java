package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Follows the objects of a shot through its key frames, the surest lead first. What an object covers is taken from all leads: so
 * tracks that were pieces of it go, and what is left of a track that held two objects leads to the second. Not thread-safe.
 */
final class Follower {
    /** Frames from one key frame to the next. */
    private static final int STRIDE = 4;

    /** Leads that are tried, which bounds the time of a crowded shot. */
    private static final int MOST_LEADS = 8;

    /** Share of the weight of the first lead from which another is tried. */
    private static final double LEAST_WEIGHT = 0.35;

    /** Fit of a seed below which SAM makes nothing of a lead. */
    private static final double LEAST_FIT = 0.15;

    /** Key frames in a row without the object, after which it is looked for only where a lead is. */
    private static final int PATIENCE = 2;

    /** Share of a drawing that leads have to cover to speak for it in full. */
    private static final double COVERED = 0.5;

    private final Drawing drawing;
    private final Views views;
    private final NavigableSet<Integer> keys = new TreeSet<>();

    Follower(Drawing drawing, Views views, int frames) {
        this.drawing = drawing;
        this.views = views;
        for (int frame = 0; frame < frames; frame += STRIDE) {
            keys.add(frame);
        }
        keys.add(frames - 1);
    }

    /** @param score of each of its masks */
    record Found(Followed object, double score) {}

    /** The first and the last frame are among them. */
    NavigableSet<Integer> keyFrames() {
        return keys;
    }

    /** The objects that tracks lead to. */
    List<Found> process(List<Lead> tracks) {
        List<Lead> leads =
                new ArrayList<>(tracks.stream().map(track -> track.in(keys)).toList());
        double least =
                LEAST_WEIGHT * leads.stream().mapToDouble(Lead::weight).max().orElse(0);
        List<Found> found = new ArrayList<>();
        for (int tried = 0; tried < MOST_LEADS; tried++) {
            leads.sort(Comparator.comparingDouble(Lead::weight).reversed());
            if (leads.isEmpty() || leads.get(0).weight() <= least) {
                break;
            }
            List<Followed> others = found.stream().map(Found::object).toList();
            Optional<SeedChoice.Seed> seed = new SeedChoice(drawing, views).process(leads.get(0), others);

            if (seed.isEmpty() || seed.get().fit() < LEAST_FIT) {
                leads.remove(0);
                continue;
            }
            Followed object = new Followed(leads.get(0), seed.get().drawn());
            follow(object, keys.tailSet(object.seed().frame(), false), leads);
            follow(object, keys.headSet(object.seed().frame(), false).descendingSet(), leads);
            if (!object.isPartOf(others)) {
                found.add(new Found(object, score(object, leads)));
            }
            leads.replaceAll(lead -> lead.without(object));
        }
        return found;
    }

    private void follow(Followed object, Set<Integer> frames, List<Lead> leads) {
        Drawn recent = object.seed();
        int missed = 0;
        for (int frame : frames) {
            if (missed >= PATIENCE
                    && leads.stream().allMatch(lead -> lead.at(frame).isEmpty())) {
                continue;
            }
            Optional<Box> last = missed == 0 ? Optional.of(recent.mask().box()) : Optional.empty();
            View view = Stream.concat(last.stream(), object.lead().at(frame).map(Rle::box).stream())
                    .reduce(Box::with)
                    .map(expected -> views.of(frame, expected))
                    .orElseGet(() -> views.whole(frame));
            Drawn drawn = find(view, object, List.of(recent));
            object.add(drawn);
            missed = drawn.isSeen() ? 0 : missed + 1;
            if (drawn.isSeen()) {
                recent = drawn;
            }
        }
    }

    /** Looks a second time where the object is not as it was expected. */
    private Drawn find(View view, Followed object, List<Drawn> recent) {
        Drawn first = drawing.follow(view, object.seed(), recent);
        if (first.isSeen() && views.showsWell(view, first.mask().box())) {
            return first;
        }
        View better = first.isSeen() ? views.of(view.frame(), first.mask().box()) : views.whole(view.frame());
        Drawn second = better.equals(view) ? first : drawing.follow(better, object.seed(), recent);
        return second.isSeen() ? second : first;
    }

    /**
     * Draws an object in one more frame.
     *
     * @param around drawings at one or both sides that show it
     */
    void drawBetween(Followed object, int frame, List<Drawn> around) {
        Box expected = around.stream()
                .map(drawn -> drawn.mask().box())
                .reduce(Box::with)
                .orElseThrow();
        object.add(drawing.follow(views.of(frame, expected), object.seed(), around));
    }

    /** SAM follows a tree as well as a dog. So an object ranks as one track of the leads that it covers would, however long it is seen. */
    private static double score(Followed object, List<Lead> leads) {
        double scores = 0;
        double frames = 0;
        for (Drawn drawn : object.seen()) {
            double covered = 0;
            double sum = 0;
            for (Lead lead : leads) {
                TrackMask mask = lead.masks().get(drawn.frame());
                if (mask != null) {
                    double share = Rle.intersection(mask.mask(), drawn.mask())
                            / (double) drawn.mask().area();
                    covered += share;
                    sum += share * mask.score();
                }
            }
            scores += sum / Math.max(COVERED, covered);
            frames += covered / Math.max(COVERED, covered);
        }
        return frames == 0
                ? 0
                : Math.min(1, scores / Math.sqrt(frames * object.seen().size()));
    }
}
