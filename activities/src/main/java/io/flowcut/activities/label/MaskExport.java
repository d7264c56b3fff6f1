package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StoredJson;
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
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;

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

    /** Images from one checkpoint to the next. */
    static final int CHECKPOINT = 4 * BATCH;

    /** @param tracks the digest of those that the images show; a correction may come between two attempts */
    private record Checkpoint(String tracks, int images) {}

    /**
     * Writes the images of a video, in place of earlier ones.
     *
     * @param progress is told the finished frames, and the pages of a long video's masks
     * @return number of images
     */
    public int process(VideoResult video, OutputFolder output, StepProgress progress) {
        return process(video, output, name -> Optional.empty(), progress);
    }

    /** @param earlier the file of a name that the labels had before a correction, which most often leaves it as it is */
    public int process(
            VideoResult video, OutputFolder output, Function<String, Optional<byte[]>> earlier, StepProgress progress) {
        return write(video, output, earlier, 0, images -> {}, progress);
    }

    /**
     * Writes the images of a video from where an earlier attempt left its last checkpoint.
     *
     * @param task the same for all attempts at this export, and for no other
     */
    void resume(String task, VideoResult video, OutputFolder output, StepProgress progress) {
        String key = new Sha256().text("export").text(task).hex();
        String tracks = video.tracks().sha256();
        Optional<Checkpoint> last =
                progress.attempt() > 1 ? StoredJson.find(store, key, Checkpoint.class) : Optional.empty();
        int first = last.filter(one -> one.tracks().equals(tracks))
                .map(Checkpoint::images)
                .orElse(0);
        if (last.isPresent() && first == 0) {
            store.remove(key);
        }
        write(
                video,
                output,
                name -> Optional.empty(),
                first,
                images -> {
                    StoredJson.keep(store, key, new Checkpoint(tracks, images));
                    progress.stored();
                },
                progress);
    }

    private int write(
            VideoResult video,
            OutputFolder output,
            Function<String, Optional<byte[]>> earlier,
            int first,
            IntConsumer checkpoint,
            StepProgress progress) {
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
            byte[] before = new byte[0];
            byte[] highBefore = null;
            byte[] file = before;
            Map<String, byte[]> batch = new LinkedHashMap<>();
            for (int i = first; i < labelled.count(); i++) {
                String name = folder + frameNames.get(labelled.frame(i)) + ".png";
                LabelMap map = masks.paint(labelled.frame(i));
                // Most frames of an idle camera have the labels of the one before.
                if (!Arrays.equals(map.labels(), before) || !Arrays.equals(map.high(), highBefore)) {
                    before = map.labels().clone();
                    highBefore = map.high() == null ? null : map.high().clone();
                    file = PalettePng.encode(map, earlier.apply(name).orElse(new byte[0]));
                }
                batch.put(name, file);
                if (batch.size() == BATCH || i + 1 == labelled.count()) {
                    output.writeAll(batch);
                    batch.clear();
                }
                if ((i + 1) % CHECKPOINT == 0) {
                    checkpoint.accept(i + 1);
                }
                written.finished(i + 1);
            }
        }
        return labelled.count();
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
