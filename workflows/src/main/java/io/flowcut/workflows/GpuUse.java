package io.flowcut.workflows;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.StepStats;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What labelling has taken of the workers that poll the GPU queue, and how much of its first pass was done twice.
 *
 * @param seconds time in which they had work for it, what was lost included; 0 where no step goes to that queue
 * @param frames frames that the first pass computed, on whichever queue
 * @param lost of these, frames that went with their host and were computed again
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record GpuUse(double seconds, long frames, long lost) {
    public static final GpuUse NONE = new GpuUse(0, 0, 0);

    /** The part of these steps, which ran with these settings. */
    public static GpuUse of(Collection<StepStats> steps, PipelineConfig config) {
        Set<String> onGpu = Arrays.stream(Step.values())
                .filter(step -> config.method().queue(step).equals(TaskQueues.GPU))
                .map(Step::label)
                .collect(Collectors.toSet());
        GpuUse sum = NONE;
        for (StepStats step : steps) {
            double seconds = onGpu.contains(step.step()) ? step.seconds() : 0;
            // Every frame passes flow first.
            boolean first = step.step().equals(Step.FLOW.label());
            sum = sum.plus(new GpuUse(seconds, first ? step.computed() : 0, first ? step.lost() : 0));
        }
        return sum;
    }

    /** @param price of a worker for an hour */
    public double cost(double price) {
        return seconds / 3600 * price;
    }

    public GpuUse plus(GpuUse other) {
        return new GpuUse(seconds + other.seconds, frames + other.frames, lost + other.lost);
    }
}
