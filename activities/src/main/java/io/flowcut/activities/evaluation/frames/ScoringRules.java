package io.flowcut.activities.evaluation.frames;

import io.flowcut.workflows.config.ClassNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How all models of one comparison are scored.
 *
 * @param classes those of the ground truth; empty where all objects count as one class
 * @param masks whether the ground truth and all models have masks. These then decide what is found, and otherwise the boxes do
 */
public record ScoringRules(List<String> classes, boolean masks) {
    /** Classes count if the ground truth and all models have some, and at least one name is shared. */
    public static ScoringRules of(List<String> ofLabels, List<List<String>> ofModels, boolean masks) {
        ScoringRules named = new ScoringRules(ofLabels, masks);
        boolean allHaveClasses = Stream.concat(Stream.of(ofLabels), ofModels.stream())
                .noneMatch(names -> names.equals(List.of(ClassNames.NONE)));
        boolean shared = ofModels.stream()
                .flatMap(List::stream)
                .anyMatch(name -> named.classOf(name).isPresent());
        return allHaveClasses && shared ? named : new ScoringRules(List.of(), masks);
    }

    /** The class that an object counts for; empty if the ground truth does not have it, so that nothing is known about it. */
    public Optional<String> classOf(String name) {
        if (classes.isEmpty()) {
            return Optional.of(ClassNames.NONE);
        }
        return classes.contains(name)
                ? Optional.of(name)
                : classes.stream().filter(name::equalsIgnoreCase).findFirst();
    }
}
