package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.shots.FrameTokens;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One graph over all tokens of a shot, along whose edges evidence spreads (after Zhou et al., Learning with Local and Global
 * Consistency, 2004, and Faktor and Irani, Video Segmentation by Non-Local Consensus Voting, 2014). A token is joined to
 * those beside it and to those that look alike anywhere in the shot, each the more the more alike their colours are. So a
 * limb that stands still for a while is found by the frames in which it moves.
 *
 * <p>The result x minimises {@code sum_i w_i (x_i - e_i)^2 + sum_ij a_ij (x_i - x_j)^2} for scores e and the trust w in them.
 */
final class ShotGraph {
    /** Difference of colours, in units of Lab, over which an edge fades. */
    private static final float COLOUR = 5;
    /** Distance in tokens over which an edge between tokens that look alike fades. */
    private static final float PLACE = 4;
    /** Deviation in tokens of the surroundings whose colours count as well. */
    private static final double SURROUNDINGS = 2;

    /** Tokens that all others are compared with; a small or fast object has to have some at each place that it comes to. */
    private static final int LANDMARKS = 32768;

    private static final int ALIKE = 8;
    /** Square of the distance beyond which tokens are not joined. */
    private static final float FARTHEST = 12;
    /** Numbers that a token is compared by: place, colours, deviation, colours of the surroundings. */
    private static final int LENGTH = 9;

    private static final int MOST_ITERATIONS = 60;
    private static final double ACCURACY = 1e-3;
    /** Steps to the tokens to the right, below, and below on both sides. */
    private static final int[][] BESIDE = {{1, 0}, {0, 1}, {1, 1}, {-1, 1}};

    private static final int EDGES = BESIDE.length + ALIKE;

    private final List<FrameTokens> shot;
    private final int frames;
    private final int rows;
    private final int columns;
    private final int tokens;
    /** For each token its edges to others; -1 = none. */
    private final int[] targets;

    private final float[] weights;
    private final double[] degrees;

    /** @param shot tokens of each frame, all on the same grid */
    ShotGraph(List<FrameTokens> shot) {
        this.shot = shot;
        frames = shot.size();
        rows = shot.get(0).rows();
        columns = shot.get(0).columns();
        tokens = rows * columns;
        targets = new int[frames * tokens * EDGES];
        weights = new float[targets.length];
        Arrays.fill(targets, -1);
        joinNeighbours();
        joinAlike(places());
        degrees = new double[frames * tokens];
        for (int edge = 0; edge < targets.length; edge++) {
            if (targets[edge] >= 0) {
                degrees[edge / EDGES] += weights[edge];
                degrees[targets[edge]] += weights[edge];
            }
        }
    }

    /** What tokens are compared by, {@link #LENGTH} numbers each, in units over which an edge fades. */
    private float[] places() {
        float[] places = new float[frames * tokens * LENGTH];
        for (int t = 0, out = 0; t < frames; t++) {
            float[] colours = shot.get(t).colours();
            float[] around = PlaneFilter.blur(colours, columns, rows, FrameTokens.CHANNELS, SURROUNDINGS);
            for (int i = 0; i < tokens; i++) {
                places[out++] = i % columns / PLACE;
                places[out++] = i / columns / PLACE;
                for (int k = 0; k < FrameTokens.CHANNELS; k++) {
                    places[out++] = colours[FrameTokens.CHANNELS * i + k] / COLOUR;
                }
                for (int k = 0; k < 3; k++) {
                    places[out++] = around[FrameTokens.CHANNELS * i + k] / (2 * COLOUR);
                }
            }
        }
        return places;
    }

    private static float alike(float[] colours, int i, int j) {
        float square = 0;
        for (int k = 0; k < 3; k++) {
            float difference = colours[FrameTokens.CHANNELS * i + k] - colours[FrameTokens.CHANNELS * j + k];
            square += difference * difference;
        }
        return (float) Math.exp(-square / (2 * COLOUR * COLOUR));
    }

    private void joinNeighbours() {
        for (int t = 0; t < frames; t++) {
            float[] colours = shot.get(t).colours();
            for (int i = 0; i < tokens; i++) {
                for (int k = 0; k < BESIDE.length; k++) {
                    int x = i % columns + BESIDE[k][0];
                    int y = i / columns + BESIDE[k][1];
                    if (x >= 0 && x < columns && y < rows) {
                        int j = y * columns + x;
                        join(t * tokens + i, k, t * tokens + j, alike(colours, i, j));
                    }
                }
            }
        }
    }

    /** Joins each token to the landmarks that are most like it. */
    private void joinAlike(float[] places) {
        int all = frames * tokens;
        int count = Math.min(all, LANDMARKS);
        int[] chosen = new int[count];
        SeededRandom random = new SeededRandom(1);

        for (int k = 0; k < count; k++) {
            int from = (int) ((long) k * all / count);
            int to = (int) ((k + 1L) * all / count);
            chosen[k] = from + random.integer(to - from);
        }
        NearestPoints landmarks = new NearestPoints(places, LENGTH, chosen);
        IntStream.range(0, frames).parallel().forEach(t -> {
            NearestPoints.Search search = landmarks.new Search(ALIKE);
            for (int i = t * tokens; i < (t + 1) * tokens; i++) {
                int found = search.around(i, FARTHEST);
                for (int k = 0; k < found; k++) {
                    if (search.which[k] != i) {
                        join(i, BESIDE.length + k, search.which[k], (float) Math.exp(-search.nearest[k] / 2));
                    }
                }
            }
        });
    }

    private void join(int from, int edge, int to, float weight) {
        targets[from * EDGES + edge] = to;
        weights[from * EDGES + edge] = weight;
    }

    /** What follows for each frame and token from scores between 0 and 1, and from the trust in these, which is above 0. */
    float[][] spread(float[][] scores, float[][] trust) {
        double[] x = new double[degrees.length];
        double[] own = new double[x.length];
        Arrays.setAll(x, i -> scores[i / tokens][i % tokens]);
        Arrays.setAll(own, i -> trust[i / tokens][i % tokens]);
        conjugateGradients(x, own);
        float[][] spread = new float[frames][tokens];
        for (int i = 0; i < x.length; i++) {
            spread[i / tokens][i % tokens] = (float) Math.min(1, Math.max(0, x[i]));
        }
        return spread;
    }

    /** Turns the scores x into the solution. With Jacobi's preconditioner: landmarks have many more edges than other tokens. */
    private void conjugateGradients(double[] x, double[] own) {
        double[] residual = new double[x.length];
        double[] product = new double[x.length];
        double[] direction = new double[x.length];
        multiply(x, own, product);
        double squares = 0;
        for (int i = 0; i < x.length; i++) {
            residual[i] = own[i] * x[i] - product[i];
            squares += own[i] * own[i] * x[i] * x[i];
        }
        double wanted = ACCURACY * ACCURACY * squares;
        double left = precondition(residual, own, direction);
        for (int iteration = 0; iteration < MOST_ITERATIONS && dot(residual, residual) > wanted; iteration++) {
            multiply(direction, own, product);
            double step = left / dot(direction, product);
            for (int i = 0; i < x.length; i++) {
                x[i] += step * direction[i];
                residual[i] -= step * product[i];
            }
            double next = precondition(residual, own, product);
            double share = next / left;
            for (int i = 0; i < x.length; i++) {
                direction[i] = product[i] + share * direction[i];
            }
            left = next;
        }
    }

    /** Divides the residual by the diagonal; returns the product of both. */
    private double precondition(double[] residual, double[] own, double[] divided) {
        for (int i = 0; i < divided.length; i++) {
            divided[i] = residual[i] / (own[i] + degrees[i]);
        }
        return dot(residual, divided);
    }

    /** y = (diag(own) + L) x, with the graph's Laplacian L. */
    private void multiply(double[] x, double[] own, double[] y) {
        for (int i = 0; i < x.length; i++) {
            y[i] = (own[i] + degrees[i]) * x[i];
        }
        for (int i = 0, edge = 0; i < x.length; i++) {
            double sum = 0;
            double value = x[i];
            for (int k = 0; k < EDGES; k++, edge++) {
                int j = targets[edge];
                if (j >= 0) {
                    float weight = weights[edge];
                    sum += weight * x[j];
                    y[j] -= weight * value;
                }
            }
            y[i] -= sum;
        }
    }

    private static double dot(double[] a, double[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }
}
