package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.MotLabels;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Rle;
import java.awt.geom.Rectangle2D;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Collects the rows of a file of MOTChallenge or MOTS text into a sequence. Classes stay numbers, since what these stand for is decided for the whole set. */
final class MotText {
    private static final String ZERO = "0";

    private final Path file;
    private final SortedMap<Integer, List<MotDetection>> frames = new TreeMap<>();
    private final Map<String, Integer> categories = new TreeMap<>();
    private final Set<FrameSize> sizes = new HashSet<>();
    private final Set<Boolean> masks = new HashSet<>();
    private int unnumbered;

    private MotText(Path file) {
        this.file = file;
    }

    /** Reads the files of a set together, so that their columns are understood in one way. Both maps are by the names of sequences. */
    static Map<String, Sequence> read(Map<String, Path> files) {
        Map<String, MotText> texts = new TreeMap<>();
        files.forEach((name, file) -> texts.put(name, new MotText(file)));
        MotLabels.read(files, label -> {
            String name = label.image().name();
            Objects.requireNonNull(texts.get(name)).add(label);
        });
        // The reader gives no class for a 0. Beside rows with classes it is one: detectors count them from 0.
        if (texts.values().stream().anyMatch(text -> text.unnumbered > 0 && !text.categories.isEmpty())) {
            texts.values().forEach(MotText::numberFromZero);
        }
        Map<String, Sequence> sequences = new TreeMap<>();
        texts.forEach((name, text) -> sequences.put(name, text.sequence()));
        return sequences;
    }

    static boolean hasFrameZero(Map<String, Path> files) {
        boolean[] found = {false};
        MotLabels.read(files, label -> found[0] |= label.image().frame() == 0);
        return found[0];
    }

    private void add(Label label) {
        Label.Image image = label.image();
        Long id = label.identity();
        if (id == null) {
            throw badInput(file, "frame " + image.frame() + " has a box without an identity; expected tracks");
        }
        if (image.normalised()) {
            throw badInput(file, "the coordinates are normalised; expected pixels");
        }
        boolean ignored = label.shape().kind() == Shape.Kind.IGNORED;
        String category = label.category();
        Rle mask = label.shape().mask();
        List<MotDetection> inFrame = frames.computeIfAbsent(image.frame(), frame -> new ArrayList<>());
        Predicate<MotDetection> same =
                other -> other.id() == id && (mask == null || Objects.equals(other.category(), category));
        if (!ignored && inFrame.stream().filter(same).anyMatch(other -> !other.ignored())) {
            throw badInput(file, "frame " + image.frame() + " has the identity " + id + " twice");
        }
        double[] at = label.shape().bounds();
        Rectangle2D.Double box = new Rectangle2D.Double(at[0], at[1], at[2] - at[0], at[3] - at[1]);
        inFrame.add(
                mask == null
                        ? new MotDetection(id, category, ignored, box, null)
                        : MotDetection.of(id, category, ignored, mask));
        if (!ignored && category != null) {
            categories.merge(category, 1, Integer::sum);
        }
        unnumbered += !ignored && category == null ? 1 : 0;
        masks.add(mask != null);
        if (image.width() > 0) {
            sizes.add(new FrameSize(image.width(), image.height()));
        }
    }

    private void numberFromZero() {
        frames.values().forEach(rows -> rows.replaceAll(row -> row.category() == null ? row.withCategory(ZERO) : row));
        if (unnumbered > 0) {
            categories.put(ZERO, unnumbered);
        }
    }

    /** The number of the first line of a class list in a set that was read. */
    static int firstClass(Collection<Sequence> set) {
        return set.stream().anyMatch(one -> one.categories().containsKey(ZERO)) ? 0 : 1;
    }

    private Sequence sequence() {
        if (masks.size() > 1 || sizes.size() > 1) {
            throw badInput(file, masks.size() > 1 ? "has both boxes and masks" : "has masks of several sizes");
        }
        if (frames.isEmpty() && file.toFile().length() > 4) {
            throw badInput(file, "neither MOTChallenge nor MOTS text");
        }
        return new Sequence(
                file,
                frames.keySet().stream().mapToInt(Integer::intValue).toArray(),
                frame -> frames.getOrDefault(frame, List.of()),
                List.of(),
                categories,
                sizes.stream().findFirst().orElse(null),
                masks.contains(true),
                /* text= */ true);
    }
}
