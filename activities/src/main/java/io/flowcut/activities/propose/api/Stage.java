package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A piece of a proposer's work that one activity does.
 *
 * @param name unique among all proposers; statistics have it too
 * @param scope each chunk after its flow, or each part or the whole video when its shots are known
 * @param queue the task queue of the workers that may run it
 * @param inputs the stages whose results it reads, apart from the shots
 * @param results the keys of what it leaves in the store for a chunk, or for a part if that is its scope. It has done that when the last of them is stored
 * @param settings the sections of the settings that it reads, for {@code flowcut plan}
 * @param models what its statistics name
 */
public record Stage(
        String name,
        Scope scope,
        String queue,
        List<String> inputs,
        Results results,
        Work work,
        List<Record> settings,
        List<ModelUse> models) {

    public interface Results {
        List<StepKey> of(VideoKeys keys, FrameRange chunk);
    }

    public interface Work {
        /** Computes what is not stored. */
        StepStats run(VideoKeys keys, FrameRange frames, Host host, StepProgress progress);
    }

    /** A stage that needs no workflow code: one activity runs all of these. */
    public static Stage of(String name, Scope scope, String queue, Results results, Work work) {
        return new Stage(name, scope, queue, List.of(), results, work, List.of(), List.of());
    }

    /** A stage that has an activity of its own. */
    public static Stage of(Step step, Scope scope, PipelineConfig config, Results results, Work work) {
        return of(step.label(), scope, config.method().queue(step), results, work);
    }

    public Stage after(Step... read) {
        List<String> names = Stream.of(read).map(Step::label).toList();
        return new Stage(name, scope, queue, names, results, work, settings, models);
    }

    public Stage reading(Record... sections) {
        return new Stage(name, scope, queue, inputs, results, work, List.of(sections), models);
    }

    public Stage using(List<ModelUse> used) {
        return new Stage(name, scope, queue, inputs, results, work, settings, used);
    }

    public boolean is(Step step) {
        return name.equals(step.label());
    }

    /** The key that is stored when a chunk is done; empty for a stage that writes to scratch alone. */
    public Optional<StepKey> lastResult(VideoKeys keys, FrameRange chunk) {
        return results.of(keys, chunk).stream().reduce((earlier, later) -> later);
    }

    public StepStats run(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        StepStats stats = work.run(keys, frames, host, progress);
        return stats.with(Stream.concat(models.stream(), stats.models().stream())
                .distinct()
                .toList());
    }
}
