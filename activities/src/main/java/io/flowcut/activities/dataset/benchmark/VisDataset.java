package io.flowcut.activities.dataset.benchmark;

import io.flowcut.activities.dataset.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.dataset.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.dataset.vis.VisFile;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.TrackMask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A YouTube-VIS file, with the pictures beside it if they are there. */
final class VisDataset implements LabelledDataset {
    private final VisFile file;
    private final Optional<Path> pictures;
    /** Of each video its entries: one, or the parts of a long one. */
    private final List<List<VisFile.Video>> entries = new ArrayList<>();

    private final List<LabelledVideo> videos = new ArrayList<>();
    private final Map<Long, List<VisFile.Entry>> annotations;

    /** @param pictures folder that the names of frames are relative to */
    VisDataset(VisFile file, Optional<Path> pictures) {
        this.file = file;
        this.pictures = pictures;
        annotations = file.byVideo();
        for (VisFile.Video entry : file.videos().values()) {
            if (!goesOn(entry)) {
                entries.add(new ArrayList<>());
            }
            entries.get(entries.size() - 1).add(entry);
        }
        Set<String> names = new HashSet<>();
        for (List<VisFile.Video> parts : entries) {
            VisFile.Video first = parts.get(0);
            // Segments of one video lie in its folder all together.
            String name = FrameFiles.unique(first.name(), first.id(), names);
            int frames = parts.stream().mapToInt(VisFile.Video::length).sum();
            videos.add(new LabelledVideo(videos.size(), name, first.width(), first.height(), frames));
        }
    }

    /** Whether an entry is the next part of the video before it. */
    private boolean goesOn(VisFile.Video entry) {
        if (entries.isEmpty()) {
            return false;
        }
        List<VisFile.Video> before = entries.get(entries.size() - 1);
        VisFile.Video last = before.get(before.size() - 1);
        return entry.name().equals(last.name()) && entry.firstFrame() == last.firstFrame() + last.length();
    }

    @Override
    public List<VisFile.Category> categories() {
        return List.copyOf(file.categories().values());
    }

    @Override
    public Optional<String> namedBy() {
        return file.namedBy();
    }

    @Override
    public Set<Long> namedByPeople(LabelledVideo video) {
        return entries.get(video.index()).stream()
                .flatMap(part -> annotations.getOrDefault(part.id(), List.of()).stream())
                .filter(file::isNamedByPerson)
                .map(VisFile.Entry::trackId)
                .collect(Collectors.toSet());
    }

    @Override
    public List<LabelledVideo> videos() {
        return List.copyOf(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        List<String> names = entries.get(video.index()).stream()
                .flatMap(part -> file.fileNames(part).stream())
                .toList();
        return names.isEmpty() ? FrameFiles.numbered(video) : names;
    }

    @Override
    public Optional<Path> picture(LabelledVideo video, int frame) {
        return FrameFiles.find(pictures, frameNames(video).get(frame));
    }

    @Override
    public void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        for (VisFile.Video part : entries.get(video.index())) {
            int before = part.firstFrame() - entries.get(video.index()).get(0).firstFrame();
            for (VisFile.Entry annotation : annotations.getOrDefault(part.id(), List.of())) {
                List<Optional<Rle>> masks = file.masks(annotation, part);
                List<TrackMask> inFrames = new ArrayList<>();
                for (int frame = 0; frame < masks.size(); frame++) {
                    Optional<Rle> mask = masks.get(frame);
                    if (mask.isPresent()) {
                        inFrames.add(new TrackMask(before + frame, mask.get(), annotation.score()));
                    }
                }
                consumer.accept(new LabelledTrack(
                        annotation.trackId(),
                        annotation.categoryId(),
                        annotation.score(),
                        annotation.crowd(),
                        inFrames));
            }
        }
    }
}
