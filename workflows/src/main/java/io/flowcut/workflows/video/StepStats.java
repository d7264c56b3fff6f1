package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a step did.
 *
 * @param step name of the step: probe, flow, tokens, features, ncut, predict, objects, crf, matching, export, assemble
 * @param computed frames computed now, those included that were lost
 * @param lost of these, frames that went with their host before the chunk was done, and were computed again
 * @param reused frames that were there already, in the store or in scratch
 * @param seconds time spent computing, in seconds of one activity
 * @param models models that the frames were computed with, now or earlier; empty where the step uses none
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StepStats(
        String step,
        int computed,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int lost,
        int reused,
        double seconds,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ModelUse> models) {
    public StepStats {
        // JSON leaves out an empty list.
        models = models == null ? List.of() : List.copyOf(models);
    }

    /** Of a step without models. */
    public StepStats(String step, int computed, int reused, double seconds) {
        this(step, computed, 0, reused, seconds, List.of());
    }

    /** Of a step that neither computes labels nor reuses them, and so counts no frames. */
    public static StepStats timed(String step, double seconds) {
        return new StepStats(step, 0, 0, seconds);
    }

    /** These statistics, computed with these models. */
    public StepStats with(List<ModelUse> used) {
        return new StepStats(step, computed, lost, reused, seconds, used);
    }

    /** These statistics as part of another step. */
    public StepStats as(String other) {
        return new StepStats(other, computed, lost, reused, seconds, models);
    }

    /** These statistics, done in vain. */
    public StepStats asLost() {
        return new StepStats(step, computed, computed, reused, seconds, models);
    }

    /** So many frames of the same step, which were there already. */
    public StepStats reusing(int frames) {
        return new StepStats(step, 0, 0, frames, 0, models);
    }

    /** The sum of two reports of the same step. */
    public StepStats plus(StepStats other) {
        if (!step.equals(other.step)) {
            throw new IllegalArgumentException(step + " is not " + other.step);
        }
        List<ModelUse> all =
                Stream.concat(models.stream(), other.models.stream()).distinct().toList();
        return new StepStats(
                step,
                computed + other.computed,
                lost + other.lost,
                reused + other.reused,
                seconds + other.seconds,
                all);
    }
}
