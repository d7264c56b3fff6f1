package io.flowcut.activities.video;

import io.flowcut.activities.video.survey.Bars;
import io.flowcut.activities.video.survey.Grey;
import io.flowcut.activities.video.survey.Overlays;
import io.flowcut.activities.video.survey.Pace;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.Area;
import io.flowcut.workflows.video.Footage.Overlay;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One look at the chosen frames of a video, in order: it finds repeats, bars, overlays and slow motion. */
final class Survey {
    private final RepeatFinder repeats = new RepeatFinder();
    private final Pace pace = new Pace();
    private final Overlays overlays = new Overlays();
    private @Nullable Bars bars;
    private FrameSize small = new FrameSize(1, 1);
    private int frames;

    /** Takes the next frame, which is stored in this orientation. */
    void add(SmallPicture picture, Orientation orientation) {
        repeats.add(picture);
        Grey grey = picture.grey(orientation);
        if (bars == null) {
            small = new FrameSize(grey.width(), grey.height());
            bars = new Bars(grey.width(), grey.height());
        }
        bars.add(grey);
        if (pace.add(grey)) {
            overlays.add(frames, grey);
        }
        frames++;
    }

    /** The image between bars, where there are any. {@code region} is where the frames were cropped from. */
    Optional<Area> withoutBars(Area region) {
        return Objects.requireNonNull(bars)
                .finish()
                .map(image -> image.scaled(
                                (double) region.width() / small.width(), (double) region.height() / small.height())
                        .moved(region.x(), region.y()))
                .filter(image -> Math.min(image.width(), image.height()) >= VideoProber.SMALLEST);
    }

    /**
     * What the survey makes of the frames that it saw.
     *
     * @param places the frames to work on, one of each span
     * @param distinct the number of frames that are no repeats
     */
    record Found(int[] places, View.Layout layout, int distinct) {}

    /**
     * @param seen has the frames that were taken
     * @param rate of these, a second
     */
    Found finish(View.Layout seen, double rate, FootageConfig settings) {
        LabelledFrames labelled = seen.labelled();
        int[] distinct = repeats.finish();
        int[] spans = settings.autoStride()
                ? pace.spans(distinct, rate)
                : IntStream.rangeClosed(0, distinct.length).toArray();
        int[] starts = new int[spans.length - 1];
        int[] places = new int[starts.length];
        for (int i = 0; i < starts.length; i++) {
            starts[i] = labelled.frame(distinct[spans[i]]);
            // The masks of the middle frame are nearest to all of its span.
            places[i] = labelled.frame(distinct[(spans[i] + spans[i + 1] - 1) / 2]);
        }
        List<Overlay> fixed = overlays.finish(frames, seen.region()).stream()
                .filter(any -> settings.ignoreOverlays())
                .map(one -> new Overlay(
                        one.area(), labelled.frame(one.first()), Math.min(labelled.end(), labelled.frame(one.end()))))
                .toList();
        return new Found(
                places,
                new View.Layout(starts, labelled, seen.width(), seen.height(), seen.region(), seen.ignored(), fixed),
                distinct.length);
    }
}
