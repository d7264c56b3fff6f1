package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Where the program writes: results to standard output, everything else to standard error.
 *
 * @param interactive whether a person watches standard error
 */
public record Terminal(PrintWriter out, PrintWriter err, boolean interactive) {
    /** Whether the log has JSON lines. Here and not in {@link Logging}, which {@code --help} need not load. */
    static volatile boolean jsonLog;

    /** Whether lines of text begin with their time, as those of a worker do. */
    static volatile boolean timedLog;

    /** Prints a result, with numbers in the same format in every locale. */
    @SuppressWarnings("AnnotateFormatMethod") // Tables compute the widths in their formats.
    void printf(String format, Object... values) {
        out.printf(Locale.ROOT, format, values);
    }

    /** The format of a column that has room for some names, and for that of their total. */
    static String column(Stream<String> names, String total) {
        return "%-" + names.mapToInt(String::length).reduce(total.length(), Math::max) + "s";
    }

    /** Prints a row of a table of metrics, in which fractions have four decimals. */
    void row(String label, int cellWidth, Collection<?> cells) {
        out.print(label);
        cells.forEach(cell -> printf(" %" + cellWidth + (cell instanceof Double ? ".4f" : "s"), cell));
        out.println();
    }

    void warn(List<String> warnings) {
        warnings.forEach(warning -> out.println("warning: " + warning));
    }

    /** Prints what became of videos that failed, and why. */
    void failures(String outcome, Stream<FailedVideo> videos) {
        videos.forEach(video -> out.println(outcome + " " + video.videoId() + ": " + video.message()));
    }

    /** Says something on standard error. It lies between the lines of the log, and so is JSON when those are. */
    void say(String text) {
        if (jsonLog) {
            text.lines().filter(line -> !line.isBlank()).forEach(line -> err.print(JsonLog.info(line.strip())));
        } else {
            err.println(timed(text));
        }
        err.flush();
    }

    private static String timed(String line) {
        return timedLog && !line.isEmpty() ? Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line : line;
    }

    /** Says a line after the name of the program. */
    void note(String line) {
        say("flowcut: " + line);
    }

    /** Says that a model has failed its check, and returns the exit code for that. Quiet commands say this too. */
    int failedCheck(String cause) {
        note(cause + "; check its predictions before you use them");
        return ExitCode.MODEL_FAILED_CHECK;
    }

    /** The one line of JSON that ends the output of a command with {@code --json}. */
    void json(Object value) {
        out.println(Json.text(value));
    }
}
