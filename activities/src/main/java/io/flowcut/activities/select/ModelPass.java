package io.flowcut.activities.select;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.FlowConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Shows a model the samples of a scan, in batches, and collects the signs that it is wrong. The model gets the frames at their own size. */
final class ModelPass implements AutoCloseable {
    private final FrameSource source;
    private final IntToDoubleFunction seconds;
    private final Detector model;
    private final ErrorFinder finder;
    private final DisFlow flow = DisFlow.fast(FlowConfig.DEFAULT);
    private final List<RgbImage> images = new ArrayList<>();
    private final List<ErrorFinder.Sample> waiting = new ArrayList<>();

    /** @param seconds gives the time of each frame */
    ModelPass(FrameSource source, IntToDoubleFunction seconds, Detector model, ErrorFinder finder) {
        this.source = source;
        this.seconds = seconds;
        this.model = model;
        this.finder = finder;
    }

    List<ErrorSign> process(Scan scan, StepProgress progress) {
        source.passThrough();
        int done = 0;
        for (Scan.Shot shot : scan.shots()) {
            for (Scan.Sample sample : shot.samples()) {
                read(sample, shot);
                long bytes = images.getLast().pixels().length + model.inputBytes();
                if (images.size() >= Math.min(model.batch().size(), model.mostImages(bytes))) {
                    detect();
                }
                progress.finished(++done);
            }
        }
        detect();
        return finder.signs();
    }

    /** A scan does not keep where something moves, so the motion is measured again in the few samples that have any. */
    private void read(Scan.Sample sample, Scan.Shot shot) {
        int frame = sample.frame();
        List<Integer> near = sample.isActive() ? neighbours(frame, ScanPass.FLOW, shot) : List.of();
        List<Integer> far = sample.isActive() ? neighbours(frame, ScanPass.GLANCE, shot) : List.of();
        Map<Integer, RgbImage> small = new HashMap<>();
        // In ascending order, since a decoder goes back slowly.
        for (int number : ImmutableSortedSet.copyOf(Iterables.concat(near, far, List.of(frame)))) {
            RgbImage image = source.read(number);
            small.put(number, image.downsampled(image.size().within(VideoScanner.SIDE)));
            if (number == frame) {
                images.add(image);
            }
        }
        RgbImage own = Objects.requireNonNull(small.get(frame));
        Optional<MotionMap> motion = sample.isActive()
                ? Optional.of(MotionMap.of(
                        own,
                        near.stream().map(small::get).toList(),
                        far.stream().map(small::get).toList(),
                        flow))
                : Optional.empty();
        waiting.add(new ErrorFinder.Sample(
                frame, own, motion, frame == shot.samples().getFirst().frame()));
    }

    /** The frames of the shot that are about so many seconds before and after a frame. */
    private List<Integer> neighbours(int frame, double time, Scan.Shot shot) {
        int last = shot.frames().end() - 1;
        int step = 1;
        while (frame + step < last && seconds.applyAsDouble(frame + step) - seconds.applyAsDouble(frame) < time) {
            step++;
        }
        return Stream.of(Math.max(shot.frames().first(), frame - step), Math.min(last, frame + step))
                .filter(other -> other != frame)
                .toList();
    }

    private void detect() {
        if (!images.isEmpty()) {
            List<List<FrameObject>> found = model.batch().run(images, model::detectAll);
            IntStream.range(0, found.size()).forEach(i -> finder.add(waiting.get(i), found.get(i)));
            images.clear();
            waiting.clear();
        }
    }

    @Override
    public void close() {
        flow.close();
    }
}
