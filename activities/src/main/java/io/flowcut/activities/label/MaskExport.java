package io.flowcut.activities.label;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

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
        Map<String, List<Map.Entry<Integer, Rle>>> batch = new LinkedHashMap<>();
        int images = 0;
        for (int i = 0; i < labelled.count(); i++) {
            int frame = labelled.frame(i);
            if (wanted.test(frame)) {
                batch.put(folder + frameNames.get(frame) + ".png", masks.masks(frame));
                images++;
            }
            if (batch.size() == BATCH || i + 1 == labelled.count()) {
                output.writeAll(encode(batch, masks, video.info()));
                batch.clear();
            }
            written.finished(i + 1);
        }
        return images;
    }

    /** Encodes images on all cores. Most frames of an idle camera have the same masks, which are encoded once. */
    private static Map<String, byte[]> encode(
            Map<String, List<Map.Entry<Integer, Rle>>> batch, LayeredMasks layers, VideoInfo video) {
        Map<List<Map.Entry<Integer, Rle>>, byte[]> files = new ConcurrentHashMap<>();
        Parallel.onAllCores(
                Set.copyOf(batch.values()),
                2L * video.width() * video.height(),
                masks -> files.put(masks, PalettePng.encode(layers.paintCopy(masks))));
        return new LinkedHashMap<>(Maps.transformValues(batch, masks -> Objects.requireNonNull(files.get(masks))));
    }
}
