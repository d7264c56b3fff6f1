package io.flowcut.workflows;

import io.flowcut.workflows.config.ChunkSteps;
import io.flowcut.workflows.config.ChunkSteps.Step;
import io.flowcut.workflows.video.StepStats;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What labelling has taken of the workers that poll the GPU queue, whatever they compute with.
 *
 * @param seconds time in which they had work for it, what was lost included
 * @param frames frames that they computed
 * @param lost of these, frames that went with their host and were computed again
 */
public record GpuUse(double seconds, long frames, long lost) {
    public static final GpuUse NONE = new GpuUse(0, 0, 0);

    private static final Set<String> ON_HOST = Arrays.stream(ChunkSteps.values())
            .flatMap(steps -> steps.onHost().stream())
            .map(Step::label)
            .collect(Collectors.toUnmodifiableSet());

    /** The part of these steps. */
    public static GpuUse of(Collection<StepStats> steps) {
        GpuUse sum = NONE;
        for (StepStats step : steps) {
            if (step.step().equals(Step.FLOW.label())) {
                // Every frame passes it first.
                sum = sum.plus(new GpuUse(step.seconds(), step.computed(), step.lost()));
            } else if (ON_HOST.contains(step.step()) || isOutlining(step)) {
                sum = sum.plus(new GpuUse(step.seconds(), 0, 0));
            }
        }
        return sum;
    }

    private static boolean isOutlining(StepStats step) {
        return step.step().equals(Step.CRF.label()) && !step.models().isEmpty();
    }

    /** @param price of a worker for an hour */
    public double cost(double price) {
        return seconds / 3600 * price;
    }

    public GpuUse plus(GpuUse other) {
        return new GpuUse(seconds + other.seconds, frames + other.frames, lost + other.lost);
    }
}
