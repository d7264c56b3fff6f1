package io.flowcut.activities.evaluation.mot;

import java.util.List;
import java.util.Optional;

/**
 * What the user says of an evaluation. What is left empty is decided from the files.
 *
 * @param masks whether masks are scored where the ground truth has boxes too
 * @param centres whether boxes are compared by their centres
 * @param category the name of the only class that is scored
 * @param truthCategories the names or numbers of the ground truth's classes that are scored, where they differ from it
 * @param truthFirstFrame the number that the ground truth's text gives the first frame of a video
 * @param predictedFirstFrame the same for predictions in text
 */
public record MotOptions(
        boolean masks,
        boolean centres,
        Optional<String> category,
        List<String> truthCategories,
        Optional<Integer> truthFirstFrame,
        Optional<Integer> predictedFirstFrame) {}
