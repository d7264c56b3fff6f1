package io.flowcut.activities.video.probe;

import io.flowcut.activities.video.survey.Grey;
import io.flowcut.activities.video.survey.Overlays;
import io.flowcut.activities.video.survey.Pace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ForkJoinTask;
import org.jspecify.annotations.Nullable;

/** The detectors of a {@link Survey} that compare a frame with those before it, for one section of a video. They know nothing of other sections. */
final class SurveySection {
    private final RepeatFinder repeats = new RepeatFinder();
    private final IdleFinder pauses = new IdleFinder();
    private final Pace pace = new Pace();
    private final Overlays overlays = new Overlays();
    private final BitSet steps = new BitSet();
    private int frames;

    /** The last frames, whose motion is not measured yet. */
    private final List<Grey> waiting = new ArrayList<>();

    /** Gives a batch to {@link #pace} and {@link #overlays}. It runs on another core where one is free. */
    private @Nullable ForkJoinTask<?> motion;

    /**
     * What was found in a section, whose frames count from 0. Sets of frames are as {@link BitSet#toLongArray} gives them.
     *
     * @param distinct the frames that are no repeats
     * @param steps the frames with which a step of {@link Pace} begins
     */
    record Found(int frames, long[] distinct, long[] idle, long[] steps, Overlays.Found overlays) {}

    /** @param grey the light part of the image, upright */
    void add(SmallImage image, Grey grey) {
        repeats.add(image);
        pauses.add(image);
        frames++;
        waiting.add(grey);
        if (waiting.size() == Grey.BATCH) {
            beginMotion();
        }
    }

    int frames() {
        return frames;
    }

    private void beginMotion() {
        List<Grey> batch = List.copyOf(waiting);
        int first = frames - batch.size();
        waiting.clear();
        awaitMotion();
        motion = ForkJoinTask.adapt(() -> addMotion(first, batch)).fork();
    }

    private void addMotion(int first, List<Grey> batch) {
        pace.add(batch).stream().forEach(i -> {
            steps.set(first + i);
            overlays.add(first + i, batch.get(i));
        });
    }

    private void awaitMotion() {
        if (motion != null) {
            motion.join();
        }
    }

    Found finish() {
        beginMotion();
        awaitMotion();
        BitSet distinct = new BitSet();
        Arrays.stream(repeats.finish()).forEach(distinct::set);
        return new Found(
                frames,
                distinct.toLongArray(),
                pauses.finish().toLongArray(),
                steps.toLongArray(),
                overlays.finish(frames));
    }
}
