package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One video of a dataset, or all of them with one kind of objects, or both. */
public final class DatasetPart implements LabelledDataset {
    private final LabelledDataset all;
    private final Optional<LabelledVideo> single;
    private final boolean classes;
    private final Map<String, SourceVideo> sources;

    /**
     * @param video name of the only video; empty: all are wanted
     * @param classes whether kinds of objects are told apart
     * @param sources what run.json says of the videos, by their names
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when there is no such video
     */
    public DatasetPart(LabelledDataset all, Optional<String> video, boolean classes, Map<String, SourceVideo> sources) {
        this.sources = sources;
        this.all = all;
        this.classes = classes;
        single = video.map(name -> all.videos().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> badInput(name, "no video of the dataset has this name")));
    }

    @Override
    public List<VisFile.Category> categories() {
        return classes ? all.categories() : List.of(VisFile.FOREGROUND);
    }

    @Override
    public Optional<String> namedBy() {
        return all.namedBy().filter(model -> classes);
    }

    @Override
    public List<LabelledVideo> videos() {
        return single.map(video ->
                        List.of(new LabelledVideo(0, video.name(), video.width(), video.height(), video.frames())))
                .orElseGet(all::videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return all.frameNames(single.orElse(video));
    }

    @Override
    public Coverage coverage(LabelledVideo video) {
        return Optional.ofNullable(sources.get(video.name()))
                .filter(source -> source.frames() == video.frames())
                .map(SourceVideo::coverage)
                .orElseGet(() -> all.coverage(single.orElse(video)));
    }

    @Override
    public Optional<Path> picture(LabelledVideo video, int frame) {
        return all.picture(single.orElse(video), frame);
    }

    @Override
    public void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        all.tracks(
                single.orElse(video),
                track -> consumer.accept(new LabelledTrack(
                        track.id(),
                        classes ? track.category() : VisFile.FOREGROUND.id(),
                        track.score(),
                        track.crowd(),
                        track.masks())));
    }
}
