package io.flowcut.workflows.video;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.config.RequestedMethod.Proposer;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoActivities.Planned;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.VideoPlan.Stage;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives the commands of the releases that know no plans, so that their histories replay. Only their workers do the steps of such a run: the first
 * step that reaches one of today's ends it ({@link io.flowcut.workflows.upgrade.PlanVersion}).
 */
final class ReleasedVideoLabelling extends VideoLabelling {
    ReleasedVideoLabelling(VideoWorkflowImpl workflow, VideoRequest request) {
        super(workflow, request);
    }

    /** They took their steps from the settings alone. */
    @Override
    VideoCheckpoint plan(VideoCheckpoint probed) {
        PipelineConfig config = request.ofVideo();
        RequestedMethod settings = config.method();
        List<Stage> stages = new ArrayList<>();
        if (!settings.proposers().equals(Set.of(Proposer.FIXED)) && !settings.labelsGivenFramesAlone()) {
            Stream.of(Step.FLOW, Step.TOKENS).forEach(step -> stages.add(stage(step, Scope.CHUNK)));
            if (settings.has(Proposer.DETECTOR)) {
                stages.add(stage(Step.DETECT, Scope.CHUNK));
            } else if (settings.has(Proposer.MODEL)) {
                stages.add(stage(Step.PREDICT, Scope.CHUNK));
            } else if (settings.has(Proposer.CUTS)) {
                stages.add(stage(Step.FEATURES, Scope.CHUNK, Step.FLOW.label()));
                stages.add(stage(Step.NCUT, Scope.CHUNK, Step.FEATURES.label()));
            }
            stages.add(stage(Step.CRF, Scope.WINDOW));
        }
        if (settings.namesTracks()) {
            Stream.of(Step.EMBEDDINGS, Step.CLASSES).forEach(step -> stages.add(stage(step, Scope.VIDEO)));
        }
        return probed.with(new Planned(new VideoPlan(List.of(), stages), config));
    }

    private Stage stage(Step step, Scope scope, String... inputs) {
        return new Stage(step.label(), scope, request.ofVideo().method().queue(step), List.of(inputs), List.of());
    }

    /** The first search could answer with the settings of a fixed camera. */
    @Override
    ChunksMissing lookUp(ChunkSearch search, VideoCheckpoint from) {
        ChunksMissing found = super.lookUp(search, from);
        if (found.better().isPresent() && knew("better settings")) {
            boolean slowMotion = from.info().footage().stride() != 1;
            VideoCheckpoint probed = new VideoCheckpoint(
                    from.info(),
                    0,
                    from.stats(),
                    from.startedMillis(),
                    List.of(),
                    Optional.empty(),
                    /* inParts= */ false);
            workflow.continueAsNew(request, found.better().get(), slowMotion ? Optional.empty() : Optional.of(probed));
        }
        return found;
    }

    @Override
    VideoPlan runOpenStages(VideoPlan plan, ObjectsFound found, HostSteps whole) {
        if (found.promptsToFollow()) {
            whole.process(DeclaredStage.of(stage(Step.PROMPTS, Scope.VIDEO)));
        }
        if (!found.stages().isEmpty() && knew("declared stages")) {
            found.stages().forEach(whole::process);
        }
        return plan;
    }

    @Override
    boolean runsSam(String queue) {
        return super.runsSam(queue) && knew("stretches");
    }

    @Override
    VideoInfo view(VideoInfo video) {
        return video.distinct().isPresent() && knew("without repeats") ? video.view() : video;
    }

    /** Nobody knows what their workers make of the settings. */
    @Override
    Optional<VideoPlan> currentPlan() {
        return Optional.empty();
    }

    /** Whether the release that wrote the history had this change. */
    private static boolean knew(String change) {
        return Workflow.getVersion(change, Workflow.DEFAULT_VERSION, 1) == 1;
    }
}
