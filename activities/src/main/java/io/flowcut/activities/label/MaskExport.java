package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The masks of a video as one palette PNG a labelled frame, {@code masks/VIDEO/FRAME.png}: the index of a pixel is the id of
 * its track, where masks overlap as {@link LayeredMasks} has it. A video with an id above 254 has grey images of 16 bits.
 * Tracks with an id above {@link #MAX_ID} are left out; ids are given out best first.
 */
public record MaskExport(ArtifactStore store, FrameNames names) {
    /** The highest track id that an image can show. */
    public static final int MAX_ID = LayeredMasks.MAX_LABEL;

    /** Images that are written together. */
    private static final int BATCH = 128;

    /**
     * Writes the images of a video, in place of earlier ones.
     *
     * @param progress is told the finished frames
     * @return number of images
     */
    public int process(VideoResult video, OutputFolder output, StepProgress progress) {
        output.tidy(folder(video));
        try (MaskSpill spill = MaskSpill.beside(store, progress)) {
            return write(video, layers(video, spill), frame -> true, output, progress);
        }
    }

    /**
     * Writes only the images whose pixels differ from those of other tracks of the same video.
     *
     * @return number of images
     */
    public int processChanges(VideoResult video, VideoResult earlier, OutputFolder output, StepProgress progress) {
        try (MaskSpill spill = MaskSpill.beside(store, progress)) {
            LayeredMasks masks = layers(video, spill);
            LayeredMasks before = layers(earlier, spill);
            return write(video, masks, frame -> masks.differs(before, frame), output, progress);
        }
    }

    private static String folder(VideoResult video) {
        return OutputNames.MASKS + "/" + SafeNames.require(video.videoId(), "video id");
    }

    private LayeredMasks layers(VideoResult video, MaskSpill spill) {
        return new LayeredMasks(
                video.info().width(),
                video.info().height(),
                VideoTracks.read(store, video, spill).tracks().stream()
                        .filter(track -> track.id() <= MAX_ID)
                        .map(track -> new LayeredMasks.Layer(track.id(), track.masks()))
                        .toList());
    }

    private int write(
            VideoResult video, LayeredMasks masks, IntPredicate wanted, OutputFolder output, StepProgress progress) {
        List<String> frameNames = names.of(video.info());
        String folder = folder(video) + "/";
        LabelledFrames labelled = video.info().labelled();
        StepProgress written = progress.counting("masks written", labelled.count());
        LastImage last = new LastImage();
        Map<String, byte[]> batch = new LinkedHashMap<>();
        int images = 0;
        for (int i = 0; i < labelled.count(); i++) {
            int frame = labelled.frame(i);
            if (wanted.test(frame)) {
                batch.put(folder + frameNames.get(frame) + ".png", last.encode(masks.paint(frame)));
                images++;
            }
            if (batch.size() == BATCH || i + 1 == labelled.count()) {
                output.writeAll(batch);
                batch.clear();
            }
            written.finished(i + 1);
        }
        return images;
    }

    /** Most frames of an idle camera have the labels of the one before. */
    private static final class LastImage {
        private byte[] labels = new byte[0];
        private byte @Nullable [] high;
        private byte[] file = new byte[0];

        byte[] encode(LabelMap map) {
            if (!Arrays.equals(map.labels(), labels) || !Arrays.equals(map.high(), high)) {
                labels = map.labels().clone();
                high = map.high() == null ? null : map.high().clone();
                file = PalettePng.encode(map);
            }
            return file;
        }
    }

    /** Deletes what lies among the masks of a video and is none of them, such as the last frames of a longer video of its id. */
    void deleteOthers(VideoInfo video, OutputFolder output) {
        ToIntFunction<String> frames = FrameNames.index(names.of(video));
        output.keepOnly(
                OutputNames.MASKS + "/" + video.source().videoId(),
                file -> file.endsWith(".png")
                        && video.labelled()
                                .contains(frames.applyAsInt(file.substring(0, file.length() - ".png".length()))));
    }
}
