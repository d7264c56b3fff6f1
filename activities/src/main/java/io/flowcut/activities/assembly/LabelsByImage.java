package io.flowcut.activities.assembly;

import io.flowcut.activities.dataset.labels.Label;
import io.flowcut.activities.dataset.labels.Shape;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.SpillFile;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.config.ClassNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The labels of a reader, which come in any order, by their images. They lie in a temporary file, and only their places are in memory. */
final class LabelsByImage implements AutoCloseable {
    private final SpillFile file = new SpillFile(WorkFolder.parent());
    private final Map<Label.Image, List<Long>> places = new LinkedHashMap<>();
    private final Set<String> classes = new TreeSet<>(new NaturalOrder());
    private boolean masks;

    void add(Label label) {
        List<Long> ofImage = places.computeIfAbsent(label.image(), image -> new ArrayList<>());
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
    Set<Label.Image> images() {
        return places.keySet();
    }

    List<Label> of(Label.Image image) {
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
