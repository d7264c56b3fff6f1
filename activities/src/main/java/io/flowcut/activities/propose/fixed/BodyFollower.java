package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Says which objects are in each blob, by following them from frame to frame. Each blob goes to the body that is expected nearest. A body
 * that is left over shares a neighbour's blob if that has room for it, and the blob is {@linkplain BlobDivision divided}.
 *
 * <p>It runs backward first. That tells the forward run of the objects that touch when they are first seen, and part later.
 */
final class BodyFollower {
    /** How far a body is looked for, in sides of a square of its area. */
    static final double REACH = 3;

    /** Frames for which a body that is not seen is still expected. */
    private static final int PATIENCE = 10;

    /** A blob has room for bodies if it has this share of their areas, since they may overlap. */
    private static final double ROOM = 0.6;

    /** The same while no more objects are seen than the user has counted. */
    private static final double ROOM_IF_COUNTED = 0.4;

    /** A blob below this share of the usual area is a new object only if no other is near: it may be a wing or a shadow. */
    static final double NEW = 0.4;

    private final double usualArea;
    private final int count;
    private final List<Fragment> live = new ArrayList<>();
    private final List<Fragment> fragments = new ArrayList<>();

    private BodyFollower(double usualArea, int count) {
        this.usualArea = usualArea;
        this.count = count;
    }

    /**
     * @param blobs those of each frame; the sightings count these frames from 0
     * @param before by individual, the bodies of the frame before the first
     * @param count how many objects there are; 0 if that is not known
     */
    static List<Fragment> follow(List<List<Blob>> blobs, Map<Integer, Body> before, double usualArea, int count) {
        BodyFollower backward = new BodyFollower(usualArea, count);
        List<List<List<Body>>> later = new ArrayList<>();
        for (int step = 0; step < blobs.size(); step++) {
            List<Blob> own = blobs.get(blobs.size() - 1 - step);
            later.add(backward.add(step, own, Collections.nCopies(own.size(), List.of())));
            backward.fragments.clear();
        }
        Collections.reverse(later);
        BodyFollower forward = new BodyFollower(usualArea, count);
        before.forEach((individual, body) -> forward.begin(individual, body, 0));
        for (int frame = 0; frame < blobs.size(); frame++) {
            forward.add(frame, blobs.get(frame), later.get(frame));
        }
        forward.fragments.removeIf(fragment -> fragment.sightings.isEmpty());
        return forward.fragments;
    }

    /** Takes the next frame, with the bodies that the other run found in each blob. Returns those that this one finds. */
    private List<List<Body>> add(int frame, List<Blob> blobs, List<List<Body>> known) {
        live.removeIf(one -> frame - one.seen > PATIENCE);
        List<Fragment> free = new ArrayList<>(live);
        List<List<Fragment>> owners = owners(frame, blobs, free);
        for (int i = 0; i < blobs.size(); i++) {
            if (known.get(i).size() > Math.max(1, owners.get(i).size())) {
                complete(frame, owners.get(i), known.get(i), free);
            } else if (owners.get(i).isEmpty() && isNew(blobs.get(i), blobs)) {
                owners.get(i).add(begin(Fragment.UNKNOWN, Body.of(blobs.get(i)), frame));
            }
        }
        findCounted(frame, blobs, owners, free);
        List<List<Body>> found = new ArrayList<>();
        for (int i = 0; i < blobs.size(); i++) {
            found.add(see(frame, i, blobs.get(i), owners.get(i)));
        }
        return found;
    }

    /** The bodies of each blob, which are taken from the free ones. */
    private List<List<Fragment>> owners(int frame, List<Blob> blobs, List<Fragment> free) {
        List<List<Fragment>> owners = new ArrayList<>();
        double[][] costs = new double[blobs.size()][live.size()];
        for (int i = 0; i < blobs.size(); i++) {
            Blob blob = blobs.get(i);
            Arrays.setAll(costs[i], j -> Math.min(1, cost(frame, live.get(j), blob)));
            owners.add(new ArrayList<>());
        }
        int[] partners = HungarianAssignment.solve(costs);
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] >= 0 && costs[i][partners[i]] < 1) {
                owners.get(i).add(live.get(partners[i]));
                free.remove(live.get(partners[i]));
            }
        }
        for (Fragment one : List.copyOf(free)) {
            double room = live.size() - free.size() < count ? ROOM_IF_COUNTED : ROOM;
            int nearest = -1;
            double least = 1 / REACH;
            for (int i = 0; one.seen == frame - 1 && i < blobs.size(); i++) {
                double gap = gap(one.body, blobs.get(i));
                if (gap < least && blobs.get(i).area() > room * (area(owners.get(i)) + area(List.of(one)))) {
                    nearest = i;
                    least = gap;
                }
            }
            if (nearest >= 0) {
                owners.get(nearest).add(one);
                free.remove(one);
            }
        }
        return owners;
    }

    /** Pieces of one object count as more than they are, so that they do not stay apart when they meet again. */
    private double area(List<Fragment> bodies) {
        return bodies.stream()
                .mapToDouble(one -> Math.max(one.body.area(), 0.8 * usualArea))
                .sum();
    }

    /** Below 1 where a blob may be a body's. */
    private double cost(int frame, Fragment one, Blob blob) {
        double distance = one.body.expected().apart(blob.ellipse()) / reach(one.body);
        double shrinking = Math.max(0, Math.log(one.body.area() / blob.area()));
        return (distance + gap(one.body, blob)) / 2 + 0.2 * shrinking + 0.5 * (frame - 1 - one.seen) / PATIENCE;
    }

    /** The distance from where a body is expected to the nearest pixel of a blob, in units of its reach. */
    private double gap(Body body, Blob blob) {
        Ellipse expected = body.expected();
        double beyond =
                expected.apart(blob.ellipse()) - blob.box().width() - blob.box().height();
        return (beyond > reach(body) ? beyond : blob.gap(expected.x(), expected.y())) / reach(body);
    }

    private double reach(Body body) {
        return REACH * Math.sqrt(Math.max(body.area(), usualArea));
    }

    private boolean isNew(Blob blob, List<Blob> all) {
        int side = (int) Math.sqrt(usualArea);
        Box around = blob.box().grown(side, side);
        Predicate<Blob> overshadows =
                other -> other.area() > 2 * blob.area() && other.box().meets(around);
        return blob.area() > NEW * usualArea || all.stream().noneMatch(overshadows);
    }

    /** Gives a blob an owner for each of the parts that it is known to have: one of its own, a lost neighbour, or a new one. */
    private void complete(int frame, List<Fragment> owners, List<Body> parts, List<Fragment> free) {
        double[][] distances = new double[parts.size()][owners.size()];
        for (int i = 0; i < distances.length; i++) {
            Ellipse place = parts.get(i).ellipse();
            Arrays.setAll(distances[i], j -> owners.get(j).body.expected().apart(place));
        }
        int[] partners = HungarianAssignment.solve(distances);
        for (int i = 0; i < partners.length; i++) {
            Body part = parts.get(i).stopped();
            if (partners[i] >= 0) {
                Fragment one = owners.get(partners[i]);
                one.body = one.body.expectedAs(part);
            } else {
                owners.add(lostOrNew(frame, part, free));
            }
        }
    }

    private Fragment lostOrNew(int frame, Body body, List<Fragment> free) {
        Fragment found = free.stream()
                .filter(one -> one.body.ellipse().apart(body.ellipse()) < reach(one.body))
                .min(Comparator.comparingDouble(one -> one.body.ellipse().apart(body.ellipse())))
                .orElseGet(() -> begin(Fragment.UNKNOWN, body, frame));
        free.remove(found);
        found.body = body;
        return found;
    }

    /** While counted objects are missing, they are in the blobs that are too large for their owners. */
    private void findCounted(int frame, List<Blob> blobs, List<List<Fragment>> owners, List<Fragment> free) {
        int missing = count - owners.stream().mapToInt(List::size).sum();
        for (int i = 0; i < blobs.size() && missing > 0; i++) {
            int owned = owners.get(i).size();
            int more = (int) Math.min(missing, Math.round(blobs.get(i).area() / usualArea - 0.2) - owned);
            if (more > 0) {
                List<Blob> parts = BlobDivision.evenly(blobs.get(i), owned + more);
                complete(frame, owners.get(i), parts.stream().map(Body::of).toList(), free);
                missing -= more;
            }
        }
    }

    private Fragment begin(int individual, Body body, int frame) {
        Fragment one = new Fragment(individual, body, frame - 1);
        live.add(one);
        fragments.add(one);
        return one;
    }

    private List<Body> see(int frame, int number, Blob blob, List<Fragment> owners) {
        boolean alone = owners.size() == 1;
        List<Body> bodies = new ArrayList<>();
        BlobDivision.of(blob, owners.stream().map(one -> one.body).toList()).forEach((owner, part) -> {
            Fragment one = owners.get(owner);
            one.body = one.body.seen(part, alone, frame - one.seen);
            one.seen = frame;
            one.sightings.put(frame, new Sighting(frame, part.pixels(), one.body, number, alone));
            bodies.add(one.body);
        });
        return bodies;
    }
}
