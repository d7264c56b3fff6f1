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
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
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
        return process(video, output, name -> Optional.empty(), progress);
    }

    /** @param earlier the file of a name that the labels had before a correction, which most often leaves it as it is */
    public int process(
            VideoResult video, OutputFolder output, Function<String, Optional<byte[]>> earlier, StepProgress progress) {
        List<String> frameNames = names.of(video.info());
        String folder = OutputNames.MASKS + "/" + SafeNames.require(video.videoId(), "video id") + "/";
        output.tidy(OutputNames.MASKS + "/" + video.videoId());
        LabelledFrames labelled = video.info().labelled();
        StepProgress written = progress.counting("masks written", labelled.count());
        try (MaskSpill spill = MaskSpill.beside(store, progress)) {
            LayeredMasks masks = new LayeredMasks(
                    video.info().width(),
                    video.info().height(),
                    VideoTracks.read(store, video, spill).tracks().stream()
                            .filter(track -> track.id() <= MAX_ID)
                            .map(track -> new LayeredMasks.Layer(track.id(), track.masks()))
                            .toList());
            LastImage last = new LastImage();
            Map<String, byte[]> batch = new LinkedHashMap<>();
            for (int i = 0; i < labelled.count(); i++) {
                String name = folder + frameNames.get(labelled.frame(i)) + ".png";
                batch.put(name, last.encode(masks.paint(labelled.frame(i)), () -> earlier.apply(name)));
                if (batch.size() == BATCH || i + 1 == labelled.count()) {
                    output.writeAll(batch);
                    batch.clear();
                }
                written.finished(i + 1);
            }
        }
        return labelled.count();
    }

    /** Most frames of an idle camera have the labels of the one before. */
    private static final class LastImage {
        private byte[] labels = new byte[0];
        private byte @Nullable [] high;
        private byte[] file = new byte[0];

        byte[] encode(LabelMap map, Supplier<Optional<byte[]>> earlier) {
            if (!Arrays.equals(map.labels(), labels) || !Arrays.equals(map.high(), high)) {
                labels = map.labels().clone();
                high = map.high() == null ? null : map.high().clone();
                file = PalettePng.encode(map, earlier.get().orElse(new byte[0]));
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
