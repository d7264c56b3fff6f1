package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Where the pixels of a reference lie in a frame: turned and scaled about the origin, and then shifted.
 *
 * @param cos with {@code sin} the rotation, times the scale
 */
record Pose(double cos, double sin, double across, double down) {
    static final Pose SAME = new Pose(1, 0, 0, 0);

    /** A point of the reference, and where a frame shows it. */
    record Match(double x, double y, double seenX, double seenY) {}

    /** The least squares fit to two or more points. */
    static Pose fittedTo(List<Match> matches) {
        double x = mean(matches, Match::x);
        double y = mean(matches, Match::y);
        double squares = 0;
        double along = 0;
        double around = 0;
        for (Match match : matches) {
            squares += (match.x - x) * (match.x - x) + (match.y - y) * (match.y - y);
            along += (match.x - x) * match.seenX + (match.y - y) * match.seenY;
            around += (match.x - x) * match.seenY - (match.y - y) * match.seenX;
        }
        Pose turn = new Pose(along / squares, around / squares, 0, 0);
        return new Pose(
                turn.cos,
                turn.sin,
                mean(matches, Match::seenX) - turn.x(x, y),
                mean(matches, Match::seenY) - turn.y(x, y));
    }

    private static double mean(List<Match> matches, ToDoubleFunction<Match> value) {
        return matches.stream().mapToDouble(value).average().orElseThrow();
    }

    double x(double x, double y) {
        return cos * x - sin * y + across;
    }

    double y(double x, double y) {
        return sin * x + cos * y + down;
    }

    /** The pixels by which it misses a match. */
    double miss(Match match) {
        double x = x(match.x, match.y) - match.seenX;
        double y = y(match.x, match.y) - match.seenY;
        return Math.sqrt(x * x + y * y);
    }

    /** The pixels by which it differs from another one, in the corner of an image where that is most. */
    double apart(Pose other, FrameSize size) {
        double most = 0;
        for (int x : new int[] {0, size.width()}) {
            for (int y : new int[] {0, size.height()}) {
                most = Math.max(most, miss(new Match(x, y, other.x(x, y), other.y(x, y))));
            }
        }
        return most;
    }

    Pose inverse() {
        double squares = cos * cos + sin * sin;
        Pose back = new Pose(cos / squares, -sin / squares, 0, 0);
        return new Pose(back.cos, back.sin, -back.x(across, down), -back.y(across, down));
    }

    /** An image in this pose. What that uncovers at the border is taken from another image, so that it is no change. */
    PlanarImage apply(PlanarImage image, PlanarImage other) {
        if (equals(SAME)) {
            return image;
        }
        double[] matrix = {cos, -sin, across, sin, cos, down};
        return image.byChannel(channel -> image.plane(channel).warpedOnto(other.plane(channel), matrix));
    }
}
