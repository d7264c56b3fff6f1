package io.flowcut.workflows.config;

import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The rules for class names, which are users' text and end up in JSON, YAML, XML, HTML and file names. */
public final class ClassNames {

    /** What a track without a class is called. */
    public static final String NONE = "object";

    /** The label that review gives doubtful tracks in CVAT. */
    public static final String CHECK = "check";

    /** Percent-encoded, a name still fits a file name. */
    private static final int LONGEST_BYTES = 80;

    /** Their counts travel in a workflow's result. */
    private static final int MOST = 2000;

    private ClassNames() {}

    /** The entries of a list such as {@code person, car}; none of an empty text. */
    public static List<String> split(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    /**
     * Returns the names.
     *
     * @param source the setting or file that they come from
     * @throws FlowCutException of type Config when one is empty, doubled, reserved, too long or not printable
     */
    public static List<String> check(List<String> names, String source) {
        if (names.size() > MOST) {
            throw refused(source, names.size() + " classes are too many; allowed: " + MOST);
        }
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            String place = "the name of class " + (seen.size() + 1);
            if (name.isBlank()) {
                throw refused(source, place + " is empty");
            }
            if (!name.codePoints().allMatch(ClassNames::isPrintable)) {
                throw refused(source, place + " has a character that is not printable");
            }
            if (name.getBytes(StandardCharsets.UTF_8).length > LONGEST_BYTES) {
                throw refused(source, place + " is longer than " + LONGEST_BYTES + " bytes");
            }
            if (name.equals(NONE) || name.equals(CHECK)) {
                throw refused(source, "\"" + name + "\" cannot be a class: FlowCut uses it for tracks without one");
            }
            // To the text encoder and to some file systems, "Car" is "car".
            if (!seen.add(name.toLowerCase(Locale.ROOT))) {
                throw refused(source, "the class \"" + name + "\" is given twice");
            }
        }
        return names;
    }

    /** XML cannot hold the others, and YAML takes some of them for line breaks. */
    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.SURROGATE, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                false;
            default -> character != 0xfffe && character != 0xffff;
        };
    }

    private static FlowCutException refused(String source, String cause) {
        return FlowCutException.config(source + ": " + cause);
    }
}
