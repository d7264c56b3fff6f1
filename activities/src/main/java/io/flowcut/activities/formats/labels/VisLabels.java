package io.flowcut.activities.formats.labels;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** YouTube-VIS JSON, which FlowCut's own annotations.json is too. */
record VisLabels(LabelFile source, VisFile file) implements LabelReader {
    VisLabels(LabelFile source) {
        this(source, VisFile.open(source.path()));
    }

    @Override
    public List<String> classes() {
        return file.categories().values().stream().map(VisFile.Category::name).toList();
    }

    @Override
    public void read(LabelSink sink) {
        for (VisFile.Video video : file.videos().values()) {
            List<String> names = file.fileNames(video);
            IntFunction<Label.Image> images = frame -> names.isEmpty()
                    ? new Label.Image(video.name(), video.firstFrame() + frame, video.width(), video.height())
                    : Label.Image.named(names.get(frame), video.width(), video.height());
            IntStream.range(0, video.length()).forEach(frame -> sink.accept(source, Label.of(images.apply(frame))));
            for (VisFile.Entry track : file.annotationsOf(video)) {
                VisFile.Category category =
                        Objects.requireNonNull(file.categories().get(track.categoryId()));
                List<Optional<Rle>> masks = file.unreadMasks(track, video);
                for (int frame = 0; frame < masks.size(); frame++) {
                    Shape shape = masks.get(frame).map(Shape::of).orElse(null);
                    if (shape != null && track.crowd()) {
                        sink.leaveOut("crowds");
                        shape = shape.ignored();
                    }
                    if (shape != null) {
                        sink.accept(source, new Label(images.apply(frame), track.trackId(), category.name(), shape));
                    }
                }
            }
        }
    }
}
