package io.flowcut.activities.evaluation.davis;

import io.flowcut.activities.objects.LabelMap;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * J and F of every true object with every found one, in one frame.
 *
 * @param found number of found objects with a score; those of higher labels are not in the frame
 * @param region J by true object, then by found object, by their labels; the found label 0 stands for an empty mask
 * @param contour F in the same order
 */
record FrameScores(int found, double[][] region, double[][] contour) {
    /**
     * Void pixels of the truth are background.
     *
     * @param objects number of true objects; labels above are background
     * @param found labels of the same size, without void pixels
     */
    static FrameScores compare(LabelMap truth, int objects, LabelMap found) {
        int foundObjects = found.highest(found.voidLabel());
        // Pixels by their true label, then by their found one.
        long[][] shared = new long[objects + 1][foundObjects + 1];
        for (int i = 0; i < truth.labels().length; i++) {
            int object = truth.label(i);
            if (object != 0 && object <= objects) {
                shared[object][found.label(i)]++;
            }
        }
        Boundary[] trueBoundaries = Boundary.ofLabels(truth, objects);
        Boundary[] foundBoundaries = Boundary.ofLabels(found, foundObjects);
        int[] trueAreas = Arrays.copyOf(truth.areas(), objects + 1);
        int[] foundAreas = found.areas();
        double[][] region = new double[objects + 1][foundObjects + 1];
        double[][] contour = new double[objects + 1][foundObjects + 1];
        for (int object = 1; object <= objects; object++) {
            region[object][0] = trueAreas[object] == 0 ? 1 : 0;
            contour[object][0] = Boundary.accuracy(trueBoundaries[object], foundBoundaries[0]);
            for (int label = 1; label <= foundObjects; label++) {
                long union = trueAreas[object] + foundAreas[label] - shared[object][label];
                region[object][label] = union == 0 ? 1 : (double) shared[object][label] / union;
                contour[object][label] = Boundary.accuracy(trueBoundaries[object], foundBoundaries[label]);
            }
        }
        return new FrameScores(foundObjects, region, contour);
    }

    /** What is found outside the void pixels of the truth, which then count for nobody. */
    static LabelMap outsideVoid(LabelMap truth, LabelMap found) {
        IntUnaryOperator judged = i -> truth.label(i) == truth.voidLabel() ? 0 : found.label(i);
        return LabelMap.of(found.width(), found.height(), found.isDeep(), judged);
    }

    /** J of a true object with a found one, both counted from 0. */
    double region(int object, int proposal) {
        return region[object + 1][proposal < found ? proposal + 1 : 0];
    }

    /** F of a true object with a found one, both counted from 0. */
    double contour(int object, int proposal) {
        return contour[object + 1][proposal < found ? proposal + 1 : 0];
    }
}
