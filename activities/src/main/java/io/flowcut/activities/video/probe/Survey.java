package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.survey.Bars;
import io.flowcut.activities.video.survey.Grey;
import io.flowcut.activities.video.survey.Overlays;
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
import java.util.concurrent.ForkJoinTask;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.jspecify.annotations.Nullable;

/** One look at the chosen frames of a video, in order: it finds repeats, idle frames, bars, overlays and slow motion. */
final class Survey {
    private final RepeatFinder repeats = new RepeatFinder();
    private final IdleFinder pauses = new IdleFinder();
    private final Pace pace = new Pace();
    private final Overlays overlays = new Overlays();
    private @Nullable Bars bars;
    private int frames;

    /** The last frames, whose motion is not measured yet. */
    private final List<Grey> waiting = new ArrayList<>();

    /** Gives a batch to {@link #pace} and {@link #overlays}. That is half of the work, so it runs on another core where one is free. */
    private @Nullable ForkJoinTask<?> motion;

    Survey() {
        NativeLibraries.load();
        // The images are small: OpenCV's threads would spend more time waiting for each other than they save.
        opencv_core.setNumThreads(1);
    }

    /** Takes the next frame, which is stored in this orientation. */
    void add(SmallImage image, Orientation orientation) {
        repeats.add(image);
        pauses.add(image);
        Grey grey = image.grey(orientation);
        if (bars == null) {
            bars = new Bars(grey.width(), grey.height());
        }
        bars.add(grey);
        frames++;
        waiting.add(grey);
        if (waiting.size() == Grey.BATCH) {
            beginMotion();
        }
    }

    private void beginMotion() {
        List<Grey> batch = List.copyOf(waiting);
        int first = frames - batch.size();
        waiting.clear();
        awaitMotion();
        motion = ForkJoinTask.adapt(() -> addMotion(first, batch)).fork();
    }

    private void addMotion(int first, List<Grey> batch) {
        pace.add(batch).stream().forEach(i -> overlays.add(first + i, batch.get(i)));
    }

    private void awaitMotion() {
        if (motion != null) {
            motion.join();
        }
    }

    /** The image between bars, where there are any. {@code region} is where the frames were cropped from. */
    Optional<Box> withoutBars(Box region) {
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
    record Found(int[] places, View.Layout layout, int distinct, double stride, int idle) {}

    /**
     * @param seen has the frames that were taken
     * @param rate of these, a second
     */
    Found finish(View.Layout seen, double rate, FootageConfig settings) {
        beginMotion();
        awaitMotion();
        LabelledFrames labelled = seen.labelled();
        int[] distinct = repeats.finish();
        int[] spans = settings.autoStride()
                ? pace.spans(distinct, rate)
                : IntStream.rangeClosed(0, distinct.length).toArray();
        BitSet idle = settings.skipIdle() ? pauses.finish() : new BitSet();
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
        List<Overlay> fixed = new ArrayList<>();
        if (settings.ignoreOverlays()) {
            for (Overlay one : overlays.finish(frames, seen.region())) {
                int end = Math.min(labelled.end(), labelled.frame(one.end()));
                fixed.add(new Overlay(one.area(), labelled.frame(one.first()), end));
            }
        }
        View.Layout layout = seen.with(starts.build().toArray(), fixed);
        double stride = (double) distinct.length / (spans.length - 1);
        return new Found(places.build().toArray(), layout, distinct.length, stride, skipped);
    }
}
