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
    private static final Pattern SCALE =
            Pattern.compile("(" + NUMBER + "(?:e-\\d)?) ?(\\p{L}+)(?:/(" + NUMBER + ")?(?:px)?)?");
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

    /** The length of a pixel. */
    record Scale(double length, String unit) {
        static final Scale PIXELS = new Scale(1, "px");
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
        double length = parts.matches()
                ? Double.parseDouble(parts.group(1)) / (parts.group(3) == null ? 1 : Double.parseDouble(parts.group(3)))
                : 0;
        if (length > 0 && Double.isFinite(length)) {
            return new Scale(length, parts.group(2));
        }
        throw invalid("--scale", text, "the length of a pixel with its unit, such as 0.65um or 40cm/512");
    }

    private static double rate(String text) {
        double rate = text.matches(NUMBER + "(,\\d{1,2}|/\\d{1,9})?") ? Settings.decimal(text) : 0;
        if (rate > 0 && Double.isFinite(rate)) {
            return rate;
        }
        throw invalid("--frame-rate", text, "frames a second, such as 500, 29.97 or 1/60");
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
