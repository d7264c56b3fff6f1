package io.flowcut.activities.propose.cuts.ncut;

import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/** All eigenvalues and eigenvectors of the small symmetric matrix that Lanczos projects the operator onto, by OpenCV. */
final class ProjectedEigensolver {
    private double[] values = new double[0];
    private double[] vectors = new double[0];

    /** Solves for the leading {@code count} rows and columns; the results stand until the next call. */
    void process(double[][] matrix, int count) {
        values = new double[count];
        vectors = new double[count * count];
        for (int i = 0; i < count; i++) {
            System.arraycopy(matrix[i], 0, vectors, i * count, count);
        }
        try (DoublePointer data = new DoublePointer(vectors);
                Mat projected = new Mat(count, count, opencv_core.CV_64F, data);
                Mat eigenvalues = new Mat();
                Mat eigenvectors = new Mat()) {
            opencv_core.eigen(projected, eigenvalues, eigenvectors);
            new DoublePointer(eigenvalues.data()).get(values);
            new DoublePointer(eigenvectors.data()).get(vectors);
        }
    }

    /** The eigenvalue of rank {@code rank}, 0 the largest. */
    double value(int rank) {
        return values[rank];
    }

    /** Entry {@code row} of the unit eigenvector of rank {@code rank}. */
    double entry(int row, int rank) {
        return vectors[rank * values.length + row];
    }
}
