package io.flowcut.workflows;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Pieces of the summaries and details that Temporal's UI renders as Markdown. */
public final class Markdown {
    /** The service allows a summary 400 bytes, after JSON escapes and encryption. */
    private static final int SUMMARY_BYTES = 100;

    private static final int DETAIL_BYTES = 500;

    private Markdown() {}

    /** A name that a user chose, short enough for a summary, in a form that is never read as Markdown or HTML. */
    public static String code(String text) {
        return code(text, SUMMARY_BYTES);
    }

    /** Inline code for a path or a message in details, which have more room. */
    public static String longCode(String text) {
        return code(text, DETAIL_BYTES);
    }

    private static String code(String text, int bytes) {
        // A line break or a backtick would end the code span.
        String line = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ")
                .replace('`', '\'')
                .strip();
        StringBuilder shown = new StringBuilder();
        int left = bytes;
        for (int letter : line.codePoints().toArray()) {
            left -= Character.toString(letter).getBytes(StandardCharsets.UTF_8).length;
            if (left < 0) {
                shown.append("...");
                break;
            }
            shown.appendCodePoint(letter);
        }
        return "`" + (line.isEmpty() ? " " : shown) + "`";
    }

    /** Such as {@code 1 video} or {@code 1,200 videos}. */
    public static String count(long number, String unit) {
        return String.format(Locale.ROOT, "%,d %s%s", number, unit, number == 1 ? "" : "s");
    }

    /** Such as {@code 30 of 120 frames (25%)}. */
    public static String share(long done, long total, String unit) {
        return String.format(
                Locale.ROOT, "%,d of %s (%d%%)", done, count(total, unit), total == 0 ? 100 : 100 * done / total);
    }

    /** Such as {@code 40 s}, {@code 12 min} or {@code 3 h 5 min}. */
    public static String duration(double seconds) {
        long minutes = Math.round(seconds / 60);
        if (seconds < 90) {
            return Math.round(seconds) + " s";
        }
        return minutes < 60 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }
}
