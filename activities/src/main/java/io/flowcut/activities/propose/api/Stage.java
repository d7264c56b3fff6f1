package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A piece of a proposer's work that one activity does.
 *
 * @param name unique among all proposers; statistics have it too
 * @param queue the task queue of the workers that may run it
 * @param results the keys of what it leaves in the store for a chunk. It has done a chunk when the last of them is stored
 * @param settings the sections of the settings that it reads, for {@code flowcut plan}
 * @param models what its statistics name
 */
public record Stage(
        String name,
        Scope scope,
        String queue,
        Results results,
        Work work,
        List<Record> settings,
        List<ModelUse> models) {

    /** When a stage runs, and on which frames. */
    public enum Scope {
        /** On each chunk after its flow, and side by side with other chunks. */
        CHUNK,
        /** On the whole video, when its shots are known. */
        VIDEO
    }

    public interface Results {
        List<StepKey> of(VideoKeys keys, FrameRange chunk);
    }

    public interface Work {
        /** Computes what is not stored. */
        StepStats run(VideoKeys keys, FrameRange frames, Host host, StepProgress progress);
    }

    /** A stage that workflows run by the activity that all new proposers share. */
    public static Stage of(String name, Scope scope, String queue, Results results, Work work) {
        return new Stage(name, scope, queue, results, work, List.of(), List.of());
    }

    /** A stage that has an activity of its own, since workers of earlier releases know it by that. */
    public static Stage released(Plan plan, Step step, Results results, Work work) {
        return of(
                step.label(),
                plan.onHost().contains(step) ? Scope.CHUNK : Scope.VIDEO,
                plan.queue(step),
                results,
                work);
    }

    public Stage reading(Record... sections) {
        return new Stage(name, scope, queue, results, work, List.of(sections), models);
    }

    public Stage using(List<ModelUse> used) {
        return new Stage(name, scope, queue, results, work, settings, used);
    }

    public boolean isReleased() {
        return Stream.of(Step.values()).anyMatch(this::is);
    }

    public boolean is(Step step) {
        return name.equals(step.label());
    }

    /** The key that is stored when a chunk is done; empty for a stage that writes to scratch alone. */
    public Optional<StepKey> lastResult(VideoKeys keys, FrameRange chunk) {
        return results.of(keys, chunk).stream().reduce((earlier, later) -> later);
    }

    public StepStats run(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        return work.run(keys, frames, host, progress).with(models);
    }
}
