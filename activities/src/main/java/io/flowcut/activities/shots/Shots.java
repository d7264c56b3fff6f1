package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The shots of a video, under their key in a store. No track reaches over a cut, whichever proposer found its objects. */
public record Shots(ArtifactStore store, VideoKeys keys) {
    /** The name of the step that looks at a whole video, in statistics. */
    public static final String STEP = "objects";

    private static final int VERSION = 22;

    /** @param flow key of the flow of the whole video */
    public static StepKey key(StepKey flow) {
        return StepKey.of("shots", VERSION).input(flow.hex());
    }

    /** Finds and stores them, unless they are stored. */
    public StepStats find(Function<VideoInfo, FrameSource> videos, StepProgress progress) {
        StepKey key = keys.shots();
        int frames = keys.video().frames();
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            if (!keys.hasShots()) {
                return StepStats.timed(STEP, 0);
            }
            if (store.has(key.hex())) {
                return new StepStats(STEP, 0, frames, time.seconds());
            }
            StepProgress searched = progress.counting("frames searched for cuts", frames);
            List<Integer> shots;
            if (keys.hasFlow()) {
                shots = byFlow(searched);
            } else if (keys.hasColoursOfDetector()) {
                shots = byStoredColours(searched);
            } else {
                try (FrameSource source = videos.apply(keys.video())) {
                    shots = ShotChanges.withoutFlow(frames, t -> TokensStep.coloursOf(source.read(t)), searched);
                }
            }
            ByteBuffer starts = ByteBuffer.allocate(Integer.BYTES * shots.size());
            shots.forEach(starts::putInt);
            store.write(key.hex(), out -> Records.append(out, starts.array()));
            return new StepStats(STEP, frames, 0, time.seconds());
        }
    }

    private List<Integer> byFlow(StepProgress searched) {
        ShotChanges changes = new ShotChanges();
        try (VideoRecords records = new VideoRecords(store, keys, 0)) {
            for (int t = 0; t < keys.video().frames(); t++) {
                changes.add(records.flow(), records.tokens());
                searched.finished(t + 1);
            }
        }
        return changes.finish();
    }

    private List<Integer> byStoredColours(StepProgress searched) {
        ShotChanges changes = new ShotChanges();
        try (ChunkedRecords records = keys.records(store, 0, keys::tokens)) {
            for (int t = 0; t < keys.video().frames(); t++) {
                changes.add(FlowPair.NONE, FrameTokens.decode(records.next()));
                searched.finished(t + 1);
            }
        }
        return changes.finish();
    }

    /**
     * The first frame of each shot. One begins at each cut, and after each pause between photographs.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type LostArtifact when they are gone
     */
    public List<Integer> starts() {
        return IntStream.concat(
                        cuts().stream().mapToInt(Integer::intValue),
                        IntStream.of(VideoIndex.afterPauses(keys.video(), store)))
                .distinct()
                .sorted()
                .boxed()
                .toList();
    }

    /** The first frame, and those at which the image shows a cut. */
    public List<Integer> cuts() {
        if (!keys.hasShots()) {
            return List.of(0);
        }
        try (Records records = Records.open(store, keys.shots())) {
            IntBuffer starts = ByteBuffer.wrap(records.next()).asIntBuffer();
            return IntStream.range(0, starts.limit()).mapToObj(starts::get).toList();
        }
    }

    /** Shots of a video's view in frames of the whole video. */
    public static List<FrameRange> inWholeVideo(List<FrameRange> shots, VideoInfo video, ArtifactStore store) {
        View view = View.of(video, store);
        return shots.stream()
                .map(shot -> new FrameRange(
                        view.start(shot.first()),
                        shot.end() < view.frames()
                                ? view.start(shot.end())
                                : video.labelled().end()))
                .toList();
    }
}
