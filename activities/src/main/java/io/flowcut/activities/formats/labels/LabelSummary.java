package io.flowcut.activities.formats.labels;

import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What was read of a file or a folder of labels.
 *
 * @param variant what the reader has decided
 * @param frames those with at least one object
 * @param objects counted in each frame
 * @param shapes the objects by their kind of shape
 * @param classes the objects by their class; those without one are not listed
 * @param leftOut the shapes that became no objects, by the reason
 */
public record LabelSummary(
        String path,
        String format,
        List<String> variant,
        long frames,
        long objects,
        Map<String, Long> shapes,
        long objectsWithIdentity,
        Map<String, Long> classes,
        Map<String, Long> leftOut) {
    private static final int LISTED_CLASSES = 8;

    /** All of it on one line. */
    public String line() {
        String identities = objectsWithIdentity == 0
                ? "no identities"
                : objectsWithIdentity == objects ? "with identities" : objectsWithIdentity + " with identities";
        return FlowCutException.oneLine(path + ": read as " + format
                + (variant.isEmpty() ? "" : " (" + String.join("; ", variant) + ")")
                + ": " + Markdown.count(frames, "frame") + ", " + Markdown.count(objects, "object")
                + " (" + listed(shapes, shapes.size()) + "; " + identities + ")"
                + "; classes: " + listed(classes, LISTED_CLASSES)
                + "; left out: " + leftOutInWords());
    }

    public String leftOutInWords() {
        return listed(leftOut, leftOut.size());
    }

    private static String listed(Map<String, Long> counts, int most) {
        String first = counts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(most)
                .map(count -> count.getKey() + " " + count.getValue())
                .collect(Collectors.joining(", "));
        return counts.isEmpty()
                ? "none"
                : first + (counts.size() > most ? " and " + (counts.size() - most) + " more" : "");
    }

    /** Counts the labels that are used, and those that are not. */
    public static final class Counter {
        private final Map<String, Long> shapes = new TreeMap<>();
        private final Map<String, Long> classes = new TreeMap<>();
        private final Map<String, Long> leftOut = new TreeMap<>();
        private long frames;
        private long objects;
        private long identified;

        public void addFrames(long count) {
            frames += count;
        }

        public void add(Label label) {
            if (!label.shape().showsObject()) {
                return;
            }
            objects++;
            identified += label.identity() == null ? 0 : 1;
            String kind = switch (label.shape().kind()) {
                case POINTS -> "points";
                case BOX -> "boxes";
                case POLYGONS -> "polygons";
                default -> "masks";
            };
            shapes.merge(kind, 1L, Long::sum);
            if (label.category() != null) {
                classes.merge(label.category(), 1L, Long::sum);
            }
        }

        /** @param reason as for {@link LabelReader.LabelSink#leaveOut} */
        public void leaveOut(String reason, long count) {
            if (count > 0) {
                leftOut.merge(reason, count, Long::sum);
            }
        }

        LabelSummary summary(String path, String format, List<String> variant) {
            return new LabelSummary(path, format, variant, frames, objects, shapes, identified, classes, leftOut);
        }
    }
}
