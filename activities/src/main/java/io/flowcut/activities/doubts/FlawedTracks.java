package io.flowcut.activities.doubts;

import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.VideoInfo;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Counts the tracks that have some flaw. Good labels have a few of them too, so only a large share is a finding. */
final class FlawedTracks {
    /** A short track has fewer frames than this, and fewer than half of those of the video, or of its usual burst of photographs. */
    private static final int SHORT = 30;

    private static final int FEWEST_SHORT = 5;

    /** Frames that a track must have before its rest or its unsteadiness means anything. */
    private static final int LASTING = 20;

    /** The score of a track by motion is close to its IoU. Background subtraction gives less to a right track that hardly travels. */
    private static final double LOW_SCORE = 0.7;

    private static final double LOW_SCORE_OF_FIXED_CAMERA = 0.5;
    /** Small objects come from tiled inference, whose correct tracks score lower than those of motion by about this much. */
    private static final double HANDICAP_OF_SMALL = 0.2;

    /** Share of the masks of a motionless track that lie in one place. Passing objects disturb the others. */
    private static final double UNMOVED = 0.9;

    /** Share of the masks of an unsteady track whose area jumps. */
    private static final double JUMPING = 0.15;

    private static final double MANY = 1.0 / 3;
    private static final double MOST = 0.5;

    /** The mean score of all masks from which sure tracks make up for weak ones beside them. */
    private static final double GOOD_MEAN_SCORE = 0.68;

    private final Cause cause;
    private final String flaw;
    private final Predicate<TrackSummary> hasFlaw;
    /** The score of a track on the scale on which it is judged. */
    private final ToDoubleFunction<TrackSummary> score;

    private final BitSet frames = new BitSet();
    private int tracks;
    private int flawedTracks;
    private long masks;
    private long flawedMasks;
    private double sumOfScores;

    private FlawedTracks(Cause cause, String flaw, Predicate<TrackSummary> hasFlaw) {
        this(cause, flaw, hasFlaw, TrackSummary::score);
    }

    private FlawedTracks(
            Cause cause, String flaw, Predicate<TrackSummary> hasFlaw, ToDoubleFunction<TrackSummary> score) {
        this.score = score;
        this.cause = cause;
        this.flaw = flaw;
        this.hasFlaw = hasFlaw;
    }

    /**
     * A counter for each flaw.
     *
     * @param afterPauses the frames of the view that begin a burst of photographs
     */
    static List<FlawedTracks> ofEachFlaw(VideoInfo video, View view, int[] afterPauses) {
        int shortest = Math.min(SHORT, view.frames() / (afterPauses.length + 1) / 2);
        return List.of(
                new FlawedTracks(
                        Cause.SHORT_TRACKS,
                        "the object is seen in fewer than " + shortest + " frames",
                        track -> track.length() < shortest && !track.endsExplained()),
                new FlawedTracks(
                        Cause.MOTIONLESS_TRACKS,
                        "the mask never moves",
                        track -> track.length() >= LASTING && track.unmoved() >= UNMOVED * track.length()),
                ofLowScores(video),
                new FlawedTracks(
                        Cause.UNSTEADY_MASKS,
                        "the size of the mask often jumps",
                        track -> track.length() >= LASTING && track.jumps() >= JUMPING * track.length()));
    }

    private static FlawedTracks ofLowScores(VideoInfo video) {
        boolean byMotion = video.fixedCamera().isEmpty();
        double low = byMotion ? LOW_SCORE : LOW_SCORE_OF_FIXED_CAMERA;
        ToDoubleFunction<TrackSummary> score =
                track -> track.score() + (byMotion && track.small() ? HANDICAP_OF_SMALL : 0);
        String flaw = "the score is below " + low
                + (byMotion
                        ? String.format(Locale.ROOT, ", or below %.1f for a small object", low - HANDICAP_OF_SMALL)
                        : "");
        return new FlawedTracks(Cause.LOW_SCORES, flaw, track -> score.applyAsDouble(track) < low, score);
    }

    Cause cause() {
        return cause;
    }

    void add(TrackSummary track) {
        tracks++;
        masks += track.length();
        sumOfScores += score.applyAsDouble(track) * track.length();
        if (track.length() > 0 && !track.isChecked() && hasFlaw.test(track)) {
            flawedTracks++;
            flawedMasks += track.length();
            IntStream.of(track.frames()).forEach(frames::set);
        }
    }

    Optional<Finding> finding() {
        if (flawedTracks == 0) {
            return Optional.empty();
        }
        // By tracks, a few specks would outweigh the objects. By masks, even many fragments would hardly count.
        double share = cause == Cause.SHORT_TRACKS ? (double) flawedTracks / tracks : (double) flawedMasks / masks;
        String where = tracks == 1 ? "in the only track" : "in " + flawedTracks + " of " + tracks + " tracks";
        return isTooMuch(share)
                ? Optional.of(new Finding(cause, frames, share, where + ", " + flaw))
                : Optional.empty();
    }

    private boolean isTooMuch(double share) {
        return switch (cause) {
            case SHORT_TRACKS -> share > MANY && flawedTracks >= FEWEST_SHORT;
            case LOW_SCORES -> share > MANY && sumOfScores < GOOD_MEAN_SCORE * masks;
            case UNSTEADY_MASKS -> share > MOST;
            default -> share > MANY;
        };
    }
}
