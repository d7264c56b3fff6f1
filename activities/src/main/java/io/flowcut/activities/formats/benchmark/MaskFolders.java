package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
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
 * Palette PNGs, one a frame, in a folder for each video: DAVIS in all its layouts, and what flowcut writes. Where there
 * are pictures they say which frames there are (some of DAVIS have truth for the first frame alone); else the masks do.
 */
final class MaskFolders implements LabelledDataset {
    private final DavisFolders folders;
    private final List<LabelledVideo> videos = new ArrayList<>();

    MaskFolders(DavisFolders folders) {
        this.folders = folders;
        for (String name : folders.sequences()) {
            MaskFolder masks = masks(name);
            LabelMap first = masks.read(masks.files().values().iterator().next());
            videos.add(new LabelledVideo(
                    videos.size(),
                    name,
                    first.width(),
                    first.height(),
                    frames(name).size()));
        }
    }

    private MaskFolder masks(String name) {
        return new MaskFolder(folders.masks().resolve(name));
    }

    private Map<String, Path> frames(String name) {
        Map<String, Path> pictures = folders.pictures()
                .map(folder -> FrameFiles.of(folder.resolve(name)))
                .orElseGet(TreeMap::new);
        return pictures.isEmpty() ? FrameFiles.masks(folders.masks().resolve(name)) : pictures;
    }

    @Override
    public List<LabelledVideo> videos() {
        return List.copyOf(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return FrameFiles.names(video.name(), frames(video.name()));
    }

    @Override
    public Optional<Path> picture(LabelledVideo video, int frame) {
        if (folders.pictures().isEmpty()) {
            return Optional.empty();
        }
        List<Path> pictures = List.copyOf(
                FrameFiles.of(folders.pictures().get().resolve(video.name())).values());
        return frame < pictures.size() ? Optional.of(pictures.get(frame)) : Optional.empty();
    }

    @Override
    public void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        Map<Integer, List<TrackMask>> byLabel = new TreeMap<>();
        MaskFolder folder = masks(video.name());
        Map<String, Path> masks = FrameFiles.masks(folders.masks().resolve(video.name()));
        int frame = 0;
        for (String name : frames(video.name()).keySet()) {
            Path file = masks.remove(name);
            if (file != null) {
                addMasks(folder.read(file), frame, video, file, byLabel);
            }
            frame++;
        }
        if (!masks.isEmpty()) {
            throw badInput(masks.values().iterator().next().toString(), "there is no image of this name");
        }
        byLabel.forEach(
                (label, list) -> consumer.accept(new LabelledTrack(label, VisFile.FOREGROUND.id(), 1, false, list)));
    }

    private static void addMasks(
            LabelMap map, int frame, LabelledVideo video, Path file, Map<Integer, List<TrackMask>> byLabel) {
        if (map.width() != video.width() || map.height() != video.height()) {
            throw badInput(
                    file.toString(),
                    map.width() + "x" + map.height() + " among frames of " + video.width() + "x" + video.height());
        }
        map.objects()
                .forEach((label, mask) ->
                        byLabel.computeIfAbsent(label, key -> new ArrayList<>()).add(new TrackMask(frame, mask, 1)));
    }
}
