package io.flowcut.mlflow;

import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The scores of a version in the classes and groups of its validation, and what a successor has to reach in each. Versions that were trained side by side hold no
 * contest, so the registry compares these tags.
 */
public final class PartTags {
    private static final String KEY = "flowcut.parts";

    /** Servers refuse longer values. */
    private static final int LONGEST_VALUE = 5000;

    private record Part(String name, double score, double floor) {}

    private PartTags() {}

    /** @param floor gives the score below which a successor clearly loses against one with this score */
    public static Map<String, String> of(Map<String, Double> scores, DoubleUnaryOperator floor) {
        StringBuilder lines = new StringBuilder();
        scores.forEach((name, score) -> {
            String line = String.format(Locale.ROOT, "%.3f %.3f %s\n", score, floor.applyAsDouble(score), name);
            if (lines.length() + line.length() <= LONGEST_VALUE) {
                lines.append(line);
            }
        });
        return lines.isEmpty() ? Map.of() : Map.of(KEY, lines.toString());
    }

    /** Names the first class or group that a model clearly loses; empty if there is none. */
    static String loss(Map<String, String> champion, Map<String, String> model) {
        Map<String, Double> scores = parts(model).collect(Collectors.toMap(Part::name, Part::score));
        return parts(champion)
                .filter(part -> scores.getOrDefault(part.name(), part.score()) < part.floor())
                .map(Part::name)
                .findFirst()
                .orElse("");
    }

    private static Stream<Part> parts(Map<String, String> tags) {
        return tags.getOrDefault(KEY, "")
                .lines()
                .map(line -> line.split(" ", 3))
                .map(words -> new Part(words[2], Double.parseDouble(words[0]), Double.parseDouble(words[1])));
    }
}
