package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.config.ClassNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The labels of a reader, which come in any order, by their images. They lie in a temporary file, and only their places are in memory. */
final class LabelsByImage implements AutoCloseable {
    private final SpillFile file;
    private final Map<Source, List<Long>> places = new LinkedHashMap<>();
    private final Set<String> classes = new TreeSet<>(new NaturalOrder());
    private boolean masks;

    /** An image with the file that labels it. Two files may give different images one name. */
    record Source(LabelFile file, Label.Image image) {}

    /** @param spills the folder of the temporary file */
    LabelsByImage(Path spills) {
        file = new SpillFile(spills);
    }

    void add(LabelFile from, Label label) {
        List<Long> ofImage = places.computeIfAbsent(new Source(from, label.image()), image -> new ArrayList<>());
        if (label.shape().kind() != Shape.Kind.NONE) {
            ofImage.add(file.append(Json.bytes(label)));
        }
        if (label.shape().givesMask()) {
            masks = true;
            classes.add(Objects.requireNonNullElse(label.category(), ClassNames.NONE));
        }
    }

    boolean hasMasks() {
        return masks;
    }

    /** Those of the objects with masks. */
    Set<String> classes() {
        return classes;
    }

    /** In the order of the labels. */
    Set<Source> images() {
        return places.keySet();
    }

    boolean hasLabels(Source image) {
        return !places.getOrDefault(image, List.of()).isEmpty();
    }

    List<Label> of(Source image) {
        return places.getOrDefault(image, List.of()).stream().map(this::read).toList();
    }

    private Label read(long place) {
        try {
            return Json.COMPACT.readValue(file.read(place), Label.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
