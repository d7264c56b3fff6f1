package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.CellTracking;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.LayeredMasks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ground truth or the predictions of one video.
 *
 * @param frames the numbers of the frames that it tells of, ascending; the first frame of a video is 1, unless a text file has a 0
 * @param detections those of a frame, by its number; none for an unknown one
 * @param names the names of the frames from the first on, without endings; empty for a text file
 * @param categories how many detections have each class, without those that are ignored; a text file gives numbers, and a dataset names
 * @param size null where nothing tells it
 * @param text whether it is a text file, which has no line for the frames without objects
 */
record Sequence(
        Path source,
        int[] frames,
        IntFunction<List<MotDetection>> detections,
        List<String> names,
        Map<String, Integer> categories,
        @Nullable FrameSize size,
        boolean masks,
        boolean text) {

    /** Label images, whose void pixels are an ignore region. */
    static Sequence ofMasks(Path folder) {
        MaskFolder masks = new MaskFolder(folder);
        List<String> files = masks.names();
        FrameSize size = masks.size();
        IntFunction<List<MotDetection>> detections = frame -> {
            LabelMap map = masks.read(files.get(frame - 1), size);
            List<MotDetection> found = new ArrayList<>();
            map.objects().forEach((id, mask) -> found.add(MotDetection.of(id, null, /* ignored= */ false, mask)));
            found.add(MotDetection.of(map.voidLabel(), null, /* ignored= */ true, map.mask(map.voidLabel())));
            return found;
        };
        return ofFrames(folder, ComputedList.of(files, CellTracking::numbered), Map.of(), size, detections);
    }

    private static Sequence ofFrames(
            Path source,
            List<String> names,
            Map<String, Integer> categories,
            FrameSize size,
            IntFunction<List<MotDetection>> detections) {
        int[] frames = IntStream.rangeClosed(1, names.size()).toArray();
        return new Sequence(source, frames, detections, names, categories, size, /* masks= */ true, /* text= */ false);
    }

    /** An output of FlowCut as the ground truth, which tells of its labelled frames alone. The pixels that were not labelled are an ignore region. */
    static Sequence ofOutput(Path source, LabelledDataset dataset, LabelledVideo video) {
        Sequence all = ofTracks(source, dataset, video, /* layered= */ true);
        int[] frames = IntStream.of(dataset.labelledFrames(video))
                .map(frame -> frame + 1)
                .toArray();
        List<MotDetection> unseen = Stream.ofNullable(dataset.coverage(video).ignored())
                .map(pixels -> MotDetection.of(LabelMap.VOID, null, /* ignored= */ true, pixels))
                .toList();
        return new Sequence(
                source,
                frames,
                frame -> Stream.concat(all.detections.apply(frame).stream(), unseen.stream())
                        .toList(),
                all.names,
                all.categories,
                all.size,
                /* masks= */ true,
                /* text= */ false);
    }

    /** @param layered whether masks hide each other as in the PNG and MOTS files of the same labels */
    static Sequence ofTracks(Path source, LabelledDataset dataset, LabelledVideo video, boolean layered) {
        Map<Integer, String> classes = dataset.categoryNames();
        List<LabelledTrack> tracks = dataset.tracks(video);
        tracks.sort(Comparator.comparingLong(LabelledTrack::id));
        MasksByFrame<LabelledTrack> masks = new MasksByFrame<>(tracks, LabelledTrack::masks);
        IntFunction<List<MotDetection>> detections = frame -> {
            List<MasksByFrame.Seen<LabelledTrack>> seen = frame < 1 ? List.of() : masks.at(frame - 1);
            List<Rle> whole = seen.stream().map(MasksByFrame.Seen::pixels).toList();
            List<Rle> visible = layered ? LayeredMasks.visible(whole) : whole;
            List<MotDetection> found = new ArrayList<>();
            for (int i = 0; i < seen.size(); i++) {
                LabelledTrack track = seen.get(i).track();
                if (visible.get(i).area() > 0) {
                    found.add(MotDetection.of(
                            track.id(), classes.get(track.category()), /* ignored= */ false, visible.get(i)));
                }
            }
            return found;
        };
        List<String> names =
                ComputedList.of(dataset.frameNames(video), file -> CellTracking.numbered(Location.stemOfPath(file)));
        Map<String, Integer> categories = new HashMap<>();
        for (LabelledTrack track : tracks) {
            String name = classes.get(track.category());
            if (name != null) {
                categories.merge(name, track.masks().size(), Integer::sum);
            }
        }
        return ofFrames(source, names, categories, new FrameSize(video.width(), video.height()), detections);
    }

    int first() {
        return frames.length == 0 ? 1 : frames[0];
    }

    int last() {
        return frames.length == 0 ? 0 : frames[frames.length - 1];
    }
}
