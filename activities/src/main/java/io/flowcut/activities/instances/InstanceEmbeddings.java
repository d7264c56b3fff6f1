package io.flowcut.activities.instances;

import io.flowcut.activities.foreground.FrameTokens;
import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.instances.Trajectories.Trajectory;
import java.util.List;

/**
 * Tells the objects of a shot from each other by their embeddings, also those that never part: each token has an embedding, which is the same
 * for all tokens of an object as far as {@link ObjectnessNetwork} can tell.
 */
public final class InstanceEmbeddings {
    /** Embeddings are those of two objects from this distance on, as sharp as they are; parts of one object are rarely so far apart. */
    private static final double APART = 5;
    /** What distance beyond that weighs beside what motion says. */
    private static final double TRUST = 3;

    /** Mean distance below which two groups of points look like one object: parts of one have about 1, two that overlap about 2 or more. */
    private static final double TOGETHER = 1.5;

    private final List<FrameTokens> shot;
    private final int width;
    private final int height;

    /**
     * @param shot its frames
     * @param width of the grid that points move on
     */
    InstanceEmbeddings(List<FrameTokens> shot, int width, int height) {
        this.shot = shot;
        this.width = width;
        this.height = height;
    }

    /**
     * How surely two points are two objects, by their embeddings in the frames from {@code from} to {@code end}; 0 where that does not say so.
     * That they look like one says little: so do points on both sides of a border.
     */
    double apart(Trajectory one, Trajectory other, int from, int end) {
        double sum = 0;
        int count = 0;
        for (int t = from; t < end; t++) {
            float[] embeddings = shot.get(t).embeddings();
            if (embeddings.length > 0) {
                sum += distance(embeddings, token(one, t), token(other, t)) - APART;
                count++;
            }
        }
        return count == 0 ? 0 : TRUST * Math.max(0, sum / count);
    }

    /** Whether two groups of points look like one object, by the pairs that are at most so many cells apart. Not where none was looked at. */
    boolean together(List<Trajectory> some, List<Trajectory> others, double within) {
        double sum = 0;
        int count = 0;
        for (Trajectory one : some) {
            for (Trajectory other : others) {
                for (int t = Math.max(one.first(), other.first()); one.isSeen(t) && other.isSeen(t); t++) {
                    float[] embeddings = shot.get(t).embeddings();
                    if (embeddings.length > 0 && one.distance(other, t) < within) {
                        sum += distance(embeddings, token(one, t), token(other, t));
                        count++;
                    }
                }
            }
        }
        return sum < TOGETHER * count;
    }

    /** The token that a point is on. */
    private int token(Trajectory point, int frame) {
        FrameTokens tokens = shot.get(frame);
        int row = (int) ((point.y(frame) + 0.5f) * tokens.rows() / height);
        int column = (int) ((point.x(frame) + 0.5f) * tokens.columns() / width);
        return row * tokens.columns() + column;
    }

    /** The distance of the embeddings of two tokens, times how sharp they are. */
    public static double distance(float[] embeddings, int one, int other) {
        int first = ObjectnessNetwork.EMBEDDING * one;
        int second = ObjectnessNetwork.EMBEDDING * other;
        int sharpness = ObjectnessNetwork.EMBEDDING - 1;
        double squares = 0;
        for (int i = 0; i < sharpness; i++) {
            double difference = embeddings[first + i] - embeddings[second + i];
            squares += difference * difference;
        }
        return Math.sqrt(squares) * Math.exp((embeddings[first + sharpness] + embeddings[second + sharpness]) / 2);
    }
}
