package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.IdentityAnchors;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;

/**
 * Proposes the labels that a model learns from, in their own frames alone. Beside that model, they give its tracks their numbers and classes.
 *
 * @param sam has no network where all labels are masks
 */
public record GivenProposer(PipelineConfig config, ModelRuntime runtime, KeyFrameSegmenter sam) implements Proposer {

    private static final String STAGE = "given";

    /** To be raised whenever the same prompts and frames give other masks. */
    private static final int VERSION = 1;

    static GivenProposer of(PipelineConfig config, ModelRuntime runtime) {
        boolean exact =
                config.prompts().labels().map(PromptsConfig.Labels::exact).orElse(true);
        return new GivenProposer(
                config,
                runtime,
                exact ? KeyFrameSegmenter.ofMasks(runtime) : KeyFrameSegmenter.ofBoxes(config.outline(), runtime));
    }

    /** The frames of a video whose prompts are taken to have all objects. */
    public static List<FrameRange> completeFrames(VideoInfo video, ArtifactStore store, StepProgress progress) {
        if (video.source().prompts().isEmpty()) {
            return List.of();
        }
        try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
            return prompts.frames().stream()
                    .filter(frame -> prompts.isComplete() || prompts.frames().size() == 1)
                    .filter(video.labelled()::contains)
                    .map(frame -> new FrameRange(frame, frame + 1))
                    .toList();
        }
    }

    @Override
    public List<Stage> stages() {
        return List.of(Stage.of(
                        STAGE,
                        Stage.Scope.VIDEO,
                        sam.sam().isPresent() ? TaskQueues.GPU : TaskQueues.CPU,
                        (keys, chunk) -> List.of(key(keys, chunk)),
                        this::segment)
                .reading(config.prompts())
                .using(sam.models()));
    }

    /** The tracks of the whole video are stored together. */
    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return StepKey.of(STAGE, VERSION)
                .input(config.prompts()
                        .labels()
                        .map(labels -> labels.stored().sha256())
                        .orElse(""))
                .input(keys.video().digest())
                .input(sam.identity());
    }

    @Override
    public Segmenter segmenter() {
        return new FinalMasks();
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.PROMPTS;
    }

    @Override
    public boolean needsFineFlow() {
        return false;
    }

    @Override
    public List<String> classes(ArtifactStore store) {
        return config.prompts().labels().stream()
                .flatMap(labels -> StoredPrompts.read(store, labels).classes().stream())
                .toList();
    }

    @Override
    public String name() {
        return PipelineConfig.PROMPTS;
    }

    @Override
    public Optional<Revision> revision(VideoKeys keys, Host host, StepProgress progress) {
        StepKey key = key(keys, keys.wholeVideo());
        StepProgress frames = progress.tally("frames combined");
        return Optional.of(new Revision(key.hex() + IdentityAnchors.VERSION, (found, spill) -> {
            if (config.prompts().labels().isEmpty()) {
                return found;
            }
            List<Track> given = JsonLines.read(host.store(), StoredJson.require(host.store(), key), Track.class);
            try (VideoPrompts prompts = prompts(keys, host, progress)) {
                int lastIdentity = prompts.lastId();
                return new IdentityAnchors(given, found, id -> id <= lastIdentity)
                        .process(spill, () -> frames.finished(0));
            }
        }));
    }

    private static VideoPrompts prompts(VideoKeys keys, Host host, StepProgress progress) {
        return new VideoPrompts(VideoIndex.whole(keys.video(), host.store()), host.store(), progress);
    }

    private StepStats segment(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        StepKey key = key(keys, video);
        try (SharedTime.Share time = SharedTime.PROCESS.begin();
                MaskSpill spill = MaskSpill.beside(host.store(), progress)) {
            List<Track> tracks = List.of();
            if (config.prompts().labels().isPresent()) {
                try (VideoPrompts prompts = prompts(keys, host, progress)) {
                    tracks = new PromptedFrames(keys.video(), host, runtime, sam.sam(), key)
                            .process(prompts, spill, progress);
                }
            }
            host.store().link(key.hex(), JsonLines.store(host.store(), tracks));
            return new StepStats(STAGE, video.size(), 0, time.seconds());
        }
    }
}
