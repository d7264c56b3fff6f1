package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What the columns of MOT text mean, decided from all rows of all files. The first six are frame, identity, left, top, width and height.
 * Trackers and datasets use the others in different ways. Rows of MOTS have frame, identity, class, height, width and run lengths.
 */
final class MotColumns {
    /** The class of ignored regions in MOTS. */
    static final int MOTS_IGNORED = 10;

    private static final int FLAG = 6;
    private static final int CLASS = 7;

    /** Normalised boxes may reach a little beyond the edge. */
    private static final double NORMALISED = 2;

    private final SortedSet<Integer> classNumbers = new TreeSet<>();
    private boolean masks;
    private boolean normalised = true;
    private boolean frameZero;
    private boolean someRowCounts;
    private boolean classColumn = true;
    private boolean scores;
    private int columns;

    MotColumns(List<LabelFile> files, StepProgress progress) {
        // Until a row shows that column 7 is a flag, those with a 0 in it count too.
        SortedSet<Integer> flagged = new TreeSet<>();
        for (LabelFile file : files) {
            NumberRow.forEach(file, row -> {
                note(row, flagged);
                progress.finished(0);
            });
        }
        classNumbers.addAll(someRowCounts ? Set.of() : flagged);
    }

    /** Whether a row may be one of this format. In YOLO's, the second number is a coordinate. */
    static boolean fits(NumberRow row) {
        return row.size() >= 6 && NumberRow.isNumber(row.cells().get(1)) && row.number(1) % 1 == 0;
    }

    static boolean hasMask(NumberRow row) {
        // Run lengths may consist of digits alone, but they are far more of them than in a height.
        return row.size() == 6
                && (!NumberRow.isNumber(row.cells().get(5))
                        || row.cells().get(5).matches("\\d{7,}"));
    }

    private void note(NumberRow row, Set<Integer> flagged) {
        if (row.size() < 6 || row.whole(0) < 0) {
            throw row.broken("expected frame, identity, left, top, width and height");
        }
        frameZero |= row.whole(0) == 0;
        if (hasMask(row)) {
            masks = true;
            normalised = false;
            if (row.whole(2) != MOTS_IGNORED) {
                classNumbers.add(row.whole(2));
            }
            return;
        }
        columns = Math.max(columns, row.size());
        normalised &= IntStream.range(2, 6).allMatch(i -> Math.abs(row.number(i)) < NORMALISED);
        boolean counts = row.size() <= FLAG || row.number(FLAG) != 0;
        someRowCounts |= counts;
        scores |= IntStream.of(FLAG, CLASS + 1).anyMatch(column -> column < row.size() && !isWhole(row, column, 2));
        if (row.size() > CLASS) {
            // With ten columns, MOT15 has a position in the world, and VisDrone a class, a truncation and an occlusion.
            classColumn &= isWhole(row, CLASS, Integer.MAX_VALUE)
                    && (row.size() < 10 || (isWhole(row, CLASS + 1, 2) && isWhole(row, CLASS + 2, 2)));
            if (classColumn && row.whole(CLASS) >= 0) {
                (counts ? classNumbers : flagged).add(row.whole(CLASS));
            }
        }
    }

    private static boolean isWhole(NumberRow row, int column, int most) {
        double number = NumberRow.isNumber(row.cells().get(column)) ? row.number(column) : Double.NaN;
        return number % 1 == 0 && number >= -1 && number <= most;
    }

    boolean hasMasks() {
        return masks;
    }

    /** Whether column 7 or 9 has more than flags, as the confidences of a tracker are. */
    boolean hasScores() {
        return scores;
    }

    boolean isNormalised() {
        return normalised;
    }

    int firstFrame() {
        return frameZero ? 0 : 1;
    }

    int columns() {
        return columns;
    }

    /** Those of the rows that are not ignored. */
    SortedSet<Integer> classNumbers() {
        return classColumn ? classNumbers : new TreeSet<>();
    }

    /** Negative where the row has none. */
    int classOf(NumberRow row) {
        return hasMask(row) ? row.whole(2) : classColumn && row.size() > CLASS ? row.whole(CLASS) : -1;
    }

    /** A 0 in column 7 marks a distractor, unless a tool has written it in all rows. */
    boolean isIgnored(NumberRow row) {
        return hasMask(row)
                ? row.whole(2) == MOTS_IGNORED
                : someRowCounts && row.size() > FLAG && row.number(FLAG) == 0;
    }
}
