package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.config.Settings.invalid;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the user wants measured in a table.
 *
 * @param frameRate frames a second, in place of the videos' own times
 */
public record TableOptions(Optional<Scale> scale, Optional<Double> frameRate, List<Figure> zones, List<Figure> lines) {
    public static final TableOptions NONE = new TableOptions(Optional.empty(), Optional.empty(), List.of(), List.of());

    private static final String NUMBER = "\\d{0,9}\\.?\\d{1,12}";

    /** A number that stands alone, and so may have a decimal comma. */
    private static final String DECIMAL = "\\d{0,9}[.,]?\\d{1,12}";

    private static final Pattern SCALE = Pattern.compile("(?<length>" + DECIMAL
            + "(?:e-\\d)?) ?(?<unit>\\p{L}+)(?:/(?<pixels>" + DECIMAL + ")? ?(?:px)?)?(?::(?<direction>across|down))?");
    private static final Pattern FIGURE = Pattern.compile("(\\p{L}[\\p{L}\\p{N}_-]*)=(.*)");
    private static final Pattern COORDINATE = Pattern.compile(" *-?" + NUMBER + "%? *");

    /** @throws FlowCutException of type Config that names the option, and what it allows */
    public static TableOptions of(
            Optional<String> scale, Optional<String> frameRate, List<String> zones, List<String> lines) {
        String shapes = "NAME=X,Y,WIDTH,HEIGHT, NAME=X,Y,RADIUS or NAME=X1,Y1,X2,Y2,X3,Y3,...";
        return new TableOptions(
                scale.map(TableOptions::scale),
                frameRate.map(TableOptions::rate),
                figures("--zone", zones, n -> n == 3 || (n >= 4 && n % 2 == 0), shapes),
                figures("--line", lines, n -> n == 4, "NAME=X1,Y1,X2,Y2"));
    }

    /**
     * The length of a pixel.
     *
     * @param across whether that is its width, and not its height
     */
    record Scale(double length, String unit, boolean across, boolean saysDirection) {
        static final Scale PIXELS = new Scale(1, "px", false, false);
    }

    /** A zone or a line, by numbers that go across and down in turn. They are pixels, percent or fractions, as those of a region. */
    record Figure(String name, String numbers) {
        double[] in(LabelledVideo video) {
            List<String> parts = List.of(numbers.split(",", -1));
            boolean fractions = numbers.contains(".")
                    && parts.stream().allMatch(part -> !part.contains("%") && Double.parseDouble(part) <= 1);
            double[] pixels = new double[parts.size()];
            for (int i = 0; i < pixels.length; i++) {
                int whole = i % 2 == 0 ? video.width() : video.height();
                pixels[i] = FootageConfig.side(numbers, i, whole) * (fractions ? whole : 1);
            }
            return pixels;
        }

        FlowCutException misses(LabelledVideo video) {
            return FlowCutException.badInput(
                    video.name(),
                    name + "=" + numbers + " meets none of its " + video.width() + "x" + video.height() + " pixels");
        }
    }

    private static Scale scale(String text) {
        Matcher parts = SCALE.matcher(text);
        if (parts.matches()) {
            String pixels = parts.group("pixels");
            String direction = parts.group("direction");
            double length = decimal(parts.group("length")) / (pixels == null ? 1 : decimal(pixels));
            // People measure the width of an arena. A length without a number of pixels has always been a pixel's
            // height.
            boolean across = direction == null ? pixels != null : direction.equals("across");
            if (length > 0 && Double.isFinite(length)) {
                return new Scale(length, parts.group("unit"), across, direction != null);
            }
        }
        throw invalid("--scale", text, "the length of a pixel with its unit, such as 0.65um or 40cm/512");
    }

    private static double rate(String text) {
        double rate = text.matches(DECIMAL + "(/" + DECIMAL + ")?") ? decimal(text) : 0;
        if (rate > 0 && Double.isFinite(rate)) {
            return rate;
        }
        throw invalid("--frame-rate", text, "frames a second, such as 500, 29.97 or 1/60");
    }

    /** NaN where a comma may separate thousands; the caller says what its option takes. */
    private static double decimal(String text) {
        try {
            return Settings.decimal(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    private static List<Figure> figures(String option, List<String> texts, IntPredicate counts, String allowed) {
        List<Figure> figures = new ArrayList<>();
        for (String text : texts) {
            Matcher parts = FIGURE.matcher(text);
            String[] numbers = parts.matches() ? parts.group(2).split(",", -1) : new String[0];
            if (!counts.test(numbers.length) || !Stream.of(numbers).allMatch(COORDINATE.asMatchPredicate())) {
                throw invalid(option, text, allowed + ", where NAME is one word that begins with a letter");
            }
            // SQL does not tell the cases of a column's name apart.
            if (figures.stream().anyMatch(other -> other.name().equalsIgnoreCase(parts.group(1)))) {
                throw FlowCutException.config(option + ": two are called " + parts.group(1));
            }
            figures.add(new Figure(parts.group(1), parts.group(2)));
        }
        return figures;
    }
}
