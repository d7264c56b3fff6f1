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

/** The labels of one video while the files are read. They lie in a temporary file. */
final class VideoLabels {
    private final List<Label> labels;
    private final Set<String> classes = new TreeSet<>();

    /** The full name of each image, by the name of its frame. */
    private final Map<String, String> names = new HashMap<>();

    private final NavigableMap<Integer, Source> images = new TreeMap<>();
    private Optional<LabelFile> last = Optional.empty();
    private long objects;
    private int lowestNumber = Integer.MAX_VALUE;
    private boolean unnumbered;
    private Optional<String> twice = Optional.empty();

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
            last = Optional.of(file);
            Optional.ofNullable(label.category()).ifPresent(classes::add);
            if (image.frame() < 0 && number >= 0) {
                images.putIfAbsent(number, new Source(file, image));
            }
        }
        labels.add(new Label(stored, label.identity(), label.category(), label.shape()));
    }

    /** In the order in which they were added, with images that are named without folders and endings.  */
    List<Label> labels() {
        return labels;
    }

    /** One of the files that have its objects. */
    Optional<LabelFile> file() {
        return last;
    }

    long objects() {
        return objects;
    }

    /** Those of its objects. */
    Set<String> classes() {
        return classes;
    }

    /** The images with objects whose names end with a number, by that number. */
    NavigableMap<Integer, Source> images() {
        return images;
    }

    int lowestNumber() {
        return lowestNumber;
    }

    /** Whether the name of some image does not end with a number. */
    boolean unnumbered() {
        return unnumbered;
    }

    /** Two files that label one frame, if there are any. */
    Optional<String> twice() {
        return twice;
    }
}
