package io.flowcut.activities.propose.motion;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Clusters of point trajectories, and the edges between them. The pair with the highest affinity is merged until none is positive: average
 * linkage on a signed graph (Bailoni et al., GASP, CVPR 2022). Not thread-safe.
 */
final class InstanceGraph {
    private static final Comparator<Candidate> BEST_FIRST = Comparator.comparingDouble(Candidate::affinity)
            .reversed()
            .thenComparingInt(Candidate::one)
            .thenComparingInt(Candidate::other);

    private final List<Cluster> clusters = new ArrayList<>();

    /** Positive where two clusters are more likely one object than two. */
    interface Linkage {
        double affinity(Cluster one, Cluster other, Edge edge);
    }

    static final class Cluster {
        /** Boxed once: it is the key of a million edges. */
        private final Integer id;

        private final Map<Integer, Edge> edges = new HashMap<>();

        final List<Trajectory> points = new ArrayList<>(1);
        final BitSet frames = new BitSet();

        /** For each cluster of other clusterings, by its number, how much of this one's size lies in it. */
        final Map<Integer, Double> votes = new HashMap<>();

        /** The sum of the frames of its points. */
        double size;

        /** The sum of how far they moved against the camera. */
        double way;

        /** The sums of {@link Edge#pairs} and {@link Edge#drifting} over the edges between its own points. */
        double pairs;

        double drifting;

        private Cluster(int id) {
            this.id = id;
        }

        private void add(Cluster other) {
            points.addAll(other.points);
            frames.or(other.frames);
            other.votes.forEach((cluster, share) -> votes.merge(cluster, share, Double::sum));
            way += other.way;
            pairs += other.pairs;
            drifting += other.drifting;
            size += other.size;
        }
    }

    /** The sums over all edges between the points of two clusters. */
    static final class Edge {
        float weight;
        float rigidity;
        float embeddings;
        float embeddingDistance;

        /** The pairs of points that are followed together for long enough, and those of them that drift far apart. */
        float pairs;

        float drifting;

        /** The frames in which the two touch. Null while there is none: most edges are between points that are far apart. */
        @Nullable
        BitSet touching;

        /** The affinity that it stands in the queue with. */
        private float queued;

        void weigh(double share, double logOdds) {
            weight = (float) share;
            rigidity = (float) (share * logOdds);
        }

        private Edge add(Edge other, float times) {
            weight += times * other.weight;
            rigidity += times * other.rigidity;
            embeddings += times * other.embeddings;
            embeddingDistance += times * other.embeddingDistance;
            pairs += times * other.pairs;
            drifting += times * other.drifting;
            if (other.touching != null) {
                touching = touching == null ? new BitSet() : touching;
                touching.or(other.touching);
            }
            return this;
        }
    }

    private record Candidate(int one, int other, float affinity) {}

    private InstanceGraph() {}

    /** A cluster for each of the points, which are in the order of their first frames. */
    InstanceGraph(List<Trajectory> points, InstanceAffinity affinity) {
        for (Trajectory point : points) {
            Cluster cluster = newCluster();
            cluster.points.add(point);
            cluster.frames.set(point.first(), point.end());
            cluster.way = point.way();
            cluster.size = point.frames();
        }
        for (int i = 0; i < points.size(); i++) {
            Trajectory point = points.get(i);
            for (int j = i + 1; j < points.size() && points.get(j).first() <= point.end(); j++) {
                Edge edge = affinity.edge(point, points.get(j));
                if (edge != null) {
                    connect(clusters.get(i), clusters.get(j), edge);
                }
            }
        }
    }

    private Cluster newCluster() {
        Cluster cluster = new Cluster(clusters.size());
        clusters.add(cluster);
        return cluster;
    }

    private static void connect(Cluster one, Cluster other, Edge edge) {
        one.edges.put(other.id, edge);
        other.edges.put(one.id, edge);
    }

    List<Cluster> clusters() {
        return clusters.stream().filter(cluster -> !cluster.points.isEmpty()).toList();
    }

    /** @param weights gives a factor for the weight of each edge */
    InstanceGraph copy(DoubleSupplier weights) {
        InstanceGraph copy = new InstanceGraph();
        Cluster[] twins = new Cluster[clusters.size()];
        for (Cluster cluster : clusters()) {
            Cluster twin = copy.newCluster();
            twin.add(cluster);
            twin.votes.clear();
            twins[cluster.id] = twin;
            cluster.edges.forEach((other, edge) -> {
                if (other < cluster.id) {
                    connect(twin, twins[other], new Edge().add(edge, (float) weights.getAsDouble()));
                }
            });
        }
        return copy;
    }

    /** Merges clusters while a pair has a positive affinity. */
    void merge(Linkage linkage) {
        PriorityQueue<Candidate> queue = new PriorityQueue<>(BEST_FIRST);
        // A merge also changes the affinity of edges that it does not touch; these wait for the next round.
        while (fill(queue, linkage)) {
            while (!queue.isEmpty()) {
                Candidate best = queue.remove();
                Cluster one = clusters.get(best.one());
                Cluster other = clusters.get(best.other());
                Edge edge = one.edges.get(other.id);
                if (edge == null || edge.queued != best.affinity()) {
                    continue;
                }
                if ((float) linkage.affinity(one, other, edge) < best.affinity()) {
                    offer(queue, linkage, one, other, edge);
                } else if (one.edges.size() >= other.edges.size()) {
                    merge(one, other, queue, linkage);
                } else {
                    merge(other, one, queue, linkage);
                }
            }
        }
    }

    /** Returns whether any pair has a positive affinity. */
    private boolean fill(PriorityQueue<Candidate> queue, Linkage linkage) {
        for (Cluster one : clusters) {
            one.edges.forEach((other, edge) -> {
                if (one.id < other) {
                    offer(queue, linkage, one, clusters.get(other), edge);
                }
            });
        }
        return !queue.isEmpty();
    }

    private void merge(Cluster into, Cluster gone, PriorityQueue<Candidate> queue, Linkage linkage) {
        into.add(gone);
        Edge between = Objects.requireNonNull(into.edges.remove(gone.id));
        into.pairs += between.pairs;
        into.drifting += between.drifting;
        gone.edges.remove(into.id);
        gone.edges.forEach((id, moved) -> {
            Cluster third = clusters.get(id);
            third.edges.remove(gone.id);
            Edge edge = into.edges.merge(id, moved, (had, more) -> had.add(more, 1));
            third.edges.put(into.id, edge);
            offer(queue, linkage, into, third, edge);
        });
        gone.edges.clear();
        gone.points.clear();
    }

    private static void offer(PriorityQueue<Candidate> queue, Linkage linkage, Cluster one, Cluster other, Edge edge) {
        edge.queued = (float) linkage.affinity(one, other, edge);
        if (edge.queued > 0) {
            queue.add(new Candidate(Math.min(one.id, other.id), Math.max(one.id, other.id), edge.queued));
        }
    }
}
