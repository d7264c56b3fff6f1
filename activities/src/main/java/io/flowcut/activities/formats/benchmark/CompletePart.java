package io.flowcut.activities.formats.benchmark;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The frames of a dataset that a person marked as complete, in the videos that have some. */
public final class CompletePart implements LabelledDataset {
    private final LabelledDataset all;
    private final List<LabelledVideo> videos = new ArrayList<>();
    private final List<LabelledVideo> originals = new ArrayList<>();
    private final List<List<FrameRange>> complete = new ArrayList<>();

    /** @param sources what run.json says of the videos, by their names */
    public CompletePart(LabelledDataset all, Map<String, SourceVideo> sources) {
        this.all = all;
        for (LabelledVideo video : all.videos()) {
            SourceVideo source = sources.get(video.name());
            if (source != null && !source.complete().isEmpty()) {
                videos.add(
                        new LabelledVideo(videos.size(), video.name(), video.width(), video.height(), video.frames()));
                originals.add(video);
                complete.add(source.complete());
            }
        }
    }

    @Override
    public List<VisFile.Category> categories() {
        return all.categories();
    }

    @Override
    public Optional<String> namedBy() {
        return all.namedBy();
    }

    @Override
    public List<LabelledVideo> videos() {
        return videos;
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return all.frameNames(originals.get(video.index()));
    }

    @Override
    public Coverage coverage(LabelledVideo video) {
        return all.coverage(originals.get(video.index()));
    }

    @Override
    public int[] labelledFrames(LabelledVideo video) {
        return coverage(video)
                .frames()
                .frames()
                .filter(frame -> Coverage.has(complete.get(video.index()), frame))
                .toArray();
    }

    @Override
    public Optional<Path> picture(LabelledVideo video, int frame) {
        return all.picture(originals.get(video.index()), frame);
    }

    @Override
    public void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        all.tracks(originals.get(video.index()), track -> {
            List<TrackMask> masks = track.masks().stream()
                    .filter(mask -> Coverage.has(complete.get(video.index()), mask.frame()))
                    .toList();
            if (!masks.isEmpty()) {
                consumer.accept(new LabelledTrack(track.id(), track.category(), track.score(), track.crowd(), masks));
            }
        });
    }
}
