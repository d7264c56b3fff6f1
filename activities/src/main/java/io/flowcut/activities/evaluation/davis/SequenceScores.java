package io.flowcut.activities.evaluation.davis;

import io.flowcut.activities.evaluation.davis.DavisResult.Statistics;
import io.flowcut.activities.evaluation.davis.DavisResult.Subject;
import io.flowcut.activities.objects.HungarianAssignment;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Gives the found objects of a sequence to its true ones.
 *
 * @param frames the frames that count, at least one
 * @param proposals highest label found; empty masks stand for what is missing to the number of true objects
 */
record SequenceScores(List<FrameScores> frames, int objects, int proposals) {

    /** Each true object with the found one of its label. */
    List<Subject> byLabel() {
        return IntStream.range(0, objects)
                .mapToObj(object -> subject(object, object))
                .toList();
    }

    /** One to one, so that the sum of (J + F) / 2 is largest; by the label of the found object. */
    List<Subject> assigned() {
        int candidates = Math.max(objects, proposals);
        double[][] cost = new double[objects][candidates];
        for (int object = 0; object < objects; object++) {
            for (int candidate = 0; candidate < candidates; candidate++) {
                double region = 0;
                double contour = 0;
                for (FrameScores frame : frames) {
                    region += frame.region(object, candidate);
                    contour += frame.contour(object, candidate);
                }
                cost[object][candidate] = -(region / frames.size() + contour / frames.size()) / 2;
            }
        }
        int[] assignment = HungarianAssignment.solve(cost);
        return IntStream.range(0, objects)
                .mapToObj(object -> subject(object, assignment[object]))
                .sorted(Comparator.comparingInt(Subject::found))
                .toList();
    }

    private Subject subject(int object, int candidate) {
        List<Double> region =
                frames.stream().map(frame -> frame.region(object, candidate)).toList();
        List<Double> contour =
                frames.stream().map(frame -> frame.contour(object, candidate)).toList();
        return new Subject(object + 1, candidate + 1, Statistics.of(region), Statistics.of(contour), region, contour);
    }
}
