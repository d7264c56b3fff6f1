package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.FrameRunner;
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
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The objects of the key frames of a whole video, from its prompts: as they were given, as boxes that were carried there, or as masks that SAM followed. */
public final class PromptStep {
    /** To be raised whenever the same prompts and frames give other objects. */
    private static final int VERSION = 2;

    private final VideoInfo video;
    private final Tools tools;

    /**
     * @param frames opens the view
     * @param sam the name of that model
     */
    public record Tools(
            ArtifactStore store, FrameRunner runner, Supplier<FrameSource> frames, ModelRuntime runtime, String sam) {}

    /** @param video the view of a video with prompts */
    public PromptStep(VideoInfo video, Tools tools) {
        this.video = video;
        this.tools = tools;
    }

    /**
     * What everything of the step depends on.
     *
     * @param sam identity of the network
     */
    public static StepKey key(VideoInfo video, String sam) {
        return StepKey.of(Plan.Step.PROMPTS.label(), VERSION)
                .input(video.source().prompts().orElseThrow().stored())
                .input(video.digest())
                .input(sam);
    }

    /** @param shots covers the flow as well */
    public static StepKey key(StepKey base, StepKey shots, FrameRange chunk) {
        return base.input(shots.hex()).frames(chunk);
    }

    /**
     * Stores the records of all chunks.
     *
     * @param motions of the view from its first frame
     */
    public StepStats process(
            StepKey key,
            Function<FrameRange, StepKey> keyOfChunk,
            List<FrameRange> chunks,
            List<Integer> shots,
            VideoMotion motions,
            StepProgress progress) {
        ArtifactStore store = tools.store();
        VideoInfo worked = WorkingFrames.of(video);
        try (VideoPrompts given = new VideoPrompts(VideoIndex.whole(video, store), store, progress)) {
            ViewPrompts prompts = new ViewPrompts(given, View.ofView(video, store), worked);
            StepProgress planned = progress.tally("frames with prompts read");
            Schedule schedule = new Schedule(
                    prompts, VideoIndex.seconds(video, store), shots, video.frames(), () -> planned.finished(0));
            FollowedMasks followed = new FollowedMasks(prompts, schedule, tools, worked, key.input(shots.toString()));
            double seconds = followed.process(progress);
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                CarriedBoxes carried = new CarriedBoxes(prompts, schedule, motions);
                KeyFrameCodec codec = new KeyFrameCodec();
                StepProgress written = progress.counting("frames prompted", video.frames());
                for (FrameRange chunk : chunks) {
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
                    store.write(keyOfChunk.apply(chunk).hex(), out -> {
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
