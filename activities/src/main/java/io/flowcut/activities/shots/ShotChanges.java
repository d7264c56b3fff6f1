package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.flow.FlowPair;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Finds where shots begin. A frame begins a shot where the flow cannot explain it: the colours of its tokens differ from those that
 * the flow leads from, by much and by far more than between the frames around. A flash is no cut: soon after it the image
 * is what it was before. Nor is an {@link InfraredSwitch}. The frames of a gradual transition differ little, so {@link Dissolves} finds those.
 */
public final class ShotChanges {
    /** Mean difference of colours, in units of Lab, that a cut makes at least. */
    private static final double CUT = 9;
    /** How many times the difference between the frames around it a cut makes. */
    private static final double AGAINST_OTHERS = 2.5;
    /** The share of a flash's change of the colours that may be left after it. */
    private static final double AFTER_FLASH = 0.2;

    /** The share of a difference from which another one is a step of the same transition. */
    private static final double SIMILAR = 0.6;

    /** Frames to each side that are looked at. */
    private static final int REACH = 3;

    private static final int SAMPLED_EVERY = 8;

    /** From each of the last frames to the next one, at its number modulo the length. */
    private final double[] differences = new double[4 * REACH];

    private final NavigableSet<Integer> shots = new TreeSet<>(List.of(0));
    private final Dissolves dissolves = new Dissolves();

    /** Cuts that may be the first or the last step of a quick dissolve. */
    private final Set<Integer> gradual = new TreeSet<>();

    /** Frames that begin a shot as far as the images tell. */
    private final Deque<Integer> candidates = new ArrayDeque<>();

    private final Deque<FrameTokens> window = new ArrayDeque<>();
    private FlowPair last = FlowPair.NONE;
    private int frames;

    /**
     * The first frame of each shot, by colours alone. Where two samples look alike, the frames between them are not read. Elsewhere all are, and
     * in their order, since a decoder goes back slowly.
     */
    static List<Integer> withoutFlow(int frames, IntFunction<FrameTokens> colours, StepProgress progress) {
        ShotChanges changes = new ShotChanges();
        FrameTokens sample = colours.apply(0);
        changes.add(FlowPair.NONE, sample);
        boolean quiet = true;
        for (int first = 1; first < frames; first += SAMPLED_EVERY) {
            int last = Math.min(frames, first + SAMPLED_EVERY) - 1;
            FrameTokens before = sample;
            if (quiet) {
                sample = colours.apply(last);
                quiet = difference(before, sample, FlowPair.NONE) < CUT / 2;
            }
            for (int t = first; t <= last; t++) {
                sample = quiet ? sample : colours.apply(t);
                changes.add(FlowPair.NONE, sample);
            }
            quiet = difference(before, sample, FlowPair.NONE) < CUT / 2;
            progress.finished(last + 1);
        }
        return changes.finish();
    }

    /** Takes the next frame. */
    public void add(FlowPair flow, FrameTokens tokens) {
        if (frames > 0) {
            differences[(frames - 1) % differences.length] = difference(window.getLast(), tokens, last);
        }
        last = flow;
        dissolves.add(tokens);
        frames++;
        window.addLast(tokens);
        if (window.size() > 2 * REACH) {
            window.removeFirst();
        }
        look(frames - REACH);
        confirm(frames - REACH);
    }

    private double after(int frame) {
        return differences[frame % differences.length];
    }

    /** Decides on the candidates before a frame, all around which the differences are known. */
    private void confirm(int before) {
        while (!candidates.isEmpty() && candidates.getFirst() < before) {
            int frame = candidates.removeFirst();
            if (after(frame - 1) > AGAINST_OTHERS * around(frame - 1)) {
                (isOneOfSteps(frame - 1, 1) || isOneOfSteps(frame - 1, -1) ? gradual : shots).add(frame);
            }
        }
    }

    /** Whether the next two differences in a direction are nearly as large. */
    private boolean isOneOfSteps(int index, int direction) {
        return IntStream.of(index + direction, index + 2 * direction)
                .allMatch(i -> i >= 0 && i < frames - 1 && after(i) > SIMILAR * after(index));
    }

    /** Looks at a frame when the window has those behind it. */
    private void look(int frame) {
        if (frame < 1 || after(frame - 1) < CUT) {
            return;
        }
        FrameTokens[] around = window.toArray(FrameTokens[]::new);
        int middle = around.length - (frames - frame);
        if (InfraredSwitch.isBetween(around[middle - 1], around[middle])) {
            return;
        }
        List<ColourQuantiles> colours = window.stream().map(ColourQuantiles::of).toList();
        double changed = colours.get(middle - 1).distance(colours.get(middle));
        for (int before = Math.max(0, middle - REACH); before < middle; before++) {
            for (int after = middle; after < around.length; after++) {
                // If the camera moves, only the colours come back after a flash, and not their places.
                boolean sameColours =
                        changed > CUT && colours.get(before).distance(colours.get(after)) < AFTER_FLASH * changed;
                if (sameColours || difference(around[before], around[after], FlowPair.NONE) < CUT) {
                    return;
                }
            }
        }
        candidates.add(frame);
    }

    /** The first frame of each shot; to be called once, after the last frame. */
    public List<Integer> finish() {
        for (int frame = Math.max(1, frames - REACH + 1); frame < frames; frame++) {
            look(frame);
        }
        confirm(frames);
        gradual.stream().filter(frame -> !dissolves.covers(frame)).forEach(shots::add);
        dissolves.addTo(shots);
        return List.copyOf(shots);
    }

    /** The usual difference around one; other cuts nearby may be among them, and so the lower half counts. */
    private double around(int index) {
        int from = Math.max(0, index - REACH);
        int to = Math.min(frames - 1, index + REACH + 1);
        double[] others = IntStream.range(from, to)
                .filter(i -> i != index)
                .mapToDouble(this::after)
                .sorted()
                .toArray();
        return others.length == 0 ? 0 : others[(others.length - 1) / 2];
    }

    /** Mean distance of the colours of tokens and of those that the flow leads to. */
    private static double difference(FrameTokens from, FrameTokens to, FlowPair flow) {
        double sum = 0;
        int tokens = from.rows() * from.columns();
        for (int i = 0; i < tokens; i++) {
            int there = i;
            if (flow.forward().isPresent()) {
                int[] target = from.target(i, flow.forward().get());
                int row = Math.max(0, Math.min(from.rows() - 1, target[0]));
                there = row * from.columns() + Math.max(0, Math.min(from.columns() - 1, target[1]));
            }
            int a = FrameTokens.CHANNELS * i;
            int b = FrameTokens.CHANNELS * there;
            double square = 0;
            for (int k = 0; k < 3; k++) {
                double difference = from.colours()[a + k] - to.colours()[b + k];
                square += difference * difference;
            }
            sum += Math.sqrt(square);
        }
        return sum / tokens;
    }
}
