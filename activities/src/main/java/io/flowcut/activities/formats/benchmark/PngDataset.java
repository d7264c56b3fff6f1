package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Label images, a {@link MaskFolder} for each video: DAVIS in all its layouts, the Cell Tracking Challenge, and what FlowCut writes. Where there
 * are images, they say which frames there are, since some of DAVIS has ground truth for the first frame alone.
 */
final class PngDataset implements LabelledDataset {

    private final List<Clip> clips;
    private final List<LabelledVideo> videos = new ArrayList<>();

    PngDataset(List<Clip> clips) {
        this.clips = clips;
        for (Clip clip : clips) {
            FrameSize size = new MaskFolder(clip.masks()).size();
            int frames = frames(clip).size();
            videos.add(new LabelledVideo(videos.size(), clip.name(), size.width(), size.height(), frames));
        }
    }

    /** The file of each frame by its name; for a page of a stack, the name that it would have. */
    private static Map<String, String> frames(Clip clip) {
        Map<String, String> frames = new LinkedHashMap<>();
        clip.frames().forEach((name, file) -> frames.put(name, Location.of(file).name()));
        if (frames.isEmpty()) {
            MaskFolder masks = new MaskFolder(clip.masks());
            for (String name : masks.names()) {
                String file = masks.file(name).getFileName().toString();
                frames.put(name, Tiff.isNamedLikeOne(file) ? name + ".png" : file);
            }
        }
        return frames;
    }

    @Override
    public List<LabelledVideo> videos() {
        return List.copyOf(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return frames(clips.get(video.index())).values().stream()
                .map(file -> video.name() + "/" + file)
                .toList();
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        return clips.get(video.index()).frames().values().stream().skip(frame).findFirst();
    }

    @Override
    public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
        Clip clip = clips.get(video.index());
        Map<Integer, List<TrackMask>> byLabel = new TreeMap<>();
        MaskFolder folder = new MaskFolder(clip.masks());
        FrameSize size = new FrameSize(video.width(), video.height());
        Set<String> unread = new LinkedHashSet<>(folder.names());
        List<String> names = List.copyOf(frames(clip).keySet());
        names.forEach(unread::remove);
        if (!unread.isEmpty()) {
            throw badInput(folder.file(unread.iterator().next()), "there is no image of this name");
        }
        record Frame(int index, Map<Integer, Rle> objects) {}
        IntStream.range(0, names.size())
                .filter(i -> folder.has(names.get(i)))
                .boxed()
                .gather(Parallel.mapOnAllCores(
                        (long) size.width() * size.height(),
                        i -> new Frame(i, folder.read(names.get(i), size).objects())))
                .forEach(frame -> frame.objects()
                        .forEach((label, mask) -> byLabel.computeIfAbsent(label, _ -> new ArrayList<>())
                                .add(new TrackMask(frame.index(), mask, 1))));
        Map<Long, Long> parents = new HashMap<>();
        for (String name : CellTracking.LISTS) {
            Location list = Location.of(clip.masks().resolve(name));
            Optional<String> text = DiskFiles.FAST.read(list).map(bytes -> TextFile.text(list.toString(), bytes));
            text.ifPresent(lines -> parents.putAll(CellTracking.parents(list.toString(), lines)));
        }
        parents.values().removeIf(parent -> !byLabel.containsKey(parent.intValue()));
        List<LabelledTrack> tracks = new ArrayList<>();
        byLabel.forEach((label, masks) -> tracks.add(new LabelledTrack(
                label, VisFile.FOREGROUND.id(), 1, /* crowd= */ false, masks, parents.getOrDefault((long) label, 0L))));
        return tracks;
    }
}
