package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.dataset.vis.VisFile;
import io.flowcut.activities.mask.Rle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** YouTube-VIS JSON, which FlowCut's own annotations.json is too. */
public record VisLabels(VisFile file) implements LabelReader {
    @Override
    public String format() {
        return "YouTube-VIS JSON";
    }

    @Override
    public Optional<Path> json() {
        return Optional.of(Path.of(file.toString()));
    }

    @Override
    public List<String> classes() {
        return file.categories().values().stream().map(VisFile.Category::name).toList();
    }

    @Override
    public void read(Consumer<Label> sink) {
        Map<Long, List<VisFile.Entry>> annotations = file.byVideo();
        for (VisFile.Video video : file.videos().values()) {
            List<String> names = file.fileNames(video);
            IntFunction<Label.Image> images = frame -> names.isEmpty()
                    ? new Label.Image(video.name(), video.firstFrame() + frame, video.width(), video.height())
                    : Label.Image.named(names.get(frame), video.width(), video.height());
            IntStream.range(0, video.length()).forEach(frame -> sink.accept(Label.of(images.apply(frame))));
            for (VisFile.Entry track : annotations.getOrDefault(video.id(), List.of())) {
                String category = Objects.requireNonNull(file.categories().get(track.categoryId()))
                        .name();
                List<Optional<Rle>> masks = file.unreadMasks(track, video);
                IntStream.range(0, masks.size())
                        .forEach(frame -> masks.get(frame)
                                .map(mask -> new Shape(
                                        track.crowd() ? Shape.Kind.IGNORED : Shape.Kind.MASK, List.of(), mask))
                                .ifPresent(shape ->
                                        sink.accept(new Label(images.apply(frame), track.trackId(), category, shape))));
            }
        }
    }
}
