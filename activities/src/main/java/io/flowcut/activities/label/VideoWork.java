package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The work on the view of a video, as its proposers declare it, with the keys of all results. It looks at the models that the settings name, without
 * loading them.
 *
 * @param proposers the strongest first
 * @param flowModels what the statistics of flow name
 */
record VideoWork(VideoKeys keys, List<Proposer> proposers, RunPlan plan, List<ModelUse> flowModels) {

    static VideoWork of(VideoInfo view, PipelineConfig config, Networks networks) {
        RunPlan plan = RunPlan.of(config, networks);
        List<ModelUse> shipped = config.plan().usesObjectness()
                ? List.of(ShippedModel.OBJECTNESS.use(), ShippedModel.FUSION.use())
                : List.of();
        try (FlowEstimator estimator = networks.flow(plan.flow())) {
            String objectness = shipped.isEmpty() ? "" : shipped.get(0).sha256();
            VideoKeys keys = new VideoKeys(view, config, plan.skipsFlow() ? "" : estimator.identity(), objectness);
            List<ModelUse> models =
                    Stream.concat(estimator.model().stream(), shipped.stream()).toList();
            return new VideoWork(keys, plan.proposers(), plan, models);
        }
    }

    /** The same with those proposers alone that have work in this video, whose shots are known. */
    VideoWork applicable(Host host, StepProgress progress) {
        List<Proposer> applying = proposers.stream()
                .filter(proposer -> proposer.applies(keys, host, progress))
                .toList();
        return new VideoWork(keys, applying, plan, flowModels);
    }

    /** The same for the steps after the objects. Where a released worker has found those, the video is finished with them. */
    VideoWork asFound(ArtifactStore store) {
        if (ReleasedWork.of(this).noneMatch(released -> released.isAlone(store))) {
            return this;
        }
        List<Proposer> released = proposers.stream()
                .map(proposer -> proposer.released().orElse(proposer))
                .toList();
        return new VideoWork(keys, released, plan, flowModels);
    }

    /** The weakest proposer's come first, since a stronger one may add to its objects. */
    List<Stage> stages() {
        List<Stage> stages = new ArrayList<>();
        proposers.forEach(proposer -> stages.addAll(0, proposer.stages()));
        return stages;
    }

    /** Runs the stages of this name, unless their results are stored. */
    StepStats run(String name, FrameRange frames, Host host, StepProgress progress) {
        return stages().stream()
                .filter(stage -> stage.name().equals(name))
                .map(stage -> stage.run(keys, frames, host, progress))
                .reduce(StepStats::plus)
                .orElseThrow(() -> new IllegalArgumentException("no proposer of this job has the stage " + name));
    }

    /** What the first pass leaves in the store of a chunk. */
    Stream<StepKey> ofFirstPass(FrameRange chunk) {
        return Stream.concat(
                keys.hasFlow() ? Stream.of(keys.coarseFlow(chunk), keys.tokens(chunk)) : Stream.empty(),
                stages().stream()
                        .filter(stage -> stage.scope() == Stage.Scope.CHUNK)
                        .flatMap(stage -> stage.lastResult(keys, chunk).stream()));
    }

    /** The final masks that begin in a window. */
    Stream<StepKey> masks(FrameRange window) {
        return Stream.concat(proposers.stream(), ReleasedWork.of(this).map(ReleasedWork::released))
                .flatMap(proposer -> proposer.segmenter().units(keys, window).stream()
                        .map(unit -> proposer.segmenter().key(proposer.proposals(keys), unit)));
    }

    /** All that the store has of a chunk for a proposer when the video is labelled; what there is of the whole video comes with the first. */
    List<StepKey> kept(Proposer proposer, FrameRange chunk) {
        StepKey objects = proposer.key(keys, chunk);
        List<StepKey> all = new ArrayList<>(List.of(
                keys.coarseFlow(chunk),
                keys.tokens(chunk),
                objects,
                proposer.segmenter().keyOfChunk(proposer.proposals(keys), chunk)));
        proposer.stages().stream()
                .flatMap(stage -> stage.results().of(keys, chunk).stream())
                .filter(result -> !result.hex().equals(objects.hex()))
                .forEach(all::add);
        if (chunk.first() == 0) {
            all.add(keys.shots());
        }
        return all;
    }

    /** The statistics of all steps and stages before any work, with the models that they compute with. */
    List<StepStats> emptyStats() {
        Stream<String> names = Stream.concat(
                plan.stepsWithWork().stream().map(Step::label),
                stages().stream().map(Stage::name));
        return names.distinct()
                .map(name ->
                        StepStats.timed(name, 0).with(models(name).distinct().toList()))
                .toList();
    }

    private Stream<ModelUse> models(String name) {
        if (name.equals(Step.FLOW.label())) {
            return flowModels.stream();
        }
        return name.equals(Step.CRF.label())
                ? proposers.stream().flatMap(proposer -> proposer.segmenter().models().stream())
                : stages().stream()
                        .filter(stage -> stage.name().equals(name))
                        .flatMap(stage -> stage.models().stream());
    }
}
