package io.flowcut.activities.propose.motion;

import io.flowcut.activities.propose.motion.InstanceAffinity.Weights;
import io.flowcut.activities.propose.motion.InstanceGraph.Cluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Divides the trajectories of a shot into instances. In one greedy clustering, an early merge can decide the whole shot. So small fragments are
 * clustered several times under perturbations, and what most runs agree on is kept (Fred and Jain, Combining Multiple Clusterings Using Evidence
 * Accumulation, PAMI 2005). The resulting clusters are then tested for merges once more.
 */
final class InstanceVote {
    private static final int RUNS = 11;

    /** The largest size of a fragment, in frames of points. */
    private static final double FRAGMENT = 100;

    /** The deviation of the logarithm of an edge's weight in a run, and how far its bias differs at most. */
    private static final double EDGE_NOISE = 0.5;

    private static final double BIAS_RANGE = 0.3;

    private static final Weights GROWING = new Weights(-1.1, 0.5, 0, false);

    /** The speed of a large cluster, and how long its points last, are known well enough to count more. */
    private static final Weights GROWN = new Weights(-1.5, 1.2, 3, true);

    /** Rigidity grows with the logarithm of the frames, so a shorter shot than this would fall into pieces. It gets back a part of what it lacks. */
    private static final int LONG_ENOUGH = 24;

    private static final double SHORTNESS = 1;

    /** Its size is the sum of the frames of its points, and its agreement the mean IoU with the most similar cluster of each run. */
    record Instance(List<Trajectory> points, double size, double agreement) {}

    /** A cluster of one run. */
    private record Ballot(int run, double size) {}

    private InstanceVote() {}

    /** @param points in the order of their first frames */
    static List<Instance> process(List<Trajectory> points, InstanceAffinity affinity) {
        InstanceGraph graph = new InstanceGraph(points, affinity);
        graph.merge(
                (one, other, edge) -> one.size + other.size > FRAGMENT ? -1 : affinity.of(one, other, edge, GROWING));
        List<Ballot> ballots = vote(graph, affinity);
        graph.merge((one, other, edge) -> together(one, other) - 0.5);
        int frames = points.stream().mapToInt(Trajectory::end).max().orElse(LONG_ENOUGH);
        double bias = GROWN.bias() + SHORTNESS * Math.max(0, Math.log((double) LONG_ENOUGH / frames));
        Weights grown = new Weights(bias, GROWN.speed(), GROWN.unfollowed(), GROWN.successive());
        graph.merge((one, other, edge) -> affinity.of(one, other, edge, grown));
        return graph.clusters().stream()
                .map(cluster -> new Instance(cluster.points, cluster.size, agreement(cluster, ballots)))
                .toList();
    }

    /** Tells each fragment its cluster in each run, as an index of the returned list. */
    private static List<Ballot> vote(InstanceGraph fragments, InstanceAffinity affinity) {
        List<Ballot> ballots = new ArrayList<>();
        Map<Trajectory, Cluster> byFirstPoint = new HashMap<>();
        fragments.clusters().forEach(fragment -> byFirstPoint.put(fragment.points.get(0), fragment));
        Random random = new Random(0);
        for (int run = 0; run < RUNS; run++) {
            InstanceGraph graph = fragments.copy(() -> Math.exp(EDGE_NOISE * random.nextGaussian()));
            double bias = GROWING.bias() + BIAS_RANGE * ((2 * run + 1.0) / RUNS - 1);
            Weights weights = new Weights(bias, GROWING.speed(), 0, true);
            graph.merge((one, other, edge) -> affinity.of(one, other, edge, weights));
            for (Cluster cluster : graph.clusters()) {
                for (Trajectory point : cluster.points) {
                    Cluster fragment = byFirstPoint.get(point);
                    if (fragment != null) {
                        fragment.votes.put(ballots.size(), fragment.size);
                    }
                }
                ballots.add(new Ballot(run, cluster.size));
            }
        }
        return ballots;
    }

    /** The share of the runs in which a point of the one is in a cluster with a point of the other. */
    private static double together(Cluster one, Cluster other) {
        if (one.votes.size() > other.votes.size()) {
            return together(other, one);
        }
        double pairs = 0;
        for (Map.Entry<Integer, Double> vote : one.votes.entrySet()) {
            pairs += vote.getValue() * other.votes.getOrDefault(vote.getKey(), 0.0);
        }
        return pairs / (RUNS * one.size * other.size);
    }

    private static double agreement(Cluster cluster, List<Ballot> ballots) {
        double[] best = new double[RUNS];
        cluster.votes.forEach((index, shared) -> {
            Ballot ballot = ballots.get(index);
            best[ballot.run()] = Math.max(best[ballot.run()], shared / (cluster.size + ballot.size() - shared));
        });
        return Arrays.stream(best).sum() / RUNS;
    }
}
