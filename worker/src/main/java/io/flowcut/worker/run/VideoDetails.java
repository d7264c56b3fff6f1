package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What run.json says of each video beyond its outcome. That may take a request for each, so it is collected in one pass. */
final class VideoDetails {
    /** By the ids of the videos that have any. They are deflated, since each of 100,000 videos may have a region. */
    private final Map<String, byte[]> ignored = new HashMap<>();

    private final Map<String, List<FrameRange>> complete = new HashMap<>();

    private VideoDetails() {}

    static VideoDetails of(
            ArtifactRef outcomes,
            Function<VideoInfo, List<FrameRange>> completeFrames,
            ArtifactStore store,
            StepProgress progress) {
        Iterable<VideoResult> labelled = new Outcomes(store).labelled(outcomes);
        StepProgress described = progress.tally("videos described");
        VideoDetails all = new VideoDetails();
        for (VideoResult video : Outcomes.prefetched(store, labelled, one -> Coverage.reads(one.info()))) {
            all.add(video.videoId(), Coverage.of(video.info(), store).ignored(), completeFrames.apply(video.info()));
            described.finished(0);
        }
        return all;
    }

    private void add(String id, @Nullable Rle pixels, List<FrameRange> frames) {
        if (pixels != null) {
            ignored.put(id, Deflated.encode(Deflated.FAST, out -> out.write(Json.bytes(pixels))));
        }
        if (!frames.isEmpty()) {
            complete.put(id, frames);
        }
    }

    /** As {@link Coverage#ignored}. */
    @Nullable
    Rle ignored(VideoResult video) {
        byte[] deflated = ignored.get(video.videoId());
        return deflated == null
                ? null
                : Deflated.decode("ignored pixels", deflated, in -> Json.own(in.readAllBytes(), Rle.class));
    }

    /** The frames in which no object is missing. */
    List<FrameRange> complete(VideoResult video) {
        return complete.getOrDefault(video.videoId(), List.of());
    }
}
