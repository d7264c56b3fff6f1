package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Proposes the labels that the user has: as they were given, and in the key frames between as boxes that were carried there or masks that SAM followed. */
public record PromptProposer(PipelineConfig config, ModelRuntime runtime, KeyFrameSegmenter segmenter)
        implements Proposer {

    /** To be raised whenever the same prompts and frames give other objects. */
    private static final int VERSION = 7;

    /** Refuses prompts that do not fit their video. */
    public static void check(VideoInfo video, ArtifactStore store, StepProgress progress) {
        if (video.source().prompts().isPresent()) {
            try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
                prompts.requireSomeIn(video.labelled());
            }
        }
    }

    @Override
    public Factory traits() {
        return new PromptFactory();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.PROMPTS, Scope.VIDEO, config, (keys, chunk) -> List.of(key(keys, chunk)), this::follow)
                        .after(Step.FLOW)
                        .reading(config.prompts()));
    }

    /** The key of the shots covers the flow as well. */
    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return key(keys.video()).input(keys.shots().hex()).frames(chunk);
    }

    /** What everything of the stage depends on. */
    private StepKey key(VideoInfo video) {
        return StepKey.of(Step.PROMPTS.label(), VERSION)
                .input(video.source().prompts().orElseThrow().stored())
                .input(video.digest())
                .input(segmenter.identity());
    }

    @Override
    public boolean isRefinedBySam() {
        return false;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.PROMPTS;
    }

    @Override
    public Classes classes(ArtifactStore store) {
        StoredPrompts given =
                StoredPrompts.read(store, config.prompts().labels().orElseThrow());
        return new Classes(PipelineConfig.PROMPTS, given.classes());
    }

    @Override
    public Role role() {
        return new Role.KeepsGivenMasks(PromptProposer::withGivenMasks);
    }

    private static List<Track> withGivenMasks(
            List<Track> tracks, VideoInfo video, ArtifactStore store, MaskSpill spill, StepProgress progress) {
        try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
            return new GivenMasks(prompts, store).process(tracks, spill, progress.tally("frames combined"));
        }
    }

    /** Stores the records of all chunks. */
    private StepStats follow(VideoKeys keys, FrameRange all, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        VideoInfo video = keys.video();
        List<Integer> shots = new Shots(store, keys).starts();
        try (VideoMotion motions = new VideoMotion(keys.records(store, 0, keys::coarseFlow));
                VideoPrompts given = VideoPrompts.ofView(video, store, progress)) {
            ViewPrompts prompts = new ViewPrompts(given, View.ofView(video, store), WorkingFrames.of(video));
            StepProgress planned = progress.tally("frames with prompts read");
            Schedule schedule = new Schedule(
                    prompts, VideoIndex.seconds(video, store), shots, video.frames(), () -> planned.finished(0));
            if (config.outline().fullQuality()) {
                schedule.keyFrames.set(0, video.frames());
            }
            FollowedMasks followed =
                    new FollowedMasks(schedule, video, host, this, key(video).input(shots.toString()));
            double seconds = followed.process(progress);
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                CarriedBoxes carried = new CarriedBoxes(schedule, motions);
                StepProgress written = progress.counting("frames prompted", video.frames());
                for (FrameRange chunk : keys.chunks()) {
                    store.write(key(keys, chunk).hex(), out -> {
                        for (int frame = chunk.first(); frame < chunk.end(); frame++) {
                            Records.append(out, record(frame, schedule, carried, followed));
                        }
                    });
                    written.finished(chunk.end());
                }
                return new StepStats(Step.PROMPTS.label(), video.frames(), 0, seconds + time.seconds());
            }
        }
    }

    /** Each object of a frame once. Points are replaced by the mask that SAM made of them. */
    private static byte[] record(int frame, Schedule schedule, CarriedBoxes carried, FollowedMasks followed) {
        List<FrameObject> objects = new ArrayList<>();
        schedule.prompts.at(frame).stream()
                .filter(prompt -> prompt.points().isEmpty())
                .forEach(prompt -> objects.add(prompt.object()));
        objects.addAll(carried.at(frame));
        objects.addAll(followed.at(frame));
        Set<Identity> taken = new HashSet<>();
        objects.removeIf(object -> object.mask().area() == 0 || !taken.add(object.identity()));
        boolean partial = !schedule.keyFrames.get(frame);
        VideoInfo worked = schedule.prompts.worked;
        FrameObjects found = new FrameObjects(frame, worked.width(), worked.height(), objects, partial);
        return new KeyFrameCodec().encode(partial && objects.isEmpty() ? Optional.empty() : Optional.of(found));
    }
}
