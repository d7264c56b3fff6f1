package io.flowcut.activities.training.sampling;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.stream.IntStream;

/** Divides videos into the parts that a sample may take, and describes each by its middle frame. It decodes little else. */
record Candidates(Storage storage, StepProgress progress) {

    /** To be raised when the same frames get other descriptors. */
    private static final int VERSION = 1;

    /** The labelled frames of a part: enough for a model of the background, and for tracks that show their steadiness. */
    private static final int FRAMES = 240;

    /** Leaves room for the number of a frame in the longest id. */
    private static final int LONGEST_ID = 100;

    /** @param time its place in its video, from 0 to 1 */
    record Candidate(String id, String videoId, FrameRange frames, double time, Embedding descriptor) {}

    /**
     * At most so many parts that do not overlap. A video that is too short for two is one.
     *
     * @throws FlowCutException of type BadInput when the video cannot be read
     */
    List<Candidate> of(VideoSource video, int most) {
        VideoProber prober = new VideoProber(storage);
        LabelledFrames labelled = prober.length(video).labelled();
        int frames = labelled.count();
        int count = Math.max(1, Math.min(most, frames / FRAMES));
        int[] middles = IntStream.range(0, count)
                .map(i -> (int) ((2L * i + 1) * frames / (2L * count)))
                .toArray();
        VideoInfo info = prober.probe(video.with(video.settings().between(labelled.first(), labelled.first() + 1)));
        Embedding[] descriptors =
                describe(info, IntStream.of(middles).map(labelled::frame).toArray());
        String id = video.videoId();
        if (count == 1) {
            return List.of(new Candidate(id, id, new FrameRange(labelled.first(), labelled.end()), 0, descriptors[0]));
        }
        String stem = id.length() <= LONGEST_ID
                ? id
                : id.substring(0, LONGEST_ID) + Sha256.of(id).substring(0, 8);
        return IntStream.range(0, count)
                .mapToObj(i -> {
                    int first = labelled.frame(middles[i] - FRAMES / 2);
                    FrameRange range = new FrameRange(first, labelled.frame(middles[i] + FRAMES / 2 - 1) + 1);
                    return new Candidate(
                            stem + ".from-" + first, id, range, (double) middles[i] / frames, descriptors[i]);
                })
                .toList();
    }

    private Embedding[] describe(VideoInfo video, int[] frames) {
        Box region = video.footage().region();
        String key = StepKey.of("frame descriptors", VERSION)
                .input(video.digest())
                .input(Json.text(List.of(region, frames)))
                .hex();
        return StoredJson.computeIfAbsent(storage.artifacts(), key, Embedding[].class, () -> {
            FrameSize size = new FrameSize(region.width(), region.height()).within(FrameDescriptor.SIDE);
            Embedding[] descriptors = new Embedding[frames.length];
            try (FrameSource source = VideoIndex.open(video, storage)) {
                for (int i = 0; i < frames.length; i++) {
                    // A damaged file may have fewer frames than were counted.
                    RgbImage image = source.read(Math.min(frames[i], video.frames() - 1));
                    descriptors[i] = FrameDescriptor.of(image.cut(region).resized(size.width(), size.height()));
                    progress.finished(i);
                }
            }
            return descriptors;
        });
    }
}
