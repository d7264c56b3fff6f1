package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.propose.motion.InstanceGraph.Cluster;
import io.flowcut.activities.propose.motion.InstanceGraph.Edge;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The log-odds that two clusters of trajectories are one object, by motion and appearance. They come from the mean over all edges between
 * neighbouring trajectories (Brox and Malik, Object Segmentation by Long Term Analysis of Point Trajectories, ECCV 2010). Lengths are in cells of
 * the flow. The term of appearance separates two people who sit side by side, and that of speed a dancer from the spectators.
 */
record InstanceAffinity(InstanceEmbeddings embeddings, Set<Part> terms) {
    /** Distances within which two points touch, are compared by their rigidity, and are compared by their drift and their instance embeddings. */
    private static final double TOUCHING = 4;

    private static final double NEAR = 6;
    private static final double FAR = 12;

    /** Points that share fewer frames cannot show whether they keep their distance. They have an edge only where they touch. */
    private static final int FEWEST_FRAMES = 4;

    /** The rigidity of such an edge, and its weight where the points share a frame, or the one begins where the other is lost. */
    private static final double ADJACENT_RIGIDITY = 1.5;

    private static final double ADJACENT_WEIGHT = 0.15;
    private static final double SUCCESSOR_WEIGHT = 0.08;

    /** Distance within which places are not known. */
    private static final double NOISE = 0.5;
    /** Cells a frame from which flow errs by a share of the motion, and the share. */
    private static final double FAST = 1;

    private static final double FAST_ERROR = 0.15;
    /** The change of their distance from which two points begin to count as drifting apart, and count in full. Limbs seldom drift that far while they are followed. */
    private static final double DRIFTING_FROM = 3;

    private static final double DRIFTING_FULLY = 8;

    /** Speed below which all clusters stand still alike. */
    private static final double STILL = 0.1;

    /** Embedding distances: up to the first, points look like one object; beyond the second, they look no more like two. */
    private static final double ALIKE = 1.9;

    private static final double UNLIKE = 10;

    /** Means over few edges are pulled towards 0, as if edges of this weight, and so many pairs of points, said nothing. */
    private static final double PRIOR_WEIGHT = 1;

    private static final double PRIOR_PAIRS = 20;

    /** The weights of the terms, rigidity having 1. */
    private static final double APPEARANCE = 1.9;

    private static final double SEPARATION = 4.7;
    private static final double BREVITY = 2.7;
    private static final double DRIFT = 10;

    /**
     * The weights that depend on how large the clusters are.
     *
     * @param bias a lower one gives more and smaller instances
     * @param unfollowed counts where the points of both are soon lost. Such points cannot show that they move together
     * @param successive whether two that are seldom seen together count as brief, so that an object is joined with its own continuation
     */
    record Weights(double bias, double speed, double unfollowed, boolean successive) {}

    InstanceAffinity(InstanceEmbeddings embeddings, InstancesConfig config) {
        this(embeddings, EnumSet.allOf(Part.class));
        terms.removeIf(part -> !config.uses(part));
    }

    /** The edge between two points, of which the other one does not begin earlier; null where they are no neighbours. */
    @Nullable
    Edge edge(Trajectory one, Trajectory other) {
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
        if (nearest >= (frames < FEWEST_FRAMES ? TOUCHING : FAR)) {
            return null;
        }
        Edge edge = new Edge();
        double distance = sum / Math.max(1, frames) + NOISE;
        if (frames < FEWEST_FRAMES) {
            edge.weigh((frames == 0 ? SUCCESSOR_WEIGHT : ADJACENT_WEIGHT) / distance, ADJACENT_RIGIDITY);
        } else {
            double changed = Math.max(0, farthest - nearest - FAST_ERROR * one.fastWay(from, end, FAST));
            edge.pairs = 1;
            edge.drifting = (float) Ramp.of(changed, DRIFTING_FROM, DRIFTING_FULLY);
            if (nearest < NEAR) {
                double rigidity =
                        terms.contains(Part.RIGIDITY) ? rigidity(frames, changed, distance) : ADJACENT_RIGIDITY;
                edge.weigh(1 / distance, rigidity);
            }
        }
        if (nearest < TOUCHING) {
            edge.touching = new BitSet();
            for (int t = from; t < end; t++) {
                edge.touching.set(t, one.distance(other, t) < TOUCHING);
            }
        }
        embeddings.distance(one, other, from, end).ifPresent(apart -> {
            edge.embeddings = 1;
            edge.embeddingDistance = (float) Math.min(apart, UNLIKE);
        });
        return edge;
    }

    /** The log-odds that two points are one object, which keeps their distance, by a logistic regression on points of annotated objects. */
    private static double rigidity(int frames, double changed, double distance) {
        return 2.2 * Math.log(frames) - 1.6 * Math.log(changed + NOISE / 2) - 1.4 * Math.log(distance) - 0.8;
    }

    double of(Cluster one, Cluster other, Edge edge, Weights weights) {
        // The priors would let a few points cross a clear border when the fragments on their own side are full.
        boolean unlike = edge.embeddings > 0 && edge.embeddingDistance >= UNLIKE * edge.embeddings;
        if (edge.weight == 0 || unlike) {
            return -1;
        }
        double rigidity = edge.rigidity / (edge.weight + PRIOR_WEIGHT);
        double appearance = (ALIKE * edge.embeddings - edge.embeddingDistance) / (edge.embeddings + PRIOR_PAIRS);
        BitSet both = (BitSet) one.frames.clone();
        both.and(other.frames);
        double together = both.cardinality();
        double shorter = Math.min(one.frames.cardinality(), other.frames.cardinality());
        double longer = Math.max(one.frames.cardinality(), other.frames.cardinality());
        // The share of its frames in which the shorter one is away: a man and the sofa that he brushes against.
        double separation = (together - (edge.touching == null ? 0 : edge.touching.cardinality())) / shorter;
        // What is seen only briefly beside something else is a part of it: a limb that swings too fast to be followed.
        double brevity = 1 - (weights.successive() ? together / (shorter + longer - together) : shorter / longer);
        double speed = Math.abs(Math.log((one.way / one.size + STILL) / (other.way / other.size + STILL)));
        double unfollowed = Math.min(one.points.size() / one.size, other.points.size() / other.size);
        double confidence = edge.weight / (edge.weight + PRIOR_WEIGHT);
        double bias = weights.bias() + term(Part.BREVITY, BREVITY * brevity + weights.unfollowed() * unfollowed);
        double measured = rigidity
                - term(Part.RIGIDITY, DRIFT * drift(one, other, edge))
                + term(Part.APPEARANCE, APPEARANCE * appearance)
                - term(Part.SEPARATION, SEPARATION * separation);
        return measured + confidence * (bias - term(Part.SPEED, weights.speed() * speed));
    }

    /**
     * The share of the pairs between two clusters that drift apart, beyond that share within them, as in a vehicle that comes closer. The mean rigidity hardly
     * shows such pairs, since it favours points that stay close. Without this term, embeddings that call everything alike join objects that only pass each other.
     */
    private static double drift(Cluster one, Cluster other, Edge edge) {
        double within = (one.drifting + other.drifting) / (one.pairs + other.pairs + 1);
        return Math.max(0, edge.drifting - within * edge.pairs) / (edge.pairs + PRIOR_PAIRS);
    }

    private double term(Part part, double value) {
        return terms.contains(part) ? value : 0;
    }
}
