package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Proposer.Needs;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;

/** Proposes what moves by itself in a whole shot, and by default what looks like an object as well. */
public record MotionProposer(PipelineConfig config, FusionNetwork fusion, Segmenter segmenter) implements Proposer {
    /** A mask scores its mean foreground probability. Even junk has more than 0.5 of it, so the square is closer to the IoU. */
    public static final TrackingRules TRACKING =
            TrackingRules.EVERY_FRAME.joiningParts().withScorePower(2);

    private static final int VERSION = 32;
    private static final int STILL_TRACKS_VERSION = 7;

    @Override
    public Factory traits() {
        return new MotionFactory();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.OBJECTS, Scope.VIDEO, config, (keys, chunk) -> List.of(key(keys, chunk)), this::find)
                        .after(Step.FLOW, Step.TOKENS)
                        .reading(config.features(), config.instances()));
    }

    /** The objects of a chunk depend on the whole video. */
    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        String network =
                config.method().usesObjectness() ? ShippedModel.FUSION.use().sha256() : "";
        return StepKey.of(Shots.STEP, VERSION)
                .input(keys.tokens(keys.wholeVideo()).hex())
                .input(network)
                .config(config.instances().ofMotion())
                .frames(chunk);
    }

    @Override
    public Needs needs() {
        return Needs.FAST_FLOW;
    }

    @Override
    public TrackingRules tracking() {
        return TRACKING;
    }

    /** Motion relative to a homography is no proof, since parallax has it too. Finished tracks are long enough to tell the two apart. */
    @Override
    public List<Integer> rejected(
            VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        StillTracks still = new StillTracks(
                config.matching().minTrackScore(), config.instances().movingOnly());
        StepKey key = StepKey.of("still tracks", STILL_TRACKS_VERSION)
                .input(tracks)
                .input(keys.tokens(keys.wholeVideo()).hex())
                .input(keys.shots().hex())
                .input(Json.text(still));
        return List.of(StoredJson.computeIfAbsent(store, key.hex(), Integer[].class, () -> {
            StepProgress checked = progress.tally("frames checked for parallax");
            try (MaskSpill spill = MaskSpill.beside(store, progress);
                    VideoRecords records = new VideoRecords(store, keys, 0)) {
                TrackMotion motion = new TrackMotion(View.of(video, store), VideoTracks.read(store, tracks, spill));
                List<Integer> shots = new Shots(store, keys).starts();
                return still.among(motion.process(records, shots, () -> checked.finished(0)))
                        .toArray(Integer[]::new);
            }
        }));
    }

    private StepStats find(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        return new ObjectFinder(host, fusion, config.instances())
                .process(keys, chunk -> key(keys, chunk), new Shots(host.store(), keys).starts(), progress);
    }
}
