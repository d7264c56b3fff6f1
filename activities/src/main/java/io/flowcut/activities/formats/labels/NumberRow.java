package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A line of numbers in a text file, with any of the separators and encodings that editors and spreadsheets write. */
record NumberRow(LabelFile file, int line, List<String> cells) {
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern NOT_COMMAS = Pattern.compile("\\h*[;\\t|]\\h*");
    private static final Pattern SPACE_BETWEEN_NUMBERS = Pattern.compile("\\d\\h+[-\\d]");
    private static final Pattern COMMAS = Pattern.compile("\\h*,\\h*");
    private static final Pattern SPACES = Pattern.compile("\\h+");
    private static final Pattern MOTS_ROW = Pattern.compile("(\\d+ +){5}[0-o]+");
    private static final Pattern QUOTED_CELL = Pattern.compile("\"(-?\\d*(,\\d+)+(\\.\\d+)?)\"");
    private static final Pattern NOISE = Pattern.compile("[\"\\x{feff}\\x1a]");

    /** Lines that may stand above the first row: titles and headings. */
    private static final int HEADINGS = 5;

    /**
     * Reads rows for as long as the reader returns true. A file that does not soon begin with numbers has none.
     *
     * @return the cells of the first line above the rows that has as many as a table of boxes, in lower case; none without such a line
     */
    static List<String> read(LabelFile file, Predicate<NumberRow> reader) {
        List<String> heading = List.of();
        try (InputStream in = new BufferedInputStream(file.open())) {
            BufferedReader lines = lines(in);
            int headings = 0;
            boolean begun = false;
            NumberRow doubtful = null;
            int number = 1;
            for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
                List<String> cells = cells(line);
                if (cells.isEmpty() || cells.get(0).startsWith("#")) {
                    continue;
                }
                begun |= cells.size() > 1 && isNumber(cells.get(0)) && isNumber(cells.get(1));
                if (!begun
                        && doubtful == null
                        && cells.size() >= 5
                        && 2 * cells.stream().filter(NumberRow::isNumber).count() > cells.size()) {
                    doubtful = new NumberRow(file, number, cells);
                }
                // Above other rows, a line of mostly numbers is a damaged row and no heading.
                if (begun && doubtful != null) {
                    throw doubtful.broken("column " + (isNumber(doubtful.cells.get(0)) ? 2 : 1) + " is not a number");
                }
                if (!begun && heading.isEmpty() && cells.size() >= 6) {
                    heading = cells.stream()
                            .map(cell -> cell.toLowerCase(Locale.ROOT))
                            .toList();
                }
                if (begun ? !reader.test(new NumberRow(file, number, cells)) : ++headings > HEADINGS) {
                    break;
                }
            }
        } catch (IOException e) {
            throw file.unreadable(e);
        }
        return heading;
    }

    /** The cells of the first line, in lower case. */
    static List<String> firstLine(LabelFile file) {
        try (InputStream in = new BufferedInputStream(file.open())) {
            return cells(Objects.requireNonNullElse(lines(in).readLine(), "").toLowerCase(Locale.ROOT));
        } catch (IOException e) {
            throw file.unreadable(e);
        }
    }

    private static BufferedReader lines(InputStream in) throws IOException {
        in.mark(2);
        byte[] start = in.readNBytes(2);
        in.reset();
        return new BufferedReader(new InputStreamReader(in, TextFile.charset(start)));
    }

    static void forEach(LabelFile file, Consumer<NumberRow> reader) {
        read(file, row -> {
            reader.accept(row);
            return true;
        });
    }

    private static List<String> cells(String line) {
        String text = NOISE.matcher(QUOTED_CELL.matcher(line).replaceAll(cell -> withoutCommas(cell.group(1))))
                .replaceAll("")
                .strip();
        // Run lengths may hold semicolons.
        if (MOTS_ROW.matcher(text).matches()) {
            return List.of(SPACES.split(text));
        }
        Pattern separator = NOT_COMMAS.matcher(text).find()
                ? NOT_COMMAS
                : SPACE_BETWEEN_NUMBERS.matcher(text).find() ? SPACES : COMMAS;
        // Between other separators, a comma is a decimal comma.
        return text.isEmpty()
                ? List.of()
                : List.of(separator.split(separator == COMMAS ? text : text.replace(',', '.')));
    }

    /** Commas before a point group thousands. In "1,021" the comma may do either, so that becomes no number. */
    private static String withoutCommas(String number) {
        return number.replace(",", number.contains(".") ? "" : number.matches("-?[1-9]\\d{0,2},\\d{3}") ? "_" : ".");
    }

    static boolean isNumber(String cell) {
        return NUMBER.matcher(cell).matches();
    }

    int size() {
        return cells.size();
    }

    double number(int column) {
        String cell = cells.get(column);
        if (!isNumber(cell) || !Double.isFinite(Double.parseDouble(cell))) {
            throw broken("column " + (column + 1) + " is not a number");
        }
        return Double.parseDouble(cell);
    }

    int whole(int column) {
        double number = number(column);
        if (number != (int) number) {
            throw broken("column " + (column + 1) + " is not a whole number");
        }
        return (int) number;
    }

    FlowCutException broken(String cause) {
        return FlowCutException.badInput(file + " line " + line, cause);
    }
}
