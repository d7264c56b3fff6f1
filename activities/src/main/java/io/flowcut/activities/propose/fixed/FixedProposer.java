package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.propose.fixed.FixedShot.Counts;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.Selection;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Proposes what differs from the background of a fixed camera: in the shots that {@link FixedCamera} finds suitable, or in all if the user says so. */
public record FixedProposer(PipelineConfig config) implements Proposer {
    /** The score of the masks in a crossing after which the identities may be swapped. All others have more. */
    public static final double DOUBTFUL = 0.55;

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        Plan plan = config.plan();
        boolean wanted = plan.has(Plan.Proposer.FIXED) || plan.choosesForEachShot();
        return wanted ? Optional.of(new FixedProposer(config)) : Optional.empty();
    }

    @Override
    public List<Stage> stages() {
        Stage.Results results = (keys, chunk) -> List.of(key(keys, chunk));
        return List.of(Stage.of(FixedFinder.STEP, Stage.Scope.VIDEO, TaskQueues.CPU, results, this::find)
                .reading(config.fixed()));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        // The view is that of all regions together, and does not tell where one of them ends.
        FixedConfig fixed = config.fixed();
        String regions = fixed.count() > 0 ? Json.text(keys.video().source().choice()) : "";
        return StepKey.of(FixedFinder.STEP, FixedFinder.VERSION)
                .input(keys.video().digest())
                .input(config.plan().needsFlow() ? keys.shots().hex() + FixedCamera.VERSION : "one shot")
                .input(config.instances().movingOnly() + " " + fixed.forced() + " " + fixed.count() + " " + regions)
                .frames(chunk);
    }

    @Override
    public Segmenter segmenter() {
        return new FinalMasks();
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.IDENTIFIED;
    }

    @Override
    public Flow flow() {
        return Flow.COARSE;
    }

    @Override
    public boolean explainsChange() {
        return true;
    }

    /** Older workers take a job with the default settings, and label it by motion. */
    @Override
    public boolean mayBeSkipped() {
        return !config.fixed().forced();
    }

    /** Prompts need flow, so a video that has some is decided shot by shot. */
    @Override
    public Optional<PipelineConfig> takeOver(VideoKeys keys, Host host, StepProgress progress) {
        boolean open = !config.fixed().forced() && !config.prompts().given();
        boolean suits = open && new FixedCamera(keys, host, progress).suits(keys.wholeVideo());
        return suits ? Optional.of(config.with(FixedConfig.WHOLE_VIDEO)) : Optional.empty();
    }

    @Override
    public boolean applies(VideoKeys keys, Host host, StepProgress progress) {
        return !new FixedCamera(keys, host, progress).chosen().isEmpty();
    }

    /** Optical flow spreads the motion of small objects over the ground around them. */
    @Override
    public BitSet exclusiveFrames(VideoKeys keys, Host host, StepProgress progress) {
        BitSet frames = new BitSet();
        new FixedCamera(keys, host, progress).chosen().forEach(shot -> frames.set(shot.first(), shot.end()));
        return frames;
    }

    @Override
    public VideoInfo describe(VideoInfo video, VideoKeys keys, Host host, StepProgress progress) {
        View view = View.of(video, host.store());
        FixedCamera camera = new FixedCamera(keys, host, progress);
        List<FrameRange> shots = camera.chosen();
        List<FrameRange> whole = new ArrayList<>();
        for (FrameRange shot : shots) {
            int last = video.labelled().end();
            int end = shot.end() < view.frames() ? view.start(shot.end()) : last;
            whole.add(new FrameRange(view.start(shot.first()), end));
        }
        VideoInfo described = video.withFixedCamera(whole);
        if (shots.stream().map(camera::verdict).allMatch(FixedCamera.Verdict::isSteady)) {
            return described;
        }
        return described.withWarning(
                "background subtraction finds no objects before a quiet background. If the camera moves or the video has cuts,"
                        + " leave out --count and fixed.camera; if the background moves, exclude it with --region or --ignore");
    }

    private StepStats find(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        int count = config.fixed().count();
        VideoInfo view = keys.video();
        List<Rle> regions =
                count > 0 ? Selection.regions(view, host.store()) : List.of(Rle.full(view.width(), view.height()));
        List<Integer> shots = new Shots(host.store(), keys).starts();
        Set<FrameRange> chosen = Set.copyOf(new FixedCamera(keys, host, progress).chosen());
        return new FixedFinder(host, keys)
                .process(chunk -> key(keys, chunk), shots, chosen::contains, new Counts(count, regions), progress);
    }
}
