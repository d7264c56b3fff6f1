package io.flowcut.activities.classes;

import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.workflows.config.Spelling;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the classes that a user wants among those of a detector or of prompts, by their names or their phrases. */
public final class DetectorClasses {
    private static final int SUGGESTED = 3;

    private DetectorClasses() {}

    /** The wanted class for each known class that has one. So a class with the phrases "car" and "truck" joins these two. */
    public static Map<String, String> match(List<Definition> wanted, List<String> known) {
        Map<String, String> classes = new HashMap<>();
        // A class of the same name comes before one that has it as a phrase.
        for (Definition one : wanted) {
            for (String name : matches(one, known)) {
                classes.merge(name, one.name(), (first, later) -> later.equals(name) ? later : first);
            }
        }
        return classes;
    }

    /**
     * A clause about the first wanted class that is not known, with the nearest names; empty if all are.
     *
     * @param source what knows the classes
     */
    public static Optional<String> unknown(List<Definition> wanted, List<String> known, String source) {
        return wanted.stream()
                .filter(one -> matches(one, known).isEmpty())
                .findFirst()
                .map(one -> source + " does not know \"" + one.name() + "\"; the nearest of its " + known.size()
                        + " classes are "
                        + known.stream()
                                .sorted(Comparator.comparingDouble(name -> distance(plain(name), plain(one.name()))))
                                .limit(SUGGESTED)
                                .collect(Collectors.joining(", ")));
    }

    private static List<String> matches(Definition wanted, List<String> known) {
        List<String> words = Stream.concat(Stream.of(wanted.name()), wanted.phrases().stream())
                .map(DetectorClasses::plain)
                .toList();
        return known.stream().filter(name -> words.contains(plain(name))).toList();
    }

    private static double distance(String one, String other) {
        return (double) Spelling.distance(one, other) / Math.max(one.length(), other.length());
    }

    /** A name without regard to case and separators. */
    public static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[\\s_-]+", " ").strip();
    }
}
