package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.TrackMask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Palette PNGs, one a frame, in a folder for each video: DAVIS in all its layouts, and what FlowCut writes. Where there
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

    private static Map<String, Path> frames(Clip clip) {
        Map<String, Path> images = clip.frames();
        return images.isEmpty() ? FrameFiles.masks(clip.masks()) : images;
    }

    @Override
    public List<LabelledVideo> videos() {
        return List.copyOf(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return frames(clips.get(video.index())).values().stream()
                .map(file -> video.name() + "/" + file.getFileName())
                .toList();
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        return clips.get(video.index()).frames().values().stream().skip(frame).findFirst();
    }

    @Override
    public void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        Clip clip = clips.get(video.index());
        Map<Integer, List<TrackMask>> byLabel = new TreeMap<>();
        MaskFolder folder = new MaskFolder(clip.masks());
        Map<String, Path> unread = FrameFiles.masks(clip.masks());
        List<String> names = List.copyOf(frames(clip).keySet());
        for (int i = 0; i < names.size(); i++) {
            int frame = i;
            Path file = unread.remove(names.get(frame));
            if (file != null) {
                LabelMap map = folder.read(file, new FrameSize(video.width(), video.height()));
                map.objects()
                        .forEach((label, mask) -> byLabel.computeIfAbsent(label, key -> new ArrayList<>())
                                .add(new TrackMask(frame, mask, 1)));
            }
        }
        if (!unread.isEmpty()) {
            throw badInput(unread.values().iterator().next(), "there is no image of this name");
        }
        byLabel.forEach((label, masks) -> consumer.accept(new LabelledTrack(label, VisFile.FOREGROUND.id(), 1, masks)));
    }
}
