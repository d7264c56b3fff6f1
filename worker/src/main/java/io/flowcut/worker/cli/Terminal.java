package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Json;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * Where the program writes: results to standard output, everything else to standard error.
 *
 * @param interactive whether a person watches standard error
 */
public record Terminal(PrintWriter out, PrintWriter err, boolean interactive) {

    /** Prints a result, with the numbers of no country. */
    void printf(String format, Object... values) {
        out.printf(Locale.ROOT, format, values);
    }

    /** Says a line on standard error. */
    void note(String line) {
        err.println("flowcut: " + line);
    }

    /** The one line of JSON that ends the output of a command with {@code --json}. */
    void json(Object value) {
        out.println(Json.text(value));
    }
}
