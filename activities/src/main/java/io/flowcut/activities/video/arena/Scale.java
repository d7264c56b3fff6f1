package io.flowcut.activities.video.arena;

import static io.flowcut.workflows.config.Settings.invalid;

import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The true length of a way through the image.
 *
 * @param text as the user wrote it
 * @param across how many pixels that way goes to the side, and {@code down} how many it goes down
 * @param saysDirection whether the user gave that direction, which matters where pixels are not square
 */
public record Scale(String text, double length, String unit, double across, double down, boolean saysDirection) {
    /** A number that stands alone, and so may have a decimal comma. */
    static final String DECIMAL = "\\d{0,9}[.,]?\\d{1,12}";

    private static final String LENGTH = "(?<length>" + DECIMAL + "(?:e-\\d)?) ?(?<unit>\\p{L}+)";
    private static final Pattern OF_PIXELS =
            Pattern.compile(LENGTH + "(?:/(?<pixels>" + DECIMAL + ")? ?(?:px)?)?(?::(?<direction>across|down))?");
    private static final Pattern OF_LINE =
            Pattern.compile(LENGTH + "=(?<ends>" + Figure.NUMBER + "(?:, ?" + Figure.NUMBER + "){3})");

    /**
     * Reads {@code 0.65um}, {@code 40cm/512}, or the length of a line such as {@code 40cm=10,20,522,20}.
     *
     * @param where names the option, or the part of a file, in messages
     * @throws FlowCutException of type Config that says what is allowed
     */
    public static Scale parse(String where, String text) {
        Matcher line = OF_LINE.matcher(text);
        Matcher pixels = OF_PIXELS.matcher(text);
        if (line.matches() || pixels.matches()) {
            Scale scale = line.matches() ? ofLine(text, line) : ofPixels(text, pixels);
            if (scale.pixelHeight(1) > 0 && Double.isFinite(scale.pixelHeight(1))) {
                return scale;
            }
        }
        throw invalid(where, text, "the length of a pixel with its unit, such as 0.65um or 40cm/512");
    }

    private static Scale ofLine(String text, Matcher parts) {
        double[] ends = Stream.of(parts.group("ends").split(",", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
        double length = decimal(parts.group("length"));
        return new Scale(text, length, parts.group("unit"), ends[2] - ends[0], ends[3] - ends[1], true);
    }

    private static Scale ofPixels(String text, Matcher parts) {
        String pixels = parts.group("pixels");
        String direction = parts.group("direction");
        double length = decimal(parts.group("length")) / (pixels == null ? 1 : decimal(pixels));
        // People measure the width of an arena. A length without a number of pixels has always been a pixel's height.
        boolean across = direction == null ? pixels != null : direction.equals("across");
        return new Scale(text, length, parts.group("unit"), across ? 1 : 0, across ? 0 : 1, direction != null);
    }

    /** NaN where a comma may separate thousands; the caller says what its option takes. */
    static double decimal(String text) {
        try {
            return Settings.decimal(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    /** @param aspect the width of a pixel over its height */
    public double pixelHeight(double aspect) {
        return length / Math.hypot(across * aspect, down);
    }

    /** Whether it only asks for lengths in pixels, as {@code 1px} does. */
    public boolean isPixels() {
        return unit.equals("px") && length == 1 && across == 0 && !saysDirection;
    }
}
