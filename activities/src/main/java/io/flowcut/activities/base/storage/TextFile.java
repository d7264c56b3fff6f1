package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Text and tables as editors and spreadsheets save them. */
public final class TextFile {
    /** The line by which Excel is told the separator. */
    private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=(.)\"?(?=\\R)");

    public static final Charset WESTERN = Charset.forName("windows-1252");

    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");
    private static final int LINES_SAMPLED = 50;
    private static final Logger LOG = LoggerFactory.getLogger(TextFile.class);

    private TextFile() {}

    /**
     * A row of a table that is not empty.
     *
     * @param number as a spreadsheet counts them, from 1
     */
    public record Row(int number, List<String> cells) {
        /** Empty where the row has no such column. */
        public String cell(int column) {
            return column >= 0 && column < cells.size() ? cells.get(column) : "";
        }

        public List<String> headings() {
            return cells.stream().map(TextFile::heading).toList();
        }
    }

    /** A cell as the name of a column: "Video ID" and "video_id" are both "videoid". */
    public static String heading(String cell) {
        return PUNCTUATION.matcher(cell.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    /** UTF-16 where the first bytes of a file say so, and otherwise UTF-8. */
    public static Charset charset(byte[] start) {
        if (start.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if ((start[0] == (byte) 0xff && start[1] == (byte) 0xfe) || (start[0] != 0 && start[1] == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return (start[0] == (byte) 0xfe && start[1] == (byte) 0xff) || (start[0] == 0 && start[1] != 0)
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }

    /** The text without its byte order mark. What is not Unicode is read as Excel writes it in western countries, with a warning. */
    public static String text(String file, byte[] content) {
        try {
            CharsetDecoder decoder = charset(content).newDecoder();
            return decoder.decode(ByteBuffer.wrap(content)).toString().replace("\ufeff", "");
        } catch (CharacterCodingException e) {
            warnOfCharset(file);
            return new String(content, WESTERN);
        }
    }

    public static void warnOfCharset(String file) {
        LOG.warn("{}: not UTF-8, so it is read as Windows-1252; save it as UTF-8 if names come out wrong", file);
    }

    /** Like {@link #rows}. Where quotes do not match, each line is a row, and the faulty ones are read without their quotes, with a warning. */
    public static List<Row> rowsDespiteQuotes(String file, String text) {
        try {
            return rows(file, text);
        } catch (FlowCutException e) {
            LOG.warn("{}, so each line is read as one row", e.getMessage());
        }
        String separator = String.format(Locale.ROOT, "\\x{%x}", (int) separator(text));
        String cell = " *+(?:\"(?:[^\"]++|\"\")*+\" *+|(?!\")[^" + separator + "]*+)";
        Pattern sound = Pattern.compile(cell + "(?:" + separator + cell + ")*+");
        return rows(
                file,
                text.lines()
                        .map(line -> sound.matcher(line).matches() ? line : line.replace("\"", ""))
                        .collect(Collectors.joining("\n")));
    }

    /**
     * The rows of a table whose cells are separated by tabs, semicolons, commas or bars, without spaces around the cells.
     *
     * @throws FlowCutException of type BadInput when its quotes do not match
     */
    public static List<Row> rows(String file, String text) {
        Matcher declared = SEPARATOR_LINE.matcher(text);
        boolean isDeclared = declared.lookingAt();
        CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(separator(text));
        List<Row> rows = new ArrayList<>();
        int number = 1;
        try (MappingIterator<String[]> read = new CsvMapper()
                .readerFor(String[].class)
                .with(schema)
                .withFeatures(CsvParser.Feature.WRAP_AS_ARRAY, CsvParser.Feature.TRIM_SPACES)
                .readValues(isDeclared ? text.substring(declared.end()) : text)) {
            for (; read.hasNextValue(); number++) {
                List<String> cells = Stream.of(read.nextValue())
                        .map(cell -> cell.replaceAll("^[\\h\\v]+|[\\h\\v]+$", ""))
                        .toList();
                if (cells.stream().anyMatch(cell -> !cell.isEmpty())) {
                    rows.add(new Row(number, cells));
                }
            }
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + " row " + number + ": its quotes do not match", e);
        }
        return rows;
    }

    /** The separator that a table declares, or else the one that most lines have outside quotes. A table of one column may have commas in a few of its cells. */
    public static char separator(String text) {
        Matcher declared = SEPARATOR_LINE.matcher(text);
        if (declared.lookingAt()) {
            return declared.group(1).charAt(0);
        }
        List<String> lines = text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("# "))
                .limit(LINES_SAMPLED)
                .map(line -> line.replaceAll("\"[^\"]*\"", ""))
                .toList();
        char best = '\t';
        long most = 0;
        for (char separator : "\t;,|".toCharArray()) {
            long count =
                    lines.stream().filter(line -> line.indexOf(separator) >= 0).count();
            if (count > most && (2 * count > lines.size() || lines.get(0).indexOf(separator) >= 0)) {
                best = separator;
                most = count;
            }
        }
        return best;
    }
}
