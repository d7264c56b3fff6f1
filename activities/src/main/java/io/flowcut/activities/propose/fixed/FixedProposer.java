package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.Selection;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Proposes what differs from the background of a fixed camera: in the shots that {@link FixedCamera} finds suitable, or in all if the user says so. */
public record FixedProposer(PipelineConfig config) implements Proposer {
    /** The score of the masks in a crossing after which the identities may be swapped. All others have more. */
    public static final double DOUBTFUL = 0.55;

    /** A shot with less of both is over before its objects have left their places, so its background is never seen. */
    private static final double FEWEST_SECONDS = 0.5;

    private static final int FEWEST_FRAMES = 50;

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        Plan plan = config.plan();
        return plan.has(Plan.Proposer.FIXED) || plan.choosesForEachShot()
                ? Optional.of(new FixedProposer(config))
                : Optional.empty();
    }

    @Override
    public List<Stage> stages() {
        return List.of(Stage.of(
                        FixedFinder.STEP,
                        Stage.Scope.VIDEO,
                        TaskQueues.CPU,
                        (keys, chunk) -> List.of(key(keys, chunk)),
                        this::find)
                .reading(config.fixed()));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        // The view is that of all regions together, and does not tell where one of them ends.
        String regions =
                config.fixed().count() > 0 ? Json.text(keys.video().source().choice()) : "";
        return StepKey.of(FixedFinder.STEP, FixedFinder.VERSION)
                .input(keys.video().digest())
                .input(config.plan().needsFlow() ? keys.shots().hex() + FixedCamera.VERSION : "one shot")
                .input(config.instances().movingOnly() + " " + config.fixed().forced() + " "
                        + config.fixed().count() + " " + regions)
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
    public boolean needsFineFlow() {
        return false;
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
        return !config.fixed().forced() && !config.prompts().given() && suits(keys, keys.wholeVideo(), host, progress)
                ? Optional.of(config.with(FixedConfig.WHOLE_VIDEO))
                : Optional.empty();
    }

    @Override
    public boolean applies(VideoKeys keys, Host host, StepProgress progress) {
        return !chosen(keys, host, progress).isEmpty();
    }

    /** Optical flow spreads the motion of small objects over the ground around them. */
    @Override
    public BitSet exclusiveFrames(VideoKeys keys, Host host, StepProgress progress) {
        BitSet frames = new BitSet();
        chosen(keys, host, progress).forEach(shot -> frames.set(shot.first(), shot.end()));
        return frames;
    }

    @Override
    public VideoInfo describe(VideoInfo video, VideoKeys keys, Host host, StepProgress progress) {
        View view = View.of(video, host.store());
        List<FrameRange> shots = chosen(keys, host, progress);
        VideoInfo described = video.withFixedCamera(shots.stream()
                .map(shot -> new FrameRange(
                        view.start(shot.first()),
                        shot.end() < view.frames()
                                ? view.start(shot.end())
                                : video.labelled().end()))
                .toList());
        return shots.stream()
                        .allMatch(shot -> verdict(keys, shot, host, progress).isSteady())
                ? described
                : described.withWarning(
                        "background subtraction finds no objects before a quiet background. If the camera moves or the video has cuts,"
                                + " leave out --count and fixed.camera; if the background moves, exclude it with --region or --ignore");
    }

    /** The choice is stored as a whole, since several steps ask for it, and a video may have thousands of shots. */
    private List<FrameRange> chosen(VideoKeys keys, Host host, StepProgress progress) {
        List<Integer> starts = new Shots(host.store(), keys).starts();
        Stream<FrameRange> shots = IntStream.range(0, starts.size())
                .mapToObj(i -> PartWriter.shot(starts, i, keys.video().frames()));
        if (config.fixed().forced()) {
            return shots.toList();
        }
        String key = StepKey.of("fixed shots", FixedCamera.VERSION)
                .input(keys.video().digest())
                .input(starts.toString())
                .hex();
        Supplier<FrameRange[]> choose =
                () -> shots.filter(shot -> suits(keys, shot, host, progress)).toArray(FrameRange[]::new);
        return List.of(StoredJson.computeIfAbsent(host.store(), key, FrameRange[].class, choose));
    }

    private boolean suits(VideoKeys keys, FrameRange shot, Host host, StepProgress progress) {
        IntToDoubleFunction seconds = VideoIndex.seconds(keys.video(), host.store());
        double duration = seconds.applyAsDouble(shot.end() - 1) - seconds.applyAsDouble(shot.first());
        return (duration >= FEWEST_SECONDS || shot.size() >= FEWEST_FRAMES)
                && verdict(keys, shot, host, progress).suits();
    }

    /** It is stored, so that each shot is judged once. */
    private FixedCamera.Verdict verdict(VideoKeys keys, FrameRange shot, Host host, StepProgress progress) {
        String key = StepKey.of("fixed camera", FixedCamera.VERSION)
                .input(keys.video().digest())
                .frames(shot)
                .hex();
        StepProgress looked = progress.tally("frames tested for a fixed camera");
        looked.finished(0);
        Supplier<FixedCamera.Verdict> judge =
                () -> FixedCamera.judge(keys.video(), host, shot, () -> looked.finished(0));
        return StoredJson.computeIfAbsent(host.store(), key, FixedCamera.Verdict.class, judge);
    }

    private StepStats find(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        int count = config.fixed().count();
        VideoInfo view = keys.video();
        List<Rle> regions =
                count > 0 ? Selection.regions(view, host.store()) : List.of(Rle.full(view.width(), view.height()));
        return new FixedFinder(host, keys)
                .process(
                        chunk -> key(keys, chunk),
                        new Shots(host.store(), keys).starts(),
                        Set.copyOf(chosen(keys, host, progress))::contains,
                        new Counts(count, regions),
                        progress);
    }
}
