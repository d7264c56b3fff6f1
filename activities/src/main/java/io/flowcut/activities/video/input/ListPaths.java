package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;

/** Finds what the cells of a list name. A relative path counts from the list's folder, and must stay in it. */
record ListPaths(FileSystem files, Location list) {

    private static final Pattern WEB = Pattern.compile("(?is)(https?|ftp|rtsp)://.*");
    private static final Pattern SCHEME = Pattern.compile("(?i)(s3|file):/.+");
    private static final Pattern SEPARATOR = Pattern.compile("[ \\t,;]+");

    /** So many of the first words of a cell may be a path that something else follows. */
    private static final int MOST_WORDS = 32;

    static boolean isWebAddress(String cell) {
        return WEB.matcher(cell).matches();
    }

    static boolean looksLikeVideo(String cell) {
        return !isWebAddress(cell)
                && (InputKind.of(cell) == InputKind.VIDEO
                        || SCHEME.matcher(cell).matches());
    }

    /** The path in a cell. Lists for action recognition put a class after it, and a number of frames after a folder. */
    String withoutLabels(String cell) {
        if (InputKind.of(cell) == InputKind.VIDEO || !SEPARATOR.matcher(cell).find() || exists(cell)) {
            return cell;
        }
        List<MatchResult> separators =
                SEPARATOR.matcher(cell).results().limit(MOST_WORDS).toList();
        for (MatchResult separator : separators.reversed()) {
            String path = StringUtils.unwrap(cell.substring(0, separator.start()), '"');
            boolean numbersFollow = cell.substring(separator.end()).matches("[-\\d \\t,;]+");
            if (InputKind.of(path) == InputKind.VIDEO || ((numbersFollow || path.contains(".")) && exists(path))) {
                return path;
            }
        }
        return cell;
    }

    /** What {@link #withoutLabels} has removed from a cell to get its path, without the words that join the ends of a range. */
    static List<String> wordsAfter(String path, String cell) {
        return SEPARATOR
                .splitAsStream(
                        StringUtils.substringAfter(cell, path).replaceAll("[\"()\\[\\]]|\\s(-|–|-->|to)\\s", " "))
                .filter(word -> !word.isEmpty())
                .map(word -> word.replaceFirst("^\\w+=", ""))
                .toList();
    }

    /**
     * Whether all lines of a list have a class after their paths. One line cannot tell: {@code mouse 2} may be a folder that is missing, beside the folder {@code mouse}.
     */
    boolean haveClasses(List<String> lines) {
        if (lines.stream().anyMatch(line -> InputKind.of(line) == InputKind.VIDEO || exists(line))) {
            return false;
        }
        Set<String> found = new HashSet<>();
        for (String line : lines) {
            String path = withoutLabels(line);
            if (!path.equals(line)) {
                found.add(path);
                if (found.size() > 1
                        || InputKind.of(path) == InputKind.VIDEO
                        || line.substring(path.length()).matches("(\\s+\\d+){2,}")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether any text names a file or a folder. A list on a disk is read without any request to S3. */
    boolean exists(String text) {
        try {
            Location place = Location.of(uri("", text));
            boolean inReach = place.path().isPresent() || list.path().isEmpty();
            return inReach && files.stat(place).isPresent();
        } catch (FlowCutException e) {
            // A note need not be a valid path. A mount that fails tells nothing of what the text is.
            if (e.type() == ErrorType.BAD_INPUT || (list.path().isPresent() && !(e instanceof HostFault))) {
                return false;
            }
            throw e;
        }
    }

    /** Backslashes separate folders, as on Windows, unless a file has them in its name. */
    String uri(String where, String written) {
        String slashed = written.replace('\\', '/');
        boolean windows = !slashed.equals(written)
                && exists(slashed)
                && files.stat(Location.of(literal(where, written))).isEmpty();
        return literal(where, windows ? slashed : written);
    }

    /** A list of clips is kept apart from its recordings, so their paths may begin with {@code ../}. */
    String uriOfRecording(String where, String written) {
        return written.matches("(?s)\\.\\.[/\\\\].+")
                ? new ListPaths(files, list.parent()).uriOfRecording(where, written.substring(3))
                : uri(where, written);
    }

    private String literal(String where, String uri) {
        String named = where + ", uri " + quoted(uri);
        Location place = Location.of(uri, named);
        if (place.path().isEmpty() || place.path().get().isAbsolute()) {
            return place.uri();
        }
        return list.parent()
                .below(uri)
                .map(found -> Location.of(found.toString(), named).uri())
                .orElseThrow(() ->
                        FlowCutException.badInput(where, "uri " + quoted(uri) + " leads out of the manifest's folder"));
    }

    /** A cell for a message. */
    static String quoted(String cell) {
        return '"' + StringUtils.abbreviate(Redaction.of(cell).replaceAll("\\p{Cntrl}", "?"), 83) + '"';
    }
}
