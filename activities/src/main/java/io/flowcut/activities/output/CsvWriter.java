package io.flowcut.activities.output;

import com.google.common.base.CharMatcher;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes CSV in UTF-8 for spreadsheets, which may also divide cells at semicolons and tabs. Jackson's writer quotes neither of these. */
public final class CsvWriter implements Closeable {
    private static final CharMatcher NEEDS_QUOTES = CharMatcher.anyOf(",;\t\r\n\"");

    /** What a spreadsheet takes for a formula, a number, a date or a truth value, and pandas for a missing value. */
    private static final Pattern NO_TEXT = Pattern.compile("(?is)[\\s=+\\-@'#<].*"
            + "|(?=.*\\d)[^\\p{L}_]*+(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}[^\\p{L}_]*+"
            + "|[^\\p{L}_]++([et][^\\p{L}_]++)?(z|[ap]m?)?"
            + "|true|false|n/?a|nan|null|none|inf|infinity");

    /** Where a formula begins for a spreadsheet that does not divide cells at commas. Quotes do not help there, since they are in the middle of its cells. */
    private static final Pattern INNER_FORMULA = Pattern.compile("(?<=[;\\t\\r\\n])(?=[ \"]*+[=+\\-@])");

    private final Writer out;

    /** @param out is closed with this writer */
    public CsvWriter(OutputStream out) {
        this.out = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    }

    /** A name as a cell. CSV has no types, so apostrophes are added where a spreadsheet would read something other than text. */
    public static String asText(String name) {
        return (NO_TEXT.matcher(name).matches() ? "'" : "")
                + INNER_FORMULA.matcher(name).replaceAll("'");
    }

    /** Writes a row, with quotes around the cells that need them. */
    public void write(List<String> cells) throws IOException {
        out.write(cells.stream().map(CsvWriter::quoted).collect(Collectors.joining(",", "", "\n")));
    }

    private static String quoted(String cell) {
        return NEEDS_QUOTES.matchesAnyOf(cell) ? '"' + cell.replace("\"", "\"\"") + '"' : cell;
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
