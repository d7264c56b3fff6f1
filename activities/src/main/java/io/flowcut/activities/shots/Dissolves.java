package io.flowcut.activities.shots;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;

/**
 * Finds the middles of dissolves, and of fades through a plain colour. The mean of two unrelated images has half of their contrast, whatever moves in them
 * (Lienhart, Comparison of Automatic Shot Boundary Detection Algorithms, 1999). Not thread-safe.
 */
final class Dissolves {
    /** The frames from the middle of a transition to its ends. Each length is tried, since a short one leaves less time for motion. */
    private static final int[] HALVES = {3, 4, 6, 8, 12, 16, 24};

    private static final int LONGEST = 2 * HALVES[HALVES.length - 1];

    /** The share of its ends' contrast that the middle of a dissolve has at most, and that of a fade. */
    private static final double MIXED = 0.6;

    private static final double FADED = 0.05;

    /** How far the middle may be from the mean of the ends, relative to their squared distance. Either end has 0.25, and a blurred pan more. */
    private static final double BLENDED = 0.2;

    /** The ends are different shots if their edges agree less than this, and their colours differ by so many units of Lab. */
    private static final double SAME_EDGES = 0.2;

    private static final double OTHER_COLOURS = 4;

    /** The last frames. */
    private final List<Frame> window = new ArrayList<>();

    private final List<Transition> found = new ArrayList<>();
    private int frames;

    private record Frame(FrameTokens tokens, double contrast) {}

    /** @param contrast that of the middle, as a share of that of the ends */
    private record Transition(int middle, int half, double contrast) {}

    /** Takes the next frame. */
    void add(FrameTokens tokens) {
        Frame last = new Frame(tokens, contrast(tokens));
        window.add(last);
        if (window.size() > LONGEST + 1) {
            window.remove(0);
        }
        for (int half : HALVES) {
            if (2 * half >= window.size()) {
                break;
            }
            Frame first = window.get(window.size() - 1 - 2 * half);
            Frame middle = window.get(window.size() - 1 - half);
            double share = 2 * middle.contrast() / (first.contrast() + last.contrast());
            boolean faded = middle.contrast() < FADED * Math.min(first.contrast(), last.contrast());
            // A fade from or to nothing is a blend too, but has no second shot.
            boolean twoImages =
                    Math.min(first.contrast(), last.contrast()) > FADED * Math.max(first.contrast(), last.contrast());
            if (share < MIXED
                    && twoImages
                    && (faded || isBlend(first.tokens(), middle.tokens(), tokens))
                    && areUnrelated(first.tokens(), tokens)) {
                found.add(new Transition(frames - half, half, share));
            }
        }
        frames++;
    }

    /** Adds the middles to the first frames of the shots. A transition is seen many times, and the shortest sight tells its place best. */
    void addTo(NavigableSet<Integer> shots) {

        found.sort(Comparator.comparingInt(Transition::half).thenComparingDouble(Transition::contrast));
        for (Transition one : found) {
            if (shots.subSet(one.middle() - one.half() + 1, one.middle() + one.half() + 1)
                    .isEmpty()) {
                shots.add(one.middle());
            }
        }
    }

    /** Whether a frame lies in a transition, or at its end. */
    boolean covers(int frame) {
        return found.stream().anyMatch(one -> Math.abs(frame - one.middle()) <= one.half() + 1);
    }

    /** The sum of the squared differences between neighbouring tokens. */
    private static double contrast(FrameTokens frame) {
        double sum = 0;
        for (int i = frame.columns(); i < frame.rows() * frame.columns(); i++) {
            for (int k = 0; k < 3 && i % frame.columns() > 0; k++) {
                double across = colour(frame, i, k) - colour(frame, i - 1, k);
                double down = colour(frame, i, k) - colour(frame, i - frame.columns(), k);
                sum += across * across + down * down;
            }
        }
        return sum;
    }

    private static boolean isBlend(FrameTokens first, FrameTokens middle, FrameTokens last) {
        double off = 0;
        double apart = 0;
        for (int i = 0; i < first.rows() * first.columns(); i++) {
            for (int k = 0; k < 3; k++) {
                off += Math.pow(colour(middle, i, k) - (colour(first, i, k) + colour(last, i, k)) / 2, 2);
                apart += Math.pow(colour(first, i, k) - colour(last, i, k), 2);
            }
        }
        return off < BLENDED * apart;
    }

    /** A change of the light keeps the directions of the edges, and a moving camera keeps the colours. */
    private static boolean areUnrelated(FrameTokens first, FrameTokens last) {
        double agreeing = 0;
        double edges = 0;
        for (int i = 1; i < first.rows() * first.columns(); i++) {
            double sign = Math.signum(
                    (colour(first, i, 0) - colour(first, i - 1, 0)) * (colour(last, i, 0) - colour(last, i - 1, 0)));
            agreeing += sign;
            edges += Math.abs(sign);
        }
        return agreeing < SAME_EDGES * edges
                && ColourQuantiles.of(first).distance(ColourQuantiles.of(last)) > OTHER_COLOURS;
    }

    private static double colour(FrameTokens frame, int token, int channel) {
        return frame.colours()[FrameTokens.CHANNELS * token + channel];
    }
}
