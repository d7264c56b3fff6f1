package io.flowcut.activities.select;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.ShotChanges;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One pass through a part of a video. Five <i>glances</i> a second look for cuts, and once a second a glance is also a sample, in which motion is measured.
 * Optical flow runs only while the camera moves, and the network only where something moves or the scene has changed.
 */
final class ScanPass implements AutoCloseable {
    /** The least seconds between glances, between samples, and from a sample to the frames of its optical flow. They allow for rounded time stamps. */
    static final double GLANCE = 0.19;

    private static final double SAMPLE = 0.94;
    static final double FLOW = 0.06;

    /** The glances after the part that {@link ShotChanges} needs to tell a cut at its end. */
    private static final int BEYOND = 3;

    /** A token has changed if its colour differs by so many units of Lab. */
    private static final double CHANGED = 10;

    /** The share of changed tokens from which two glances may be taken for a cut, unless optical flow explains them. */
    private static final double MUCH = 0.15;

    /** A scene is described again at once when most of its tokens have changed, and after so many samples when some have. */
    private static final double MOST = 0.6;

    private static final double SOME = 0.03;
    private static final int SAMPLES_A_SCENE = 3;

    /** The clock has jumped between two glances that are so many times further apart than usual. */
    private static final double JUMP = 300;

    private final FrameSource source;
    private final IntToDoubleFunction seconds;
    private final int length;
    private final FrameRange part;
    private final Appearances appearances;
    private final DisFlow flow = DisFlow.fast(FlowConfig.DEFAULT);
    private final DisFlow coarseFlow = DisFlow.fast(new FlowConfig(FlowConfig.DIS, 1, CoarseFlow.CELLS));

    /** The frames since the last glance that have been read, since a decoder goes back slowly. */
    private final TreeMap<Integer, RgbImage> recent = new TreeMap<>();

    private final int[] glances;
    private final SampleQueue queue;
    private @Nullable Scene scene;

    /** @param sample the index of the sample in which it was described */
    private record Scene(Signature signature, FrameTokens colours, FrameFault fault, int sample) {}

    ScanPass(FrameSource source, IntToDoubleFunction seconds, int length, FrameRange part, Appearances appearances) {
        this.source = source;
        this.seconds = seconds;
        this.length = length;
        this.part = part;
        this.appearances = appearances;
        glances = glances();
        queue = new SampleQueue(appearances);
    }

    /** They include the frame after the part, or else the last one of the video, so that no cut escapes them. */
    private int[] glances() {
        IntStream.Builder frames = IntStream.builder();
        int last = Math.min(part.end(), length - 1);
        for (int frame = part.first(); frame < last; frame = after(frame, GLANCE)) {
            frames.add(frame);
        }
        IntStream.iterate(last, frame -> frame < length, frame -> after(frame, GLANCE))
                .limit(1 + BEYOND)
                .forEach(frames);
        return frames.build().toArray();
    }

    /** The first frame that is so many seconds later, or the length of the video. */
    private int after(int frame, double time) {
        int later = frame + 1;
        while (later < length && seconds.applyAsDouble(later) - seconds.applyAsDouble(frame) < time) {
            later++;
        }
        return later;
    }

    Scan process(StepProgress progress) {
        ShotChanges changes = new ShotChanges();
        int inPart = Bisection.count(glances.length, i -> glances[i] < part.end());
        // The first sample is near the middle of the first second, or of a shorter part.
        double due =
                Math.min(seconds.applyAsDouble(part.first()) + 2 * GLANCE, seconds.applyAsDouble(glances[inPart / 2]));
        FrameTokens colours = TokensStep.coloursOf(read(glances[0]));
        for (int i = 0; i < glances.length; i++) {
            if (i < inPart && seconds.applyAsDouble(glances[i]) >= due) {
                sample(i, colours);
                due = seconds.applyAsDouble(glances[i]) + SAMPLE;
                progress.finished(glances[i] - part.first());
            }
            int next = glance(i + 1);
            if (i + 1 < inPart && seconds.applyAsDouble(next) >= due) {
                // The next sample needs this frame, which the decoder is about to pass.
                read(flowFrames(i + 1)[0]);
            }
            FrameTokens later = TokensStep.coloursOf(read(next));
            boolean moves = changedShare(colours, later) > MUCH;
            changes.add(
                    moves
                            ? new FlowPair(
                                    Optional.of(coarseFlow.estimate(read(glances[i]), read(next))), Optional.empty())
                            : FlowPair.NONE,
                    colours);
            recent.headMap(glances[i]).clear();
            colours = later;
        }
        List<Sample> samples = queue.finish();
        progress.finished(part.size());
        return shots(withClockJumps(changes.finish()), samples);
    }

    /** A recording that pauses, or whose clock is set, begins a new shot. */
    private List<Integer> withClockJumps(List<Integer> firsts) {
        double[] steps = IntStream.range(1, glances.length)
                .mapToDouble(i -> seconds.applyAsDouble(glances[i]) - seconds.applyAsDouble(glances[i - 1]))
                .toArray();
        double usual = steps.length == 0 ? 0 : Median.of(steps);
        SortedSet<Integer> all = new TreeSet<>(firsts);
        IntStream.range(0, steps.length).filter(i -> steps[i] > JUMP * usual).forEach(i -> all.add(i + 1));
        return List.copyOf(all);
    }

    private RgbImage read(int frame) {
        return recent.computeIfAbsent(frame, source::read);
    }

    /** The frame of a glance, or of the nearest one that exists. */
    private int glance(int index) {
        return glances[Math.max(0, Math.min(glances.length - 1, index))];
    }

    /** The frames before and after a glance to which its optical flow leads. */
    private int[] flowFrames(int index) {
        int frame = glances[index];
        int step = after(frame, FLOW) - frame;
        return new int[] {Math.max(glance(index - 1), frame - step), Math.min(glance(index + 1), frame + step)};
    }

    private void sample(int index, FrameTokens colours) {
        int frame = glances[index];
        RgbImage image = read(frame);
        List<RgbImage> near = others(frame, flowFrames(index));
        List<RgbImage> far = others(frame, glance(index - 1), glance(index + 1));
        MotionMap motion = MotionMap.of(image, near, far, flow);
        List<FramePair> pairs =
                Lists.transform(motion.fixedCamera() ? far : near, other -> FramePair.inEqualLight(image, other));
        MotionTexture.Changes changes = MotionTexture.Changes.of(motion, List.copyOf(pairs));
        float[] cells = FramePair.colours(image);
        FrameFault fault = FrameFault.of(image, cells);
        double time = seconds.applyAsDouble(frame);
        queue.add(
                new SampleQueue.Measured(frame, time, image, motion, changes, scene(image, colours, fault), fault),
                cells);
    }

    private List<RgbImage> others(int own, int... frames) {
        return IntStream.of(frames)
                .filter(frame -> frame != own)
                .mapToObj(this::read)
                .toList();
    }

    private Signature scene(RgbImage image, FrameTokens colours, FrameFault fault) {
        if (scene == null
                || scene.fault != fault
                || changedShare(scene.colours, colours)
                        > (queue.size() - scene.sample < SAMPLES_A_SCENE ? MOST : SOME)) {
            scene = new Scene(appearances.ofScene(image), colours, fault, queue.size());
        }
        return scene.signature;
    }

    private static double changedShare(FrameTokens one, FrameTokens other) {
        int changed = 0;
        for (int i = 0; i < one.colours().length; i += FrameTokens.CHANNELS) {
            double square = 0;
            for (int k = i; k < i + 3; k++) {
                square += Math.pow(one.colours()[k] - other.colours()[k], 2);
            }
            changed += square > CHANGED * CHANGED ? 1 : 0;
        }
        return (double) changed / (one.rows() * one.columns());
    }

    /**
     * A cut is somewhere between two glances, so the frames between these belong to no shot. A shot without a sample is left out.
     *
     * @param firsts the first glance of each shot
     */
    private Scan shots(List<Integer> firsts, List<Sample> samples) {
        List<Shot> shots = new ArrayList<>();
        for (int i = 0; i < firsts.size(); i++) {
            int first = glances[firsts.get(i)];
            int last = glances[(i + 1 < firsts.size() ? firsts.get(i + 1) : glances.length) - 1];
            List<Sample> own = samples.subList(before(first, samples), before(last + 1, samples));
            if (!own.isEmpty()) {
                FrameRange frames = new FrameRange(first, Math.min(part.end(), last + 1));
                shots.add(new Shot(
                        frames,
                        seconds.applyAsDouble(first),
                        endOf(frames.end() - 1),
                        last >= part.end(),
                        List.copyOf(own)));
            }
        }
        return new Scan(shots);
    }

    private static int before(int frame, List<Sample> samples) {
        return Bisection.count(samples.size(), i -> samples.get(i).frame() < frame);
    }

    /** The time at which a frame ends. The last frame of a video, and one before a jump of the clock, is taken to last as long as the one before it. */
    private double endOf(int frame) {
        double start = seconds.applyAsDouble(frame);
        double duration = frame > 0 ? start - seconds.applyAsDouble(frame - 1) : 1 / VideoIndex.USUAL_RATE;
        double next = frame + 1 < length ? seconds.applyAsDouble(frame + 1) : Double.POSITIVE_INFINITY;
        return next - start > JUMP * Math.max(GLANCE, duration) ? start + duration : next;
    }

    @Override
    public void close() {
        flow.close();
        coarseFlow.close();
    }
}
