package io.flowcut.activities.collection;

import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Numbers the classes of labels that follow published ones. A published class keeps its number, also when no track has it any more, and new classes come
 * after it. The numbers start again only where a list of classes has nothing in common with the published ones, and never in a collection.
 *
 * @param published in the order of their numbers
 * @param provisional the classes that a running review has added. Such a class is dropped with its last track, unless that would move a class that is not provisional
 */
public record ClassNumbers(List<String> published, Change change, Set<String> provisional) {
    public static final ClassNumbers NEW = new ClassNumbers(List.of(), Change.REPLACEMENT);

    public ClassNumbers(List<String> published, Change change) {
        this(published, change, Set.of());
    }

    /** How the labels change. */
    public enum Change {
        /** Any change of a collection. */
        OF_A_COLLECTION,
        /** A correction or a removal in another output. */
        EDIT,
        /** A job without {@code --append}, or the assembly of a dataset. */
        REPLACEMENT
    }

    /**
     * All classes in the order of their numbers.
     *
     * @param listed the classes that a job or a label list has named, in their order
     * @param needed the classes that a new output with these labels would have, in its order
     */
    public List<String> of(List<String> listed, List<String> needed) {
        boolean hasList = listed.stream().anyMatch(name -> !name.equals(ClassNames.NONE));
        boolean keeps = switch (change) {
            case OF_A_COLLECTION -> true;
            // Every label list has "object", so it alone does not keep the first import from giving the numbers.
            case EDIT -> !hasList || published.stream().anyMatch(name -> !name.equals(ClassNames.NONE));
            case REPLACEMENT -> !hasList || !Collections.disjoint(published, needed);
        };
        if (!keeps) {
            return needed;
        }
        int open = (int)
                published.reversed().stream().takeWhile(provisional::contains).count();
        List<String> kept = new ArrayList<>(published);
        kept.subList(kept.size() - open, kept.size()).retainAll(needed);
        return Stream.concat(kept.stream(), needed.stream()).distinct().toList();
    }
}
