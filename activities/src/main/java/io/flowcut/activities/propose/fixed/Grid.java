package io.flowcut.activities.propose.fixed;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Floats;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** A quantity that changes slowly over an image, such as light or noise, in 8 x 8 cells. */
record Grid(float[] cells) {
    private static final int SIDE = 8;

    /** Each cell is measured on so many pixels each way. */
    private static final int POINTS = 7;

    /**
     * Each cell gets the median of its neighbourhood, so that an object which fills a few of them changes nothing.
     *
     * @param measure gives the value of a cell from the indices of some of its pixels
     */
    static Grid of(int width, int height, ToDoubleFunction<int[]> measure) {
        float[] cells = new float[SIDE * SIDE];
        int[] pixels = new int[POINTS * POINTS];
        for (int cell = 0; cell < cells.length; cell++) {
            for (int i = 0; i < pixels.length; i++) {
                pixels[i] = place(cell / SIDE, i / POINTS, height) * width + place(cell % SIDE, i % POINTS, width);
            }
            cells[cell] = (float) measure.applyAsDouble(pixels);
        }
        try (Mat mat = PlaneFilter.mat(cells, SIDE, SIDE, 1)) {
            opencv_imgproc.medianBlur(mat, mat, 3);
            return new Grid(PlaneFilter.floats(mat));
        }
    }

    /** Of each cell the median of several grids. */
    static Grid medianOf(List<Grid> grids) {
        return byCell(cell ->
                Median.of(grids.stream().mapToDouble(grid -> grid.cells[cell]).toArray()));
    }

    Grid map(DoubleUnaryOperator change) {
        return byCell(cell -> change.applyAsDouble(cells[cell]));
    }

    private static Grid byCell(IntToDoubleFunction value) {
        float[] cells = new float[SIDE * SIDE];
        for (int cell = 0; cell < cells.length; cell++) {
            cells[cell] = (float) value.applyAsDouble(cell);
        }
        return new Grid(cells);
    }

    private static int place(int cell, int point, int length) {
        return (2 * (cell * POINTS + point) + 1) * length / (2 * SIDE * POINTS);
    }

    /** Its value for each pixel; the caller closes it. */
    Mat mat(int width, int height) {
        return PlaneFilter.resize(PlaneFilter.mat(cells, SIDE, SIDE, 1), width, height, opencv_imgproc.INTER_LINEAR);
    }

    double at(double x, double y, FrameSize size) {
        int row = (int) (y * SIDE / size.height());
        int column = (int) (x * SIDE / size.width());
        return cells[row * SIDE + column];
    }

    double median() {
        return Median.of(Doubles.toArray(Floats.asList(cells)));
    }
}
