package io.flowcut.activities.video.survey;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Finds the bars around the image of a letterboxed or pillarboxed video. Darkness alone makes no bar, or night scenes would be
 * cropped: a bar stays the same through the whole video, and ends in a straight edge behind which the image begins. Bars that
 * are not plain black, but coloured, captioned or filled with a blurred copy of the image, have to come in equal pairs.
 */
public final class Bars {
    /** Levels by which noise and compression change a bar, and the level of the lightest black. */
    private static final int NOISE = 8;

    private static final int BLACK = 32;

    /** Lines between a bar and the image, in which compression mixes the two. */
    private static final int BLUR = 8;

    /** Shares of a side: the thinnest bar that is worth a crop, and the least that is left. */
    private static final double THINNEST = 0.03;

    private static final double LEAST_IMAGE = 0.2;

    /** Shares of blank pixels in a plain bar and in one with a caption, and of lit pixels in the first line of the image. */
    private static final double PLAIN = 0.98;

    private static final double CAPTIONED = 0.8;
    private static final double LIT = 0.4;

    /** How much more detail an image has than the blurred copy beside it. */
    private static final double SHARPER = 4;

    /** Detail is measured in one of so many frames: at first, and from {@link #SETTLED} on, when a single frame changes little. */
    private static final int DETAIL_EVERY = 8;

    private static final int LATER_DETAIL_EVERY = 64;
    private static final int SETTLED = 256;

    /** Frames that a byte can count. */
    private static final int MOST_RECENT = 255;

    /** The frame at which the counts are first looked at. Most videos have shown by then that they have no bars. */
    private static final int FIRST_LOOK = 8;

    private final int width;
    private final int height;

    /** For each pixel the frames in which it differs from the darkest corner. */
    private final int[] differs;

    /** The counts of the latest frames, which are not yet added to the totals. OpenCV adds bytes many at a time. */
    private final byte[] recent;

    /** Sums of the second derivative along each row and each column. */
    private final double[] rowDetail;

    private final double[] columnDetail;
    /** The frame of the video that it takes first. */
    private final int firstFrame;

    private int frames;
    private boolean black = true;

    /** Whether any line is still blank enough for a bar. None becomes so again, so the counting ends when none is. */
    private boolean possible = true;

    public Bars(int width, int height, int firstFrame) {
        this.firstFrame = firstFrame;
        this.width = width;
        this.height = height;
        differs = new int[width * height];
        recent = new byte[width * height];
        rowDetail = new double[height];
        columnDetail = new double[width];
    }

    /**
     * All that is known of the frames so far.
     *
     * @param differs empty where no line is blank
     */
    public record Counts(int frames, boolean black, int[] differs, double[] rowDetail, double[] columnDetail) {}

    /** Begins with those of a video's first frames. */
    public static Bars of(Counts counts) {
        Bars bars = new Bars(counts.columnDetail.length, counts.rowDetail.length, 0);
        bars.add(counts);
        return bars;
    }

    /** Takes those of the next frames. */
    public void add(Counts counts) {
        possible &= counts.differs.length > 0;
        if (possible) {
            Arrays.setAll(differs, i -> differs[i] + counts.differs[i]);
        }
        Arrays.setAll(rowDetail, i -> rowDetail[i] + counts.rowDetail[i]);
        Arrays.setAll(columnDetail, i -> columnDetail[i] + counts.columnDetail[i]);
        black &= counts.black;
        frames += counts.frames;
    }

    public Counts counts() {
        countRecent();
        int[] counted = possible ? differs.clone() : new int[0];
        return new Counts(frames, black, counted, rowDetail.clone(), columnDetail.clone());
    }

    public void add(Grey frame) {
        if (possible) {
            count(frame);
            if (frames % MOST_RECENT == FIRST_LOOK) {
                countRecent();
                possible = hasBlankLine();
            }
        }
        int every = firstFrame + frames < SETTLED ? DETAIL_EVERY : LATER_DETAIL_EVERY;
        if (frames++ % every == 0) {
            addDetail(frame.levels(), every / DETAIL_EVERY);
        }
    }

    private void count(Grey frame) {
        int bar = Math.min(
                Math.min(frame.at(0, 0), frame.at(width, 0)), Math.min(frame.at(0, height), frame.at(width, height)));
        black &= bar <= BLACK;
        try (Mat levels = frame.mat();
                Mat beyond = new Mat();
                Mat counts = PlaneFilter.mat(recent, width, height, 1)) {
            opencv_imgproc.threshold(levels, beyond, bar + NOISE, 1, opencv_imgproc.THRESH_BINARY);
            opencv_core.add(counts, beyond, counts);
            opencv_imgproc.threshold(levels, beyond, bar - NOISE - 1, 1, opencv_imgproc.THRESH_BINARY_INV);
            opencv_core.add(counts, beyond, counts);
            counts.data().get(recent);
        }
    }

    private boolean hasBlankLine() {
        Box all = new Box(0, 0, width, height);
        IntPredicate blank = count -> count == 0;
        return Stream.of(shares(all, /* rows= */ true, blank), shares(all, /* rows= */ false, blank))
                .flatMapToDouble(Arrays::stream)
                .anyMatch(share -> share >= PLAIN);
    }

    /** Beyond the border, the image repeats its outermost pixels. OpenCV has no vector code for these sums, and takes several times as long. */
    private void addDetail(byte[] levels, int weight) {
        int[] columns = new int[width];
        for (int y = 0; y < height; y++) {
            int line = y * width;
            int above = Math.max(0, y - 1) * width;
            int below = Math.min(height - 1, y + 1) * width;
            int row = 0;
            int left = levels[line] & 0xff;
            for (int x = 0; x < width; x++) {
                int level = levels[line + x] & 0xff;
                int right = levels[line + Math.min(width - 1, x + 1)] & 0xff;
                row += Math.abs(left - 2 * level + right);
                columns[x] += Math.abs((levels[above + x] & 0xff) - 2 * level + (levels[below + x] & 0xff));
                left = level;
            }
            rowDetail[y] += (double) weight * row;
        }
        Arrays.setAll(columnDetail, x -> columnDetail[x] + (double) weight * columns[x]);
    }

    private void countRecent() {
        for (int i = 0; i < differs.length; i++) {
            differs[i] += recent[i] & 0xff;
        }
        Arrays.fill(recent, (byte) 0);
    }

    /** The image between the bars, in the area that the frames were reduced from; empty where there are none. */
    public Optional<Box> finish(Box area) {
        countRecent();
        Box all = new Box(0, 0, width, height);
        // With bars on all sides, the edge of one pair may be long enough only when the other pair is gone.
        Box image = possible ? crop(crop(crop(all, /* rows= */ true), /* rows= */ false), /* rows= */ true) : all;
        if (image.equals(all)) {
            int top = blurred(rowDetail);
            int left = top > 0 ? 0 : blurred(columnDetail);
            image = Box.between(left, top, width - left, height - top);
        }
        Box scaled = image.scaled((double) area.width() / width, (double) area.height() / height);
        return image.equals(all) ? Optional.empty() : Optional.of(scaled.moved(area.left(), area.top()));
    }

    /** An area without the bars above and below it, or to its left and right. */
    private Box crop(Box area, boolean rows) {
        int lines = rows ? area.height() : area.width();
        int length = rows ? area.width() : area.height();
        double[] blank = shares(area, rows, count -> count == 0);
        double[] lit = shares(area, rows, count -> 4L * count >= frames);
        double[] blankBack = reversed(blank);
        int first = edge(blank, lit);
        int last = edge(blankBack, reversed(lit));
        if (Math.abs(first - last) > Math.max(2, lines / 100)) {
            first = black && mean(blank, 0, first) >= PLAIN ? first : 0;
            last = black && mean(blankBack, 0, last) >= PLAIN ? last : 0;
            // Where the image is dark along one bar, the other one tells its edge.
            first = first == 0 && mean(blank, 0, last) >= PLAIN ? last : first;
            last = last == 0 && mean(blankBack, 0, first) >= PLAIN ? first : last;
        }
        if (first + last < THINNEST * lines || lines - first - last < LEAST_IMAGE * lines) {
            return area;
        }
        return rows
                ? new Box(area.left(), area.top() + first, length, lines - first - last)
                : new Box(area.left() + first, area.top(), lines - first - last, length);
    }

    /** Of each row or column of an area, the share of the pixels whose count passes a test. */
    private double[] shares(Box area, boolean rows, IntPredicate counted) {
        double[] shares = new double[rows ? area.height() : area.width()];
        double pixel = 1.0 / (rows ? area.width() : area.height());
        for (int y = 0; y < area.height(); y++) {
            for (int x = 0; x < area.width(); x++) {
                shares[rows ? y : x] += counted.test(differs[(area.top() + y) * width + area.left() + x]) ? pixel : 0;
            }
        }
        return shares;
    }

    /** The lines of the bar that these lines begin with. The innermost edge counts: those before it belong to a caption. */
    private static int edge(double[] blank, double[] lit) {
        int edge = 0;
        int lastBlank = -BLUR - 1;
        for (int line = 0; line < blank.length * (1 - LEAST_IMAGE); line++) {
            if (blank[line] >= PLAIN) {
                lastBlank = line;
            } else if (line - lastBlank <= BLUR
                    && edge <= lastBlank
                    && lit[line] >= Math.max(LIT, lit[line + 1] * 0.9)
                    && lit[Math.max(0, line - 3)] < lit[line] / 2
                    && mean(blank, 0, line) >= CAPTIONED) {
                edge = line;
            }
        }
        return edge;
    }

    /** The lines of each of two bars that have hardly any detail, and behind which it begins at once. */
    private static int blurred(double[] detail) {
        double[] back = reversed(detail);
        int edge = 0;
        double best = SHARPER;
        for (int line = Math.max(BLUR, detail.length / 10); line < detail.length * (1 - LEAST_IMAGE) / 2; line++) {
            double step = Math.min(step(detail, line), step(back, line));
            if (step > best) {
                best = step;
                edge = line;
            }
        }
        return edge;
    }

    private static double step(double[] detail, int line) {
        double outside = Math.max(mean(detail, 0, line), mean(detail, line - 2, line));
        return mean(detail, line, line + 2) / (outside + 0.01 * mean(detail, 0, detail.length));
    }

    private static double mean(double[] values, int first, int end) {
        return Arrays.stream(values, first, end).average().orElse(0);
    }

    private static double[] reversed(double[] values) {
        return IntStream.range(0, values.length)
                .mapToDouble(i -> values[values.length - 1 - i])
                .toArray();
    }
}
