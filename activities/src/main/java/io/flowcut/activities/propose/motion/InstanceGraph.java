package io.flowcut.activities.propose.motion;

import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Clusters the point trajectories of a shot into instances, by one affinity of motion and appearance.
 *
 * <p>Neighbouring trajectories are joined by an edge (Brox and Malik, Object Segmentation by Long Term Analysis of Point Trajectories, ECCV
 * 2010). The affinity of two clusters comes from the mean over all edges between them, and is positive where they are more likely one object
 * than two. The pair with the highest affinity is merged until none is positive: average linkage on a signed graph (Bailoni et al., GASP, CVPR
 * 2022). Lengths are in cells of the flow. Not thread-safe.
 */
final class InstanceGraph {
    /** Distances within which two points touch, are compared by their motion, and are compared by their instance embeddings. */
    private static final double TOUCHING = 4;

    private static final double NEAR = 6;
    private static final double FAR = 12;

    /** Points that share fewer frames cannot show whether they keep their distance. They have an edge only where they are adjacent. */
    private static final int FEWEST_FRAMES = 4;

    private static final double ADJACENT = 3;
    /** The rigidity of such an edge, and its weight where the points share a frame, or the one begins where the other is lost. */
    private static final double ADJACENT_RIGIDITY = 1.5;

    private static final double ADJACENT_WEIGHT = 0.15;
    private static final double SUCCESSOR_WEIGHT = 0.08;

    /** Distance within which places are not known. */
    private static final double NOISE = 0.5;
    /** Cells a frame from which flow errs by a share of the motion, and the share. */
    private static final double FAST = 1;

    private static final double FAST_ERROR = 0.15;
    /** Speed below which all clusters stand still alike. */
    private static final double STILL = 0.1;

    /** Embedding distances: up to the first, points look like one object; beyond the second, they look no more like two. */
    private static final double ALIKE = 2.2;

    private static final double UNLIKE = 10;

    /** Means over few edges are pulled towards 0, as if edges of this weight, and so many pairs of embeddings, said nothing. */
    private static final double PRIOR_WEIGHT = 1;

    private static final double PRIOR_EMBEDDINGS = 20;

    /** The weights of the terms of the affinity, rigidity having 1. A lower bias gives more and smaller instances. */
    private static final double BIAS = -1.1;

    private static final double APPEARANCE = 1.25;
    private static final double SEPARATION = 4.7;
    private static final double SPEED = 0.5;
    private static final double BREVITY = 2.7;

    private final InstanceEmbeddings embeddings;
    private final boolean byRigidity;
    private final double appearanceWeight;
    private final double separationWeight;
    private final double speedWeight;
    private final double brevityWeight;
    private final List<Cluster> clusters = new ArrayList<>();

    InstanceGraph(InstanceEmbeddings embeddings, InstancesConfig config) {
        byRigidity = config.uses(Part.RIGIDITY);
        appearanceWeight = config.uses(Part.APPEARANCE) ? APPEARANCE : 0;
        separationWeight = config.uses(Part.SEPARATION) ? SEPARATION : 0;
        speedWeight = config.uses(Part.SPEED) ? SPEED : 0;
        brevityWeight = config.uses(Part.BREVITY) ? BREVITY : 0;
        this.embeddings = embeddings;
    }

    private static final class Cluster {
        /** Boxed once: it is the key of a million edges. */
        private final Integer id;

        private final List<Trajectory> points = new ArrayList<>(1);
        private final BitSet frames = new BitSet();
        private final Map<Integer, Edge> edges = new HashMap<>();
        private double way;
        private double steps;

        Cluster(int id, Trajectory point) {
            this.id = id;
            points.add(point);
            frames.set(point.first(), point.end());
            way = point.way();
            steps = point.frames();
        }

        void absorb(Cluster other) {
            points.addAll(other.points);
            other.points.clear();
            frames.or(other.frames);
            way += other.way;
            steps += other.steps;
        }

        /** Against the camera. */
        double speed() {
            return way / steps;
        }
    }

    /** The sums over all edges between two clusters. */
    private static final class Edge {
        private float weight;
        private float rigidity;
        private int embeddings;
        private float embeddingDistance;
        /** Null while there is no frame in which the two touch: most edges are between points that are far apart. */
        private @Nullable BitSet touching;
        /** The affinity that it stands in the queue with. */
        private float queued;

        void weigh(double more, double ofRigidity) {
            weight += (float) more;
            rigidity += (float) (more * ofRigidity);
        }

        BitSet touching() {
            touching = touching == null ? new BitSet() : touching;
            return touching;
        }

        void absorb(Edge other) {
            weight += other.weight;
            rigidity += other.rigidity;
            embeddings += other.embeddings;
            embeddingDistance += other.embeddingDistance;
            if (other.touching != null) {
                touching().or(other.touching);
            }
        }
    }

    private record Candidate(int one, int other, float affinity) {
        static final Comparator<Candidate> BEST_FIRST = Comparator.comparingDouble(Candidate::affinity)
                .reversed()
                .thenComparingInt(Candidate::one)
                .thenComparingInt(Candidate::other);
    }

    /**
     * The points of each instance; called once.
     *
     * @param points in the order of their first frames
     */
    List<List<Trajectory>> process(List<Trajectory> points) {
        points.forEach(point -> clusters.add(new Cluster(clusters.size(), point)));
        for (int i = 0; i < points.size(); i++) {
            for (int j = i + 1;
                    j < points.size() && points.get(j).first() <= points.get(i).end();
                    j++) {
                Edge edge = edge(points.get(i), points.get(j));
                if (edge != null) {
                    clusters.get(i).edges.put(clusters.get(j).id, edge);
                    clusters.get(j).edges.put(clusters.get(i).id, edge);
                }
            }
        }
        // A merge also changes the affinity of edges that it does not touch; these wait for the next round.
        boolean merged;
        do {
            merged = mergeWhilePositive();
        } while (merged);
        return clusters.stream()
                .map(cluster -> cluster.points)
                .filter(instance -> !instance.isEmpty())
                .toList();
    }

    /** The edge between two points, of which the other one does not begin earlier; null where they are no neighbours. */
    private @Nullable Edge edge(Trajectory one, Trajectory other) {
        int from = other.first();
        int end = Math.min(one.end(), other.end());
        int frames = end - from;
        double nearest = one.distance(other, from);
        double farthest = nearest;
        double sum = nearest;
        for (int t = from + 1; t < end; t++) {
            double distance = one.distance(other, t);
            nearest = Math.min(nearest, distance);
            farthest = Math.max(farthest, distance);
            sum += distance;
        }
        if (nearest >= (frames < FEWEST_FRAMES ? ADJACENT : FAR)) {
            return null;
        }
        Edge edge = new Edge();
        double distance = sum / Math.max(1, frames) + NOISE;
        if (frames < FEWEST_FRAMES) {
            edge.weigh((frames == 0 ? SUCCESSOR_WEIGHT : ADJACENT_WEIGHT) / distance, ADJACENT_RIGIDITY);
        } else if (nearest < NEAR) {
            double changed = Math.max(0, farthest - nearest - FAST_ERROR * one.fastWay(from, end, FAST));
            edge.weigh(1 / distance, byRigidity ? rigidity(frames, changed, distance) : ADJACENT_RIGIDITY);
        }
        for (int t = from; t < end && nearest < TOUCHING; t++) {
            edge.touching().set(t, one.distance(other, t) < TOUCHING);
        }
        embeddings.distance(one, other, from, end).ifPresent(apart -> {
            edge.embeddings = 1;
            edge.embeddingDistance = (float) Math.min(apart, UNLIKE);
        });
        return edge.weight > 0 || edge.embeddings > 0 ? edge : null;
    }

    /** The log-odds that two points are one object, which keeps their distance, by a logistic regression on points of annotated objects. */
    private static double rigidity(int frames, double changed, double distance) {
        return 2.2 * Math.log(frames) - 1.6 * Math.log(changed + NOISE / 2) - 1.4 * Math.log(distance) - 0.8;
    }

    private float affinity(Cluster one, Cluster other, Edge edge) {
        if (edge.weight == 0) {
            return -1;
        }
        double rigidity = edge.rigidity / (edge.weight + PRIOR_WEIGHT);
        double appearance = (ALIKE * edge.embeddings - edge.embeddingDistance) / (edge.embeddings + PRIOR_EMBEDDINGS);
        BitSet together = (BitSet) one.frames.clone();
        together.and(other.frames);
        double shorter = Math.min(one.frames.cardinality(), other.frames.cardinality());
        // The share of its frames in which the shorter one is away from the other: a man and the sofa that he brushes
        // against.
        double separation =
                (together.cardinality() - (edge.touching == null ? 0 : edge.touching.cardinality())) / shorter;
        // What is seen only briefly beside something else is a part of it: a limb that swings too fast to be followed.
        double brevity = 1 - shorter / Math.max(one.frames.cardinality(), other.frames.cardinality());
        double speed = Math.abs(Math.log((one.speed() + STILL) / (other.speed() + STILL)));
        double confidence = edge.weight / (edge.weight + PRIOR_WEIGHT);
        return (float) (rigidity
                + appearanceWeight * appearance
                - separationWeight * separation
                + confidence * (BIAS + brevityWeight * brevity - speedWeight * speed));
    }

    /** Returns whether it merged anything. */
    private boolean mergeWhilePositive() {
        PriorityQueue<Candidate> queue = new PriorityQueue<>(Candidate.BEST_FIRST);
        for (Cluster one : clusters) {
            one.edges.forEach((other, edge) -> {
                if (one.id < other) {
                    offer(queue, one, clusters.get(other), edge);
                }
            });
        }
        boolean any = !queue.isEmpty();
        while (!queue.isEmpty()) {
            Candidate best = queue.remove();
            Cluster one = clusters.get(best.one());
            Cluster other = clusters.get(best.other());
            Edge edge = one.edges.get(other.id);
            if (edge == null || edge.queued != best.affinity()) {
                continue;
            }
            if (affinity(one, other, edge) < best.affinity()) {
                offer(queue, one, other, edge);
            } else if (one.edges.size() >= other.edges.size()) {
                merge(one, other, queue);
            } else {
                merge(other, one, queue);
            }
        }
        return any;
    }

    private void merge(Cluster into, Cluster gone, PriorityQueue<Candidate> queue) {
        into.absorb(gone);
        into.edges.remove(gone.id);
        gone.edges.remove(into.id);
        gone.edges.forEach((id, moved) -> {
            Cluster third = clusters.get(id);
            third.edges.remove(gone.id);
            Edge had = into.edges.putIfAbsent(id, moved);
            if (had == null) {
                third.edges.put(into.id, moved);
            } else {
                had.absorb(moved);
            }
            offer(queue, into, third, had == null ? moved : had);
        });
        gone.edges.clear();
    }

    private void offer(PriorityQueue<Candidate> queue, Cluster one, Cluster other, Edge edge) {
        edge.queued = affinity(one, other, edge);
        if (edge.queued > 0) {
            queue.add(new Candidate(Math.min(one.id, other.id), Math.max(one.id, other.id), edge.queued));
        }
    }
}
