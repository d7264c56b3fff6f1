package io.flowcut.activities.formats.json;

import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;

/** Reads masks as COCO and YouTube-VIS write them: compressed or plain run lengths, or polygons. */
public final class Segmentations {
    private Segmentations() {}

    /**
     * The mask at a place.
     *
     * @return empty for null
     * @throws FlowCutException of type BadInput with the path when it is malformed or of another size
     */
    public static Optional<Rle> read(JsonPlace mask, int width, int height) {
        if (mask.isNull()) {
            return Optional.empty();
        }
        if (mask.value().isArray()) {
            List<double[]> polygons =
                    mask.elements().stream().map(Segmentations::corners).toList();
            return polygons.isEmpty() ? Optional.empty() : Optional.of(Polygons.rasterize(polygons, width, height));
        }
        JsonPlace size = mask.get("size");
        int[] sides = numbers(size);
        if (sides.length != 2 || sides[0] != height || sides[1] != width) {
            throw size.problem(size.value() + ", but the frame is [" + height + ", " + width + "] (height, width)");
        }
        JsonPlace counts = mask.get("counts");
        if (counts.isMissing()) {
            throw counts.problem("");
        }
        int[] lengths = counts.value().isTextual() ? new int[0] : numbers(counts);
        try {
            return Optional.of(
                    counts.value().isTextual()
                            ? Rle.parse(width, height, counts.text())
                            : Rle.ofCounts(width, height, lengths));
        } catch (FlowCutException e) {
            throw FlowCutException.badInput(
                    counts.source(),
                    counts.path() + ": " + String.valueOf(e.getMessage()).replaceFirst("^mask: ", ""));
        }
    }

    private static int[] numbers(JsonPlace list) {
        return list.elements().stream()
                .mapToInt(number -> (int) number.whole(0, Integer.MAX_VALUE))
                .toArray();
    }

    private static double[] corners(JsonPlace polygon) {
        double[] corners = polygon.numbers();
        if (corners.length < 6 || corners.length % 2 != 0) {
            throw polygon.problem("a polygon needs x and y of at least 3 corners, not " + corners.length + " numbers");
        }
        return corners;
    }
}
