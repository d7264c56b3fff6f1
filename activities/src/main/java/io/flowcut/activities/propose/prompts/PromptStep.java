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
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The objects of the key frames of a whole video, from its prompts: as they were given, as boxes that were carried there, or as masks that SAM followed. */
record PromptStep(VideoKeys keys, Host host, ModelRuntime runtime, KeyFrameSegmenter segmenter) {
    /** To be raised whenever the same prompts and frames give other objects. */
    private static final int VERSION = 2;

    /**
     * What everything of the step depends on.
     *
     * @param sam identity of the network
     */
    private static StepKey key(VideoInfo video, String sam) {
        return StepKey.of(Plan.Step.PROMPTS.label(), VERSION)
                .input(video.source().prompts().orElseThrow().stored())
                .input(video.digest())
                .input(sam);
    }

    /** The key of the shots covers the flow as well. */
    static StepKey key(VideoKeys keys, String sam, FrameRange chunk) {
        return key(keys.video(), sam).input(keys.shots().hex()).frames(chunk);
    }

    /** Stores the records of all chunks. */
    StepStats process(StepProgress progress) {
        ArtifactStore store = host.store();
        VideoInfo video = keys.video();
        String sam = segmenter.identity();
        StepKey key = key(video, sam);
        List<Integer> shots = new Shots(store, keys).starts();
        VideoInfo worked = WorkingFrames.of(video);
        try (VideoMotion motions = new VideoMotion(keys.records(store, 0, keys::coarseFlow));
                VideoPrompts given = new VideoPrompts(VideoIndex.whole(video, store), store, progress)) {
            ViewPrompts prompts = new ViewPrompts(given, View.ofView(video, store), worked);
            StepProgress planned = progress.tally("frames with prompts read");
            Schedule schedule = new Schedule(
                    prompts, VideoIndex.seconds(video, store), shots, video.frames(), () -> planned.finished(0));
            FollowedMasks followed = new FollowedMasks(prompts, schedule, this, worked, key.input(shots.toString()));
            double seconds = followed.process(progress);
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                CarriedBoxes carried = new CarriedBoxes(prompts, schedule, motions);
                KeyFrameCodec codec = new KeyFrameCodec();
                StepProgress written = progress.counting("frames prompted", video.frames());
                for (FrameRange chunk : keys.chunks()) {
                    List<byte[]> records = new ArrayList<>();
                    for (int frame = chunk.first(); frame < chunk.end(); frame++) {
                        List<FrameObject> objects = objects(prompts.at(frame), carried.at(frame), followed.at(frame));
                        boolean partial = !schedule.keyFrames().get(frame);
                        records.add(codec.encode(
                                partial && objects.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(new FrameObjects(
                                                frame, worked.width(), worked.height(), objects, partial))));
                    }
                    store.write(key(keys, sam, chunk).hex(), out -> {
                        for (byte[] record : records) {
                            Records.append(out, record);
                        }
                    });
                    written.finished(chunk.end());
                }
                return new StepStats(key.step(), video.frames(), 0, seconds + time.seconds());
            }
        }
    }

    /** Each object once. Points are replaced by the mask that SAM made of them. */
    private static List<FrameObject> objects(
            List<ViewPrompts.Prompt> given, List<FrameObject> carried, List<FrameObject> followed) {
        Set<Identity> taken = new HashSet<>();
        return Stream.of(
                        given.stream()
                                .filter(prompt -> prompt.points().isEmpty())
                                .map(ViewPrompts.Prompt::object),
                        carried.stream(),
                        followed.stream())
                .flatMap(some -> some)
                .filter(object -> object.mask().area() > 0 && taken.add(object.identity()))
                .toList();
    }
}
