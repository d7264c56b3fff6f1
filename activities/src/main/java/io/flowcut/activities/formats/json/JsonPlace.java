package io.flowcut.activities.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A value in a JSON file. Whatever is not as it must be is a BadInput that names the file, the place as a path such as
 * {@code annotations[3].segmentations[0].counts}, and the cause.
 *
 * @param source the file
 * @param path empty for a value that is the whole file
 */
public record JsonPlace(String source, String path, JsonNode value) {
    /** Below this a double holds every whole number. */
    private static final double EXACT = 1L << 53;

    /** A field of the object that is here; it need not be there. */
    public JsonPlace get(String field) {
        if (!value.isObject()) {
            throw problem("an object was expected");
        }
        return new JsonPlace(source, path.isEmpty() ? field : path + "." + field, value.path(field));
    }

    public boolean isMissing() {
        return value.isMissingNode();
    }

    public boolean isNull() {
        return value.isNull();
    }

    /** The elements of the list that must be here. */
    public List<JsonPlace> elements() {
        if (!value.isArray()) {
            throw problem("a list was expected");
        }
        return new ComputedList<>(value.size(), i -> new JsonPlace(source, path + "[" + i + "]", value.get(i)));
    }

    /** A whole number of an allowed range; some tools write 1 as 1.0. */
    public long whole(long least, long most) {
        boolean isWhole = value.isIntegralNumber()
                ? value.canConvertToLong()
                : value.isNumber() && Math.abs(value.asDouble()) < EXACT && value.asDouble() % 1 == 0;
        if (isWhole && value.asLong() >= least && value.asLong() <= most) {
            return value.asLong();
        }
        throw problem("must be a whole number from " + least + " to " + most);
    }

    public double finite() {
        if (value.isNumber() && Double.isFinite(value.asDouble())) {
            return value.asDouble();
        }
        throw problem("must be a finite number");
    }

    /** The finite numbers of the list that must be here. */
    public double[] numbers() {
        return elements().stream().mapToDouble(JsonPlace::finite).toArray();
    }

    /** The whole numbers from 0 of the list that must be here. */
    public int[] naturals() {
        return elements().stream()
                .mapToInt(one -> (int) one.whole(0, Integer.MAX_VALUE))
                .toArray();
    }

    /** Yes or no, as true and false or as 1 and 0. */
    public boolean flag() {
        return value.isBoolean() ? value.asBoolean() : whole(0, 1) == 1;
    }

    public String text() {
        if (!value.isTextual()) {
            throw problem("must be a text");
        }
        return value.asText();
    }

    /** A mask as COCO and YouTube-VIS write it: compressed or plain run lengths of this size, or polygons. Empty for null. */
    public Optional<Rle> mask(int width, int height) {
        if (isNull() || (value.isArray() && value.isEmpty())) {
            return Optional.empty();
        }
        if (value.isArray()) {
            return Optional.of(Polygons.rasterize(
                    elements().stream().map(JsonPlace::corners).toList(), width, height));
        }
        JsonPlace size = get("size");
        if (!Arrays.equals(size.naturals(), new int[] {height, width})) {
            throw size.problem(size.value + ", but the frame is [" + height + ", " + width + "] (height, width)");
        }
        return Optional.of(get("counts").runLengths(width, height));
    }

    private Rle runLengths(int width, int height) {
        int[] plain = value.isTextual() ? null : naturals();
        try {
            return plain == null ? Rle.parse(width, height, text()) : Rle.ofCounts(width, height, plain);
        } catch (FlowCutException e) {
            String cause = String.valueOf(e.getMessage()).replaceFirst("^mask: ", "");
            throw FlowCutException.badInput(source, path + ": " + cause);
        }
    }

    private double[] corners() {
        double[] corners = numbers();
        if (corners.length < 6 || corners.length % 2 != 0) {
            throw problem("a polygon needs x and y of at least 3 corners, not " + corners.length + " numbers");
        }
        return corners;
    }

    public FlowCutException problem(String cause) {
        String text = value.isMissingNode() ? "missing" : value.isValueNode() ? cause + ", not " + shown() : cause;
        return FlowCutException.badInput(source, path.isEmpty() ? text : path + ": " + text);
    }

    private String shown() {
        String text = value.asText();
        return text.length() > 40 ? text.substring(0, 40) + "..." : text;
    }
}
