package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Json;
import java.io.PrintWriter;
import java.util.Collection;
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

    /** Prints a row of a table of metrics, in which fractions have four decimals. */
    void row(String label, int cellWidth, Collection<?> cells) {
        out.print(label);
        cells.forEach(cell -> printf(" %" + cellWidth + (cell instanceof Double ? ".4f" : "s"), cell));
        out.println();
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
