package io.flowcut.activities.evaluation;

import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.video.VideoResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * Judges the tracks of a model without ground truth. Its score is the product of their agreement with the confirmed tracks that were held back from
 * its training, and of their {@link Steadiness}.
 *
 * <p>The agreement is the mean IoU of the confirmed masks with their predictions. A prediction on a refuted mask counts as a mask that was missed. One
 * where reliable labels have nothing counts as half of that, since the model may be right.
 */
public final class ModelCheck {

    private static final double UNLABELLED = 0.5;

    /** The share of a prediction that must lie on labels for it to show what they show. */
    private static final double COVERED = 0.25;

    private final Steadiness steadiness = new Steadiness();
    private double overlaps;
    private double masks;

    /** @param predicted tracks that may reach beyond the window */
    public void add(VideoEvidence.Window window, List<Track> predicted, VideoResult video) {
        steadiness.add(predicted, video, window.range());
        MasksByFrame<Track> confirmed = new MasksByFrame<>(window.tracks(), Track::masks);
        MasksByFrame<Track> found = new MasksByFrame<>(predicted, Track::masks);
        for (VideoEvidence.Frame frame : window.frames()) {
            if (video.info().labelled().contains(frame.frame())) {
                add(frame, pixels(confirmed, frame.frame()), pixels(found, frame.frame()));
            }
        }
    }

    private static List<Rle> pixels(MasksByFrame<Track> masks, int frame) {
        return masks.at(frame).stream().map(Seen::pixels).toList();
    }

    private void add(VideoEvidence.Frame frame, List<Rle> confirmed, List<Rle> found) {
        for (Rle mask : confirmed) {
            overlaps += near(mask, found).mapToDouble(mask::iou).max().orElse(0);
            masks++;
        }
        for (Rle mask : found) {
            if (!liesOn(mask, confirmed) && !liesOn(mask, frame.doubtful())) {
                masks += liesOn(mask, frame.refuted()) ? 1 : frame.exhaustive() ? UNLABELLED : 0;
            }
        }
    }

    private static Stream<Rle> near(Rle mask, List<Rle> others) {
        return others.stream().filter(other -> other.box().meets(mask.box()));
    }

    private static boolean liesOn(Rle mask, List<Rle> others) {
        return near(mask, others)
                        .mapToLong(other -> Rle.intersection(mask, other))
                        .sum()
                >= COVERED * (double) mask.area();
    }

    /** Whether nothing was compared. */
    public boolean isEmpty() {
        return masks == 0;
    }

    public double agreement() {
        return isEmpty() ? 0 : overlaps / masks;
    }

    public double score() {
        return agreement() * steadiness.value();
    }
}
