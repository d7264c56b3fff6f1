package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The work on the view of a video, as its proposers declare it, with the keys of all results. It looks at the models that the settings name, without
 * loading them.
 *
 * @param flowModels what the statistics of flow name
 */
record VideoWork(VideoKeys keys, Planner planner, List<ModelUse> flowModels) {

    static VideoWork of(VideoInfo view, PipelineConfig config, Networks networks) {
        Planner planner = Planner.of(config, networks);
        if (!planner.hasFlow()) {
            String own = planner.proposers().stream()
                    .flatMap(proposer -> proposer.ownFlow().stream())
                    .findFirst()
                    .orElse("");
            return new VideoWork(
                    new VideoKeys(view, config, own, "", planner.hasShots(), /* forwardOnly= */ false),
                    planner,
                    List.of());
        }
        List<ModelUse> shipped = config.method().usesObjectness()
                ? List.of(ShippedModel.OBJECTNESS.use(), ShippedModel.FUSION.use())
                : List.of();
        try (FlowEstimator estimator = planner.estimator(networks)) {
            String objectness = shipped.isEmpty() ? "" : shipped.get(0).sha256();
            VideoKeys keys = new VideoKeys(
                    view, config, estimator.identity(), objectness, planner.hasShots(), planner.isForwardOnly());
            List<ModelUse> models =
                    Stream.concat(estimator.model().stream(), shipped.stream()).toList();
            return new VideoWork(keys, planner, models);
        }
    }

    /** The strongest first. */
    List<Proposer> proposers() {
        return planner.proposers();
    }

    List<Stage> stages() {
        return planner.stages();
    }

    /** The settings with which the video is labelled: those of a proposer that suits all of it, or else the given ones. */
    PipelineConfig suitedSettings(Host host, StepProgress progress) {
        return proposers().stream()
                .flatMap(proposer -> proposer.role() instanceof Role.TakesShots taking
                        ? taking.alone().of(keys, host, progress).stream()
                        : Stream.empty())
                .findFirst()
                .orElseGet(() -> Settings.with(
                        keys.config(),
                        Map.of("chunk", planner.chunks(keys.video().frames()), "detector", detector())));
    }

    /** The probe has to know that a detector sees every frame, and only its card says whether an ONNX file gives masks. */
    private DetectorConfig detector() {
        DetectorConfig given = keys.config().detector();
        boolean masks = proposers().stream().anyMatch(one -> one.tracking().detectsMasks());
        return given.named() && masks ? given.withRateFor(/* masks= */ true) : given;
    }

    /** The shots that a proposer has chosen, in frames of the view; empty for one that works in all. */
    Optional<List<FrameRange>> chosenShots(Proposer proposer, Host host, StepProgress progress) {
        return proposer.role() instanceof Role.TakesShots taking
                ? Optional.of(taking.shots().of(keys, host, progress))
                : Optional.empty();
    }

    /** This work with only the proposers that apply to the video, whose shots must be known. */
    VideoWork applicable(Host host, StepProgress progress) {
        List<Proposer> applying = proposers().stream()
                .filter(proposer -> chosenShots(proposer, host, progress)
                        .filter(List::isEmpty)
                        .isEmpty())
                .toList();
        return new VideoWork(keys, new Planner(keys.config(), applying, planner.sam()), flowModels);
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
        return Stream.concat(ofFlow(chunk), results(Scope.CHUNK, chunk));
    }

    private Stream<StepKey> ofFlow(FrameRange chunk) {
        return keys.hasFlow() ? Stream.of(keys.coarseFlow(chunk), keys.tokens(chunk)) : Stream.empty();
    }

    /** What the stages of a scope leave in the store of its frames. */
    Stream<StepKey> results(Scope scope, FrameRange frames) {
        // The first masks are those of several proposers, and an earlier run may have stored only the last one's.
        return stages().stream()
                .filter(stage -> stage.scope() == scope)
                .flatMap(stage -> stage.name().equals(SamStages.FIRST_MASKS)
                        ? stage.results().of(keys, frames).stream()
                        : stage.lastResult(keys, frames).stream());
    }

    /** The final masks that begin in a window. */
    Stream<StepKey> masks(FrameRange window, ArtifactStore store) {
        return Stream.concat(
                finalMasks().keys(keys, window), planner.sam().map(sam -> sam.resultKey(keys, window, store)).stream());
    }

    /** Makes those, unless they are stored. */
    StepStats makeMasks(FrameRange window, Host host, StepProgress progress) {
        StepStats own = finalMasks().make(keys, window, host, progress);
        return planner.sam()
                .map(sam -> ProposerMasks.beside(sam.refine(keys, window, host, progress), own))
                .orElse(own);
    }

    private ProposerMasks finalMasks() {
        return new ProposerMasks(
                proposers().stream().filter(proposer -> !isRefined(proposer)).toList());
    }

    /** Whether SAM refines the tracks of a proposer. */
    boolean isRefined(Proposer proposer) {
        return planner.sam().isPresent() && proposer.isRefinedBySam();
    }

    /** All that the store has of a chunk for a proposer when the video is labelled; what there is of the whole video comes with the first. */
    List<StepKey> kept(Proposer proposer, FrameRange chunk) {
        List<StepKey> all = new ArrayList<>(ofFlow(chunk).toList());
        // Parts store nothing for a chunk, and each key costs a request to the store.
        if (proposer.stages().stream().noneMatch(stage -> stage.scope() == Scope.PART)) {
            StepKey objects = proposer.key(keys, chunk);
            all.add(objects);
            all.add(proposer.segmenter().key(proposer.proposals(keys), chunk));
            proposer.stages().stream()
                    .flatMap(stage -> stage.results().of(keys, chunk).stream())
                    .filter(result -> !result.hex().equals(objects.hex()))
                    .forEach(all::add);
        }
        if (chunk.first() == 0) {
            all.add(keys.shots());
        }
        return all;
    }

    /** The statistics of all stages before any work, with the models that they compute with. */
    List<StepStats> emptyStats(ArtifactStore store) {
        return planner.plan(store).stages().stream()
                .map(VideoPlan.Stage::name)
                .map(name ->
                        StepStats.timed(name, 0).with(models(name).distinct().toList()))
                .toList();
    }

    private Stream<ModelUse> models(String name) {
        if (name.equals(Step.FLOW.label())) {
            return flowModels.stream();
        }
        return name.equals(Step.REFINE.label())
                ? Stream.concat(
                        planner.segmenters().flatMap(segmenter -> segmenter.models().stream()),
                        planner.sam().map(sam -> sam.refiner().found().get().use()).stream())
                : stages().stream()
                        .filter(stage -> stage.name().equals(name))
                        .flatMap(stage -> stage.models().stream());
    }
}
