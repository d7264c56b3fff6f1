package io.flowcut.activities.formats.labels;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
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
        boolean hasConfidences = file.annotations().stream().anyMatch(track -> track.score() != 1);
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
                IntToDoubleFunction scores = file.maskScores(track, video);
                boolean byPerson = !hasConfidences || file.isChecked(track);
                for (int frame = 0; frame < masks.size(); frame++) {
                    Shape shape = masks.get(frame).map(Shape::of).orElse(null);
                    if (shape != null && track.crowd()) {
                        sink.leaveOut("crowds");
                        shape = shape.ignored();
                    }
                    if (shape != null) {
                        Label label = new Label(images.apply(frame), track.trackId(), category.name(), shape);
                        double score = scores.applyAsDouble(frame);
                        sink.accept(source, byPerson && Scores.isChecked(score) ? label : label.predicted(score));
                    }
                }
            }
        }
    }
}
