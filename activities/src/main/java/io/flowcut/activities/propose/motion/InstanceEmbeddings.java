package io.flowcut.activities.propose.motion;

import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.shots.FrameTokens;
import java.util.List;
import java.util.OptionalDouble;

/**
 * The instance embeddings under the points of a shot, which move on a grid of this size. All tokens of an object have the same one, as far as
 * {@link ObjectnessNetwork} can tell.
 */
public record InstanceEmbeddings(List<FrameTokens> shot, int width, int height) {
    /** The mean distance of the embeddings of two points in the frames from {@code from} to {@code end}; empty without a key frame. */
    OptionalDouble distance(Trajectory one, Trajectory other, int from, int end) {
        double sum = 0;
        int count = 0;
        for (int t = from; t < end; t++) {
            FrameTokens frame = shot.get(t);
            if (frame.embeddings().length > 0) {
                sum += distance(frame.embeddings(), under(one, t, frame), under(other, t, frame));
                count++;
            }
        }
        return count == 0 ? OptionalDouble.empty() : OptionalDouble.of(sum / count);
    }

    /** The token that a point is on. */
    private int under(Trajectory point, int frame, FrameTokens grid) {
        int row = (int) ((point.y(frame) + 0.5f) * grid.rows() / height);
        int column = (int) ((point.x(frame) + 0.5f) * grid.columns() / width);
        return row * grid.columns() + column;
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
