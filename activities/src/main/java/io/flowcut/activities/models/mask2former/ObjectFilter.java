package io.flowcut.activities.models.mask2former;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Keeps the queries of a model that are objects: sure enough, large enough, and each object once. */
record ObjectFilter(double minScore) {
    /** Two queries whose masks have this IoU are the same object; the surer one stays. */
    private static final double SAME = 0.6;

    /** A mask of which this share lies in a surer object is part of it, because no pixel belongs to two objects. */
    private static final double PART = 0.7;

    /** When one object turns out to be two, these need only this share of {@code prediction.minScore}. */
    private static final double PART_SCORE = 1 / 3.0;

    /** Share of a part that must lie inside the whole. */
    private static final double INSIDE = 0.7;

    /** A mask with this share of the whole's pixels is not a part but the whole again. */
    private static final double WHOLE = 0.85;

    /** Most of the smaller part that the other one may cover. */
    private static final double APART = 0.2;

    /** Share of the whole that its two parts must cover together. */
    private static final double COVERED = 0.75;

    /** Share of the image that a mask must reach in one frame at least. */
    private static final double LEAST_AREA = 0.0005;

    /** The objects of a clip, the surest first. */
    List<ClipObject> process(List<ClipObject> queries) {
        double least = PART_SCORE * minScore;
        List<ClipObject> objects = queries.stream()
                // The score of the masks can only lower it.
                .filter(query -> query.score() >= least)
                .map(ObjectFilter::scoredByMasks)
                .filter(object -> object.score() >= least && largeEnough(object))
                .sorted(Comparator.comparingDouble(ClipObject::score).reversed())
                .toList();
        List<ClipObject> distinct = new ArrayList<>();
        List<BitSet> masks = new ArrayList<>();
        for (ClipObject object : separate(objects, minScore)) {
            BitSet mask = inside(object);
            if (masks.stream().noneMatch(better -> repeats(mask, better))) {
                distinct.add(object);
                masks.add(mask);
            }
        }
        return distinct;
    }

    private static ClipObject scoredByMasks(ClipObject query) {
        double sum = 0;
        int inside = 0;
        for (float logit : query.logits()) {
            if (logit > 0) {
                sum += 1 / (1 + Math.exp(-logit));
                inside++;
            }
        }
        return query.scored(inside == 0 ? 0 : query.score() * (sum / inside));
    }

    private static boolean largeEnough(ClipObject object) {
        int frame = object.height() * object.width();
        BitSet inside = inside(object);
        return IntStream.iterate(0, first -> first < object.logits().length, first -> first + frame)
                .anyMatch(first -> inside.get(first, first + frame).cardinality() >= Math.max(1, LEAST_AREA * frame));
    }

    /** The pixels of its masks in all frames. */
    private static BitSet inside(ClipObject object) {
        BitSet inside = new BitSet(object.logits().length);
        for (int i = 0; i < object.logits().length; i++) {
            inside.set(i, object.logits()[i] > 0);
        }
        return inside;
    }

    private static int shared(BitSet first, BitSet second) {
        BitSet shared = (BitSet) first.clone();
        shared.and(second);
        return shared.cardinality();
    }

    /** Whether a mask is about the object of a surer one, or about a part of it. */
    private static boolean repeats(BitSet mask, BitSet surer) {
        int shared = shared(mask, surer);
        int either = mask.cardinality() + surer.cardinality() - shared;
        return shared >= Math.min(SAME * either, PART * mask.cardinality());
    }

    /**
     * Takes queries that hold two objects as one for these two. A network often has them apart as well, in other queries, of
     * which it is less sure; whoever then leaves out what lies inside a surer mask keeps the wrong one.
     *
     * @param objects the surest first
     * @param minScore what an object must reach; one that is part of a sure one need not
     * @return those that are sure enough, or parts, which are taken to be as sure; the surest first
     */
    static List<ClipObject> separate(List<ClipObject> objects, double minScore) {
        List<BitSet> masks = objects.stream().map(ObjectFilter::inside).toList();
        boolean[] joined = new boolean[masks.size()];
        boolean[] part = new boolean[masks.size()];
        for (int i = 0; i < joined.length; i++) {
            joined[i] = objects.get(i).score() >= minScore && findParts(masks, i, part);
        }
        List<ClipObject> separate = new ArrayList<>();
        for (int i = 0; i < joined.length; i++) {
            ClipObject object = objects.get(i);
            if (!joined[i] && (object.score() >= minScore || part[i])) {
                separate.add(object.scored(Math.max(minScore, object.score())));
            }
        }
        return separate;
    }

    /** Whether two masks are the parts of one; they are marked then. */
    private static boolean findParts(List<BitSet> masks, int whole, boolean[] part) {
        BitSet mask = masks.get(whole);
        int[] inside = IntStream.range(0, masks.size())
                .filter(i -> masks.get(i).cardinality() < WHOLE * mask.cardinality())
                .filter(i -> shared(masks.get(i), mask) >= INSIDE * masks.get(i).cardinality())
                .toArray();
        for (int a = 0; a < inside.length; a++) {
            for (int b = a + 1; b < inside.length; b++) {
                BitSet first = masks.get(inside[a]);
                BitSet second = masks.get(inside[b]);
                BitSet both = (BitSet) first.clone();
                both.or(second);
                if (shared(first, second) < APART * Math.min(first.cardinality(), second.cardinality())
                        && shared(mask, both) >= COVERED * mask.cardinality()) {
                    part[inside[a]] = true;
                    part[inside[b]] = true;
                    return true;
                }
            }
        }
        return false;
    }
}
