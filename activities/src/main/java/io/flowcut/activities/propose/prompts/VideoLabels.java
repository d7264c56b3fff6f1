package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelSpill;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The labels of one video while the files are read, and what {@link #add} has seen of them. They lie in a temporary file. */
final class VideoLabels {
    /** In the order in which they were added, with images that are named without folders and endings. */
    final List<Label> labels;
    /** Those of its objects. */
    final Set<String> classes = new TreeSet<>();
    /** The images with objects whose names end with a number, by that number. */
    final NavigableMap<Integer, Source> images = new TreeMap<>();
    /** One of the files that have its objects. */
    Optional<LabelFile> file = Optional.empty();
    /** Two files that label one frame, if there are any. */
    Optional<String> twice = Optional.empty();
    /** Whether the name of some image does not end with a number. */
    boolean unnumbered;

    int lowestNumber = Integer.MAX_VALUE;
    long objects;
    /** The full name of each image, by the name of its frame. */
    private final Map<String, String> names = new HashMap<>();

    /** An image, and the file that labels it. */
    record Source(LabelFile file, Label.Image image) {}

    VideoLabels(LabelSpill spill) {
        labels = spill.newList();
    }

    void add(LabelFile file, Label label) {
        Label.Image image = label.image();
        String name = image.frame() < 0 ? LabelNames.plain(image.name()) : "";
        Label.Image stored = new Label.Image(name, image.frame(), image.width(), image.height());
        int number = FrameNumbers.number(stored);
        String other = names.putIfAbsent(name, image.name());
        if (other != null && !other.equals(image.name())) {
            twice = Optional.of(other + " and " + image.name());
        }
        unnumbered |= number < 0;
        lowestNumber = number < 0 ? lowestNumber : Math.min(lowestNumber, number);
        if (label.shape().showsObject()) {
            objects++;
            this.file = Optional.of(file);
            Optional.ofNullable(label.category()).ifPresent(classes::add);
            if (image.frame() < 0 && number >= 0) {
                images.putIfAbsent(number, new Source(file, image));
            }
        }
        labels.add(new Label(stored, label.identity(), label.category(), label.shape(), label.confidence()));
    }

    /** Whether it has a number 0, or samples that Roboflow took, which counts these from 0. */
    boolean countsFromZero() {
        Stream<Label.Image> first = images.values().stream().limit(1).map(Source::image);
        return lowestNumber == 0 || first.map(Label.Image::name).anyMatch(LabelNames::isRoboflowSample);
    }
}
