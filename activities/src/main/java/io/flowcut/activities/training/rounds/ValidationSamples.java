package io.flowcut.activities.training.rounds;

import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.FrameSource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * An image of some validation segments: the first frame of each with its labels, and beside it the same frame with what
 * a model sees there. Not thread-safe.
 */
public final class ValidationSamples {
    /** Segments that are shown at most: two in a row of the sheet. */
    private static final int MOST = 6;

    private final LabelledVideos videos;
    private final double minScore;
    private final ContactSheet sheet = new ContactSheet();

    /** @param minScore score from which a predicted object is shown */
    public ValidationSamples(LabelledVideos videos, double minScore) {
        this.videos = videos;
        this.minScore = minScore;
    }

    /**
     * Takes a segment, or leaves it out: those that are shown are spread evenly over all.
     *
     * @param number of the segment, from 0
     * @param predicted the objects in its first frame
     */
    void offer(int number, int segments, Example segment, List<FrameInstance> predicted) {
        int most = Math.min(MOST, segments);
        if (IntStream.range(0, most).noneMatch(shown -> (long) shown * segments / most == number)) {
            return;
        }
        int frame = segment.frames().get(0);
        try (FrameSource source = videos.frames(segment.video())) {
            RgbImage image = source.read(frame);
            MaskOverlay labels = new MaskOverlay(image.buffered());
            for (int i = 0; i < segment.objects().size(); i++) {
                labels.add(i + 1, segment.objects().get(i).masks().get(0));
            }
            sheet.add(labels.paint(), segment.video().name() + ", frame " + frame + ": labels");
            addPredictions(new MaskOverlay(image.buffered()), predicted);
        }
    }

    private void addPredictions(MaskOverlay overlay, List<FrameInstance> predicted) {
        // The surest last, over the others.
        List<FrameInstance> sure = predicted.stream()
                .filter(object -> object.score() >= minScore)
                .sorted(Comparator.comparingDouble(FrameInstance::score))
                .toList();
        for (int i = 0; i < sure.size(); i++) {
            overlay.add(sure.size() - i, Objects.requireNonNull(sure.get(i).mask()));
        }
        double best = predicted.stream().mapToDouble(FrameInstance::score).max().orElse(0);
        String score = String.format(Locale.ROOT, "%.2f", best);
        String caption = sure.isEmpty()
                ? "nothing (best score " + score + ")"
                : sure.size() + (sure.size() == 1 ? " object" : " objects") + ", best score " + score;
        sheet.add(overlay.paint(), "model: " + caption);
    }

    public byte[] png() {
        return sheet.png();
    }
}
