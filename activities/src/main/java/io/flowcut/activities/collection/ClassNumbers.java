package io.flowcut.activities.collection;

import io.flowcut.workflows.config.ClassNames;
import java.util.List;
import java.util.stream.Stream;

/**
 * Numbers the classes of labels that follow published ones. A published class keeps its number, also when no track has it any more, and new classes come
 * after it. The user can ask for other numbers in two ways: by a job without {@code --append} that has other classes, and outside of collections, by importing a label list
 * with {@code --classes}.
 *
 * @param published in the order of their numbers
 */
public record ClassNumbers(List<String> published, Change change) {
    public static final ClassNumbers NEW = new ClassNumbers(List.of(), Change.REPLACEMENT);

    /** How the labels change. */
    public enum Change {
        /** Any change of a collection. */
        OF_A_COLLECTION,
        /** A correction or a removal in another output. */
        EDIT,
        /** A job without {@code --append}. */
        REPLACEMENT
    }

    /**
     * All classes in the order of their numbers.
     *
     * @param listed the classes that a job or a label list has named, in their order
     * @param needed the classes that a new output with these labels would have, in its order
     */
    public List<String> of(List<String> listed, List<String> needed) {
        List<String> listedNames =
                listed.stream().filter(name -> !name.equals(ClassNames.NONE)).toList();
        boolean inListedOrder =
                published.stream().filter(listedNames::contains).toList().equals(listedNames);
        boolean keeps = switch (change) {
            case OF_A_COLLECTION -> true;
            case EDIT -> inListedOrder;
            case REPLACEMENT -> inListedOrder && needed.containsAll(published);
        };
        return keeps
                ? Stream.concat(published.stream(), needed.stream()).distinct().toList()
                : needed;
    }
}
