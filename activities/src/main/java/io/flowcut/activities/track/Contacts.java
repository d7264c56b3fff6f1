package io.flowcut.activities.track;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says which individuals are in each blob of a frame, where those that touch may be found as one. Each blob goes to the body that is most like it.
 * A body that is left over shares a neighbour's blob if that has room for it, and the blob is {@linkplain BlobDivision divided}.
 *
 * @param count how many individuals there are; 0 if that is not known
 * @param usualArea that of one, in pixels
 */
record Contacts<T>(FrameLinker<T> linker, int count, double usualArea) {
    /** A blob has room for bodies if it has this share of their areas. Objects touch before they overlap, so more is needed to begin with. */
    private static final double ROOM_TO_MEET = 0.8;

    private static final double ROOM_TO_STAY = 0.6;

    /** It must also be larger than each by this factor, or a large object would for ever be divided with a small one that has vanished beside it. */
    private static final double GROWN = 1.1;

    /** The share while fewer objects are seen than the user has counted. */
    private static final double ROOM_IF_COUNTED = 0.4;

    /** One may then cover another entirely, but only for so many frames: the other may simply not have been found. */
    private static final int COVERED_FRAMES = 8;

    /** Pieces of one object take the room of this share of the usual area, so that they do not stay apart when they meet again. */
    private static final double PIECE = 0.8;

    /** The {@linkplain Ellipse#separation separation} below which two bodies touch. */
    private static final double TOUCHING = 18;

    /** @param owner empty where the body is new */
    record Individual<T>(Optional<T> owner, Body body) {}

    /** The individuals in the order of their blobs. The linker is not told of them. */
    List<Individual<T>> process(List<Body> found) {
        List<Body> blobs = found;
        List<List<T>> owners = owners(blobs);
        List<Body> counted = withCounted(blobs, owners);
        if (counted.size() > blobs.size()) {
            blobs = counted;
            owners = owners(blobs);
        }
        List<Individual<T>> all = new ArrayList<>();
        for (int i = 0; i < blobs.size(); i++) {
            all.addAll(divide(blobs.get(i), owners.get(i)));
        }
        for (int i = 0; i < all.size(); i++) {
            Body one = all.get(i).body();
            for (Individual<T> other : all.subList(0, i)) {
                if (one.ellipse().separation(other.body().ellipse()) < TOUCHING) {
                    one.touch();
                    other.body().touch();
                }
            }
        }
        return all;
    }

    private List<List<T>> owners(List<Body> blobs) {
        Map<Integer, T> assigned = linker.assign(blobs, (owner, index) -> true);
        List<List<T>> owners = new ArrayList<>();
        for (int i = 0; i < blobs.size(); i++) {
            owners.add(new ArrayList<>(Stream.ofNullable(assigned.get(i)).toList()));
        }
        Set<T> placed = new HashSet<>(assigned.values());
        for (T owner : linker.owners()) {
            if (!placed.contains(owner) && body(owner).wasJustSeen()) {
                nearestWithRoom(owner, blobs, owners, placed.size() < count).ifPresent(index -> {
                    owners.get(index).add(owner);
                    placed.add(owner);
                });
            }
        }
        return owners;
    }

    /** @param isMissed whether fewer individuals have their blobs than were counted */
    private OptionalInt nearestWithRoom(T owner, List<Body> blobs, List<List<T>> owners, boolean isMissed) {
        Body body = body(owner);
        OptionalInt nearest = OptionalInt.empty();
        double least = Math.max(body.size(), Math.sqrt(usualArea));
        for (int i = 0; i < blobs.size(); i++) {
            Blob blob = blobs.get(i).pixels();
            // The distance of the centres spares most blobs a pass over their pixels.
            double beyond = body.expected().apart(blob.ellipse())
                    - blob.box().width()
                    - blob.box().height();
            if (beyond < least && hasRoom(blob, body, owners.get(i), isMissed) && body.gap(blob) < least) {
                nearest = OptionalInt.of(i);
                least = body.gap(blob);
            }
        }
        return nearest;
    }

    private boolean hasRoom(Blob blob, Body body, List<T> owners, boolean isMissed) {
        List<Body> all =
                Stream.concat(Stream.of(body), owners.stream().map(this::body)).toList();
        DoubleSummaryStatistics areas = all.stream()
                .mapToDouble(one -> Math.max(one.recentArea(), PIECE * usualArea))
                .summaryStatistics();
        if (body.isGuessed()) {
            // The halves of one large object would always have room in it.
            return blob.area() > ROOM_TO_MEET * areas.getSum();
        }
        double room = isMissed ? ROOM_IF_COUNTED : body.isPart() ? ROOM_TO_STAY : ROOM_TO_MEET;
        boolean mayBeCovered = isMissed && body.sharing() < COVERED_FRAMES;
        double needed = Math.max(room * areas.getSum(), mayBeCovered ? 0 : GROWN * areas.getMax());
        return blob.area() > needed && all.stream().allMatch(Body::mayShare);
    }

    /** While counted individuals are missing, they are in the blobs that are too large for their owners. These are cut into equal parts. */
    private List<Body> withCounted(List<Body> blobs, List<List<T>> owners) {
        int missing =
                count - owners.stream().mapToInt(own -> Math.max(1, own.size())).sum();
        List<Body> all = new ArrayList<>();
        for (int i = 0; i < blobs.size(); i++) {
            Body blob = blobs.get(i);
            int owned = Math.max(1, owners.get(i).size());
            int more = (int) Math.min(missing, Math.round(blob.pixels().area() / usualArea - 0.2) - owned);
            if (more > 0) {
                BlobDivision.evenly(blob.pixels(), owned + more).forEach(part -> all.add(blob.cut(part)));
                missing -= more;
            } else {
                all.add(blob);
            }
        }
        return all;
    }

    private List<Individual<T>> divide(Body blob, List<T> owners) {
        if (owners.size() < 2) {
            return List.of(new Individual<>(owners.stream().findFirst(), blob));
        }
        List<Individual<T>> parts = new ArrayList<>();
        BlobDivision.of(blob.pixels(), owners.stream().map(this::body).toList())
                .forEach((owner, part) -> parts.add(
                        new Individual<>(Optional.of(owners.get(owner)), blob.part(part.pixels(), part.ellipse()))));
        return parts;
    }

    private Body body(T owner) {
        return (Body) linker.expected(owner);
    }
}
