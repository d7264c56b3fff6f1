package io.flowcut.activities.video.arena;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Carries a person's comments over to a YAML file that is written again, since Jackson drops them. */
final class YamlComments {
    private static final Pattern LINE = Pattern.compile("((?:\"[^\"]*+\"|'[^']*+'|[^#]|(?<=\\S)#)*+)(#.*)?");

    /**
     * @param path the keys that lead to it, which tell the same line in another version of the file
     * @param above the lines of comment before it
     * @param beside the comment at its end, or empty
     */
    private record Line(String path, String content, List<String> above, String beside) {}

    private YamlComments() {}

    /** A text with the comments of another one at the same keys. The comments of keys that it lacks come at its end. */
    static String copy(String from, String to) {
        Map<String, Line> commented = new LinkedHashMap<>();
        parse(from).forEach(line -> commented.put(line.path(), line));
        List<String> result = new ArrayList<>();
        for (Line line : parse(to)) {
            Line earlier = commented.getOrDefault(line.path(), line);
            commented.remove(line.path());
            result.addAll(earlier.above());
            result.add(line.content() + (earlier.beside().isEmpty() ? "" : "  " + earlier.beside()));
        }
        for (Line gone : commented.values()) {
            result.addAll(gone.above());
            result.add(gone.beside());
        }
        result.removeIf(String::isEmpty);
        return String.join("\n", result) + "\n";
    }

    /** The last line is empty, and has the comments that end the text. */
    private static List<Line> parse(String text) {
        List<Line> lines = new ArrayList<>();
        NavigableMap<Integer, String> keysByIndent = new TreeMap<>();
        Multiset<String> paths = HashMultiset.create();
        List<String> above = new ArrayList<>();
        for (String line : text.lines().toList()) {
            Matcher parts = LINE.matcher(line);
            String content = parts.matches() ? parts.group(1).stripTrailing() : line;
            if (content.isEmpty()) {
                above.add(line.stripTrailing());
                continue;
            }
            // An entry of a list is known by its first value, and may be indented no further than the key of the list.
            boolean entry = content.strip().startsWith("- ");
            int indent = content.length() - content.stripLeading().length() + (entry ? 1 : 0);
            keysByIndent.tailMap(indent).clear();
            keysByIndent.put(indent, entry ? content.strip() : content.strip().split(":", 2)[0]);
            String path = String.join("/", keysByIndent.values());
            String beside = line.substring(content.length()).strip();
            lines.add(new Line(path + " " + paths.add(path, 1), content, List.copyOf(above), beside));
            above.clear();
        }
        lines.add(new Line("", "", above, ""));
        return lines;
    }
}
