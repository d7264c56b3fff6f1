package io.flowcut.activities.output;

import com.google.common.collect.Sets;
import io.flowcut.activities.video.input.FolderListing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Collects the classes that each split has objects of, to find those that a model cannot learn. */
public final class ClassCoverage {
    private static final int NAMED = 20;

    private final Set<String> training = new TreeSet<>();
    private final Set<String> validation = new TreeSet<>();

    public void add(Set<String> classes, boolean isValidation) {
        (isValidation ? validation : training).addAll(classes);
    }

    /** Names the classes that are only in the validation split; empty if there are none. */
    public Optional<String> warning() {
        List<String> untrained = List.copyOf(Sets.difference(validation, training));
        return untrained.isEmpty()
                ? Optional.empty()
                : Optional.of("the given split has all objects of these classes in validation, so a model cannot learn"
                        + " them: " + FolderListing.some(untrained, NAMED));
    }
}
