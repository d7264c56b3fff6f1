package io.flowcut.workflows.video;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one reader of warnings that are stored as text alone: those of releases up to 0.7.0, and those in the stored result of a probe. These texts
 * never change, whatever today's messages say.
 */
public final class WarningTexts {
    /** How the probe's warning about packets that cannot be decoded begins. */
    public static final String DAMAGED = "the file is damaged: ";

    private static final Pattern OF_A_VIDEO = Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]*): (.*)");
    private static final Pattern OF_VIDEOS =
            Pattern.compile("(removed the|replaced the|kept the earlier) labels of [^:]*: (.*)");

    private WarningTexts() {}

    /** The warnings of an output. */
    public static List<Warning> read(List<String> texts) {
        return texts.stream().map(WarningTexts::read).toList();
    }

    private static Warning read(String text) {
        Matcher several = OF_VIDEOS.matcher(text);
        if (several.matches()) {
            String kind = switch (several.group(1)) {
                case "removed the" -> text.contains(" on request: ") ? Warning.REMOVED_ON_REQUEST : Warning.REMOVED;
                case "replaced the" -> Warning.REPLACED;
                default -> Warning.SKIPPED_AND_KEPT;
            };
            return new Warning(kind, List.of(several.group(2).split(", ")), text);
        }
        Matcher one = OF_A_VIDEO.matcher(text);
        return one.matches()
                ? new Warning(kindForAVideo(one.group(2)), List.of(one.group(1)), text)
                : Warning.ofOutput(Warning.OTHER, text);
    }

    /** @param text without the id of the video */
    public static String kindForAVideo(String text) {
        if (text.contains(DAMAGED)) {
            return Warning.DAMAGED;
        }
        if (text.startsWith("nothing moves in the scene")) {
            return Warning.NOTHING_MOVES;
        }
        return text.contains(" tracks are in several parts of ") ? Warning.DIVIDED_TRACKS : Warning.OTHER;
    }
}
