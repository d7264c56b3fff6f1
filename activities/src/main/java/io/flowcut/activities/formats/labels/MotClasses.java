package io.flowcut.activities.formats.labels;

import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What the class numbers of MOT text stand for.
 *
 * @param names empty where nothing names the numbers
 * @param first the number of the first name
 * @param listed whether the names are a list of the user's, and not a benchmark's
 * @param clause says how that was decided
 */
record MotClasses(List<String> names, int first, boolean listed, String clause) {

    /** The lists of CVAT and FlowCut, whose text counts classes from 1. Those of detectors count from 0. */
    private static final Set<String> FROM_ONE = Set.of("labels.txt", "classes.names");

    /**
     * @param file one of the labels
     * @param benchmark whether the labels are known to be MOTChallenge's
     * @throws FlowCutException of type BadInput where a list may count from 0 or from 1
     */
    static MotClasses decide(
            MotColumns layout, LabelFile file, Optional<LabelClasses> list, boolean benchmark, ReadOptions options) {
        SortedSet<Integer> used = layout.classNumbers();
        boolean chosen = options.has(Variant.MOTCHALLENGE);
        if (used.isEmpty()) {
            List<String> names = list.map(LabelClasses::names).orElse(List.of());
            return new MotClasses(names, 1, /* listed= */ list.isPresent(), list.isPresent() ? "no classes" : "");
        }
        if (list.isPresent() && !chosen) {
            int first = given(options).orElseGet(() -> first(layout, file, list.get(), options));
            String clause = "classes of " + list.get().fileName() + ", from " + first;
            return new MotClasses(list.get().names(), first, /* listed= */ true, clause);
        }
        List<String> wanted = options.classes();
        // One name for one number needs no count.
        int first = given(options)
                .orElse(used.first() == 0 ? 0 : used.size() == 1 && wanted.size() == 1 ? used.first() : 1);
        List<String> usual = new ArrayList<>(layout.hasMasks() ? MotLabels.MOTS_CLASSES : MotLabels.CLASSES);
        usual.replaceAll(name -> name.equals("pedestrian") && wanted.contains("person") ? "person" : name);
        boolean known = used.first() > 0 && used.last() <= usual.size() && usual.containsAll(wanted);
        boolean covered = used.last() < first + wanted.size();
        if (chosen || (known && (benchmark || layout.hasMasks() || !(wanted.isEmpty() || covered)))) {
            return new MotClasses(
                    usual, 1, /* listed= */ false, "classes of " + (layout.hasMasks() ? "MOTS" : "MOTChallenge"));
        }
        if (!wanted.isEmpty()) {
            return new MotClasses(wanted, first, /* listed= */ true, "classes of --classes, from " + first);
        }
        String clause = "no class list, which --classes or " + options.choosing(Variant.MOTCHALLENGE) + " gives";
        // Most tools write the same number for all objects.
        return new MotClasses(List.of(), used.size() == 1 ? Integer.MAX_VALUE : 0, /* listed= */ false, clause);
    }

    private static Optional<Integer> given(ReadOptions options) {
        return options.has(Variant.CLASSES_FROM_0)
                ? Optional.of(0)
                : options.has(Variant.CLASSES_FROM_1) ? Optional.of(1) : Optional.empty();
    }

    private static int first(MotColumns layout, LabelFile file, LabelClasses list, ReadOptions options) {
        SortedSet<Integer> used = layout.classNumbers();
        // VisDrone's class 0 is "ignored regions", and some of its lists have that.
        if (used.first() == 0 || list.names().get(0).matches("(?i)ignored[ _-]regions?")) {
            return 0;
        }
        if (used.last() >= list.names().size()
                || FROM_ONE.contains(list.fileName())
                || list.numbered().keySet().iterator().next() == 1
                || !layout.hasScores()
                || file.name().contains("/gt/")) {
            return 1;
        }
        int number = used.first();
        throw file.broken("class " + number + " is \"" + list.names().get(number - 1) + "\" or \""
                + list.names().get(number) + "\" of " + list.fileName()
                + ", which may count from 1 or from 0; specify which with "
                + options.choosing(Variant.CLASSES_FROM_1) + " or " + options.choosing(Variant.CLASSES_FROM_0));
    }

    /** Null for a number that stands for no class. */
    @Nullable
    String name(int number) {
        return number < first ? null : number - first < names.size() ? names.get(number - first) : "class-" + number;
    }
}
