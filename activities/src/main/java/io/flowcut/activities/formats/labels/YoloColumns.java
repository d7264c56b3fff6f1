package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * What the columns of YOLO labels mean, decided from all their rows. After the class comes a box (centre, width and height), a polygon, or a
 * box with keypoints. A confidence and an identity may follow, as Ultralytics' trackers and CVAT write them. One row cannot tell these apart:
 * a polygon may end with the coordinate 1, and so does that of track 1.
 */
final class YoloColumns {
    private static final Pattern KEYPOINT_SHAPE = Pattern.compile("(?m)^\\W*kpt_shape\\W+(\\d{1,4})\\W+([23])\\b");
    private static final Pattern WHOLE = Pattern.compile("\\d{1,9}");

    /** The class and a box. */
    private static final int BOX = 5;

    /** Rows whose geometry is tested for keypoints. */
    private static final int SAMPLED = 200;

    /** The shares of the rows that must look like keypoints for certainty, and for a doubt. */
    private static final double MOST = 0.5;

    private static final double SOME = 0.2;

    private final SortedSet<Integer> classNumbers = new TreeSet<>();
    private final SortedSet<Integer> sizes = new TreeSet<>();
    private final List<NumberRow> sample = new ArrayList<>();

    /** Rows that are longer than a box, and those of them that end with a whole number. */
    private long longRows;

    private long wholeEnds;

    /** Whether rows of an even and of an odd length end with a whole number above 1, which no coordinate and no confidence is. */
    private final boolean[] identified = new boolean[2];

    /** Columns of keypoints behind the box. */
    private final int keypoints;

    /** @param description the text of data.yaml; may be empty */
    YoloColumns(List<LabelFile> files, String description, ReadOptions options, StepProgress progress) {
        for (LabelFile file : files) {
            NumberRow.forEach(file, this::note);
            progress.finished(0);
        }
        // A single track may have the identity 1. One polygon that ends at the edge of the image is no track.
        if (wholeEnds == longRows && (longRows > 1 || (!sizes.isEmpty() && sizes.last() <= BOX + 2))) {
            Arrays.fill(identified, true);
        }
        keypoints = keypoints(description, options);
    }

    private void note(NumberRow row) {
        if (row.size() < BOX || row.whole(0) < 0) {
            throw row.broken("expected a class, and a box or a polygon");
        }
        classNumbers.add(row.whole(0));
        sizes.add(row.size());
        if (sample.size() < SAMPLED) {
            sample.add(row);
        }
        if (row.size() > BOX) {
            longRows++;
            wholeEnds += endsWhole(row) ? 1 : 0;
            identified[row.size() % 2] |= endsWhole(row) && row.number(row.size() - 1) > 1;
        }
    }

    private static boolean endsWhole(NumberRow row) {
        return WHOLE.matcher(row.cells().get(row.size() - 1)).matches();
    }

    private int keypoints(String description, ReadOptions options) {
        if (options.has(Variant.POLYGONS) || sizes.isEmpty() || sizes.first() < BOX + 2) {
            return 0;
        }
        Matcher shape = KEYPOINT_SHAPE.matcher(description);
        if (shape.find()) {
            return Integer.parseInt(shape.group(1)) * Integer.parseInt(shape.group(2));
        }
        // All objects have the same keypoints, but a tracker gives some no identity.
        Optional<KeypointFit> fit =
                sizes.last() - sizes.first() > 1 ? Optional.empty() : KeypointFit.best(sample, sizes.first());
        if (options.has(Variant.POSE)) {
            return fit.map(KeypointFit::columns).orElse(sizes.first() - BOX);
        }
        double share = fit.map(KeypointFit::share).orElse(0.0);
        if (share >= SOME && share < MOST) {
            throw sample.get(0)
                    .broken("the rows may be polygons, or boxes with keypoints; specify which with "
                            + options.choosing(Variant.POLYGONS) + " or " + options.choosing(Variant.POSE));
        }
        return share >= MOST ? fit.orElseThrow().columns() : 0;
    }

    SortedSet<Integer> classNumbers() {
        return classNumbers;
    }

    boolean hasKeypoints() {
        return keypoints > 0;
    }

    boolean hasIdentity(NumberRow row) {
        return row.size() > BOX + keypoints && endsWhole(row) && (hasKeypoints() || identified[row.size() % 2]);
    }

    boolean hasConfidences() {
        return sample.stream().anyMatch(row -> confidence(row).isPresent());
    }

    OptionalDouble confidence(NumberRow row) {
        int column = 1 + coordinates(row).length + keypoints;
        return column < row.size() - (hasIdentity(row) ? 1 : 0)
                ? OptionalDouble.of(row.number(column))
                : OptionalDouble.empty();
    }

    /** Whether all shapes are parallelograms, as rectangles are in normalised coordinates, and not all are upright. */
    boolean hasOrientedBoxes() {
        List<double[]> shapes = sample.stream().map(this::coordinates).toList();
        return shapes.stream()
                        .allMatch(at -> at.length == 8
                                && Math.hypot(at[0] + at[4] - at[2] - at[6], at[1] + at[5] - at[3] - at[7]) < 0.002)
                && shapes.stream().anyMatch(at -> Shape.ofPolygons(List.of(at)).givesMask());
    }

    /** Those of the box or the polygon. */
    double[] coordinates(NumberRow row) {
        if (row.size() < BOX + keypoints) {
            throw row.broken("expected a class, a box and " + keypoints + " numbers of keypoints, as kpt_shape says");
        }
        // What is left over of the pairs is a confidence.
        int count = hasKeypoints() ? BOX - 1 : (row.size() - (hasIdentity(row) ? 2 : 1)) / 2 * 2;
        return IntStream.rangeClosed(1, count).mapToDouble(row::number).toArray();
    }
}
