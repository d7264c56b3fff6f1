package io.flowcut.activities.video.probe;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.survey.Bars;
import io.flowcut.activities.video.survey.Clocks;
import io.flowcut.activities.video.survey.KeyFrames;
import io.flowcut.activities.video.survey.Pace;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage.Overlay;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the chosen frames of a video, in order: it finds repeats, idle frames, bars, overlays and slow motion. A long video is surveyed in
 * sections, each of which begins again, so that they may be surveyed by different workers.
 */
final class Survey {
    /** The frames of a section: seven minutes of video, which take a minute or two. */
    static final int SECTION = 10_000;

    private final List<SurveySection.Findings> finished = new ArrayList<>();
    private SurveySection section = new SurveySection(0);

    /** Of the finished sections together, since a bar has to last through the whole video. */
    private @Nullable Bars bars;

    private int frames;

    record Section(SurveySection.Findings found, Bars.Counts bars) {}

    /** Takes the next frame, which is stored in this orientation. */
    void add(SmallImage image, Orientation orientation) {
        section.add(image, orientation);
        if (section.frames() == SECTION) {
            endSection();
        }
    }

    private void endSection() {
        if (section.frames() > 0) {
            add(section.finish());
        }
    }

    /** Takes the next section as a whole. */
    void add(Section next) {
        finished.add(next.found);
        if (bars == null) {
            bars = Bars.of(next.bars);
        } else {
            bars.add(next.bars);
        }
        frames += next.found.frames();
        section = new SurveySection(frames);
    }

    /** How many it has taken. */
    int frames() {
        return frames + section.frames();
    }

    /** A set of frames of each section, as one of the whole video. */
    private BitSet joined(Function<SurveySection.Findings, long[]> set) {
        BitSet all = new BitSet();
        for (int i = 0; i < finished.size(); i++) {
            int first = i * SECTION;
            BitSet.valueOf(set.apply(finished.get(i))).stream().forEach(frame -> all.set(first + frame));
        }
        return all;
    }

    /**
     * The key frames among those that it has {@code found}.
     *
     * @param seconds the time of a frame of the whole video
     */
    int[] keyFrames(Result found, IntToDoubleFunction seconds) {
        View view = new View(found.places(), found.layout());
        BitSet jumps = new BitSet();
        joined(SurveySection.Findings::jumps).stream()
                .map(view.labelled()::frame)
                .map(view::at)
                .forEach(jumps::set);
        BitSet lit = joined(SurveySection.Findings::flashes);
        // Nothing can be seen to move in a flash, so its masks are interpolated too.
        int last = view.frames() - 1;
        return IntStream.of(KeyFrames.choose(
                        IntStream.of(found.places()).mapToDouble(seconds).toArray(), jumps))
                .filter(key ->
                        key == 0 || key == last || !lit.get(view.labelled().before(view.place(key))))
                .toArray();
    }

    /** The image between bars, where there are any. {@code region} is where the frames were cropped from. */
    Optional<Box> withoutBars(Box region) {
        endSection();
        return Objects.requireNonNull(bars)
                .finish(region)
                .filter(image -> Math.min(image.width(), image.height()) >= FrameSize.SMALLEST);
    }

    /**
     * What the survey makes of the frames that it saw.
     *
     * @param places the frames to work on, one of each span
     * @param distinct the number of frames that are no repeats
     * @param stride the mean number of these in a span of slow motion
     * @param idle the number of frames that were skipped in pauses
     */
    record Result(int[] places, View.Layout layout, int distinct, double stride, int idle) {}

    /**
     * @param seen has the frames that were taken
     * @param rate of these, a second
     */
    Result finish(View.Layout seen, double rate, FootageConfig settings) {
        endSection();
        LabelledFrames labelled = seen.labelled();
        int[] distinct = joined(SurveySection.Findings::distinct).stream().toArray();
        int[] spans = settings.autoStride()
                ? Pace.spans(joined(SurveySection.Findings::steps), distinct, rate)
                : IntStream.rangeClosed(0, distinct.length).toArray();
        BitSet idle = settings.skipIdle() ? joined(SurveySection.Findings::idle) : new BitSet();
        IntStream.Builder starts = IntStream.builder();
        IntStream.Builder places = IntStream.builder();
        int skipped = 0;
        for (int i = 0; i + 1 < spans.length; i++) {
            int start = distinct[spans[i]];
            // The masks of the middle frame are nearest to all of its span.
            int middle = distinct[(spans[i] + spans[i + 1] - 1) / 2];
            if (idle.get(start) && idle.get(middle)) {
                // It joins the span before it.
                skipped += (spans[i + 1] < distinct.length ? distinct[spans[i + 1]] : frames) - start;
            } else {
                starts.add(labelled.frame(start));
                places.add(labelled.frame(middle));
            }
        }
        View.Layout layout =
                seen.with(starts.build().toArray(), settings.ignoreOverlays() ? overlays(seen) : List.of());
        double stride = (double) distinct.length / (spans.length - 1);
        return new Result(places.build().toArray(), layout, distinct.length, stride, skipped);
    }

    private List<Overlay> overlays(View.Layout seen) {
        LabelledFrames labelled = seen.labelled();
        List<Overlay> all = new ArrayList<>();
        List<Box> clocks = new ArrayList<>();
        for (int i = 0; i < finished.size(); i++) {
            int first = i * SECTION;
            for (Overlay one : finished.get(i).overlays().in(seen.region())) {
                int end = Math.min(labelled.end(), labelled.frame(first + one.end()));
                all.add(new Overlay(one.area(), labelled.frame(first + one.first()), end));
            }
            clocks.addAll(finished.get(i).clocks().in(seen.region()));
        }
        // A clock is hidden in all frames alike, since a patch that comes or goes would be a change of the background.
        Clocks.joined(clocks).forEach(clock -> all.add(new Overlay(clock, labelled.frame(0), labelled.end())));
        return all;
    }
}
