package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.labels.MotLabels;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides for a whole set which classes of its ground truth are scored. Each sequence may number them by a class list of its own. */
final class ScoredClasses {
    private static final String PEDESTRIAN = "pedestrian";
    private static final String PEOPLE = "(?i)pedestrian|person";

    private final Path root;
    private final Collection<Sequence> sequences;
    private final boolean masks;
    private final Optional<String> category;
    private final Map<Path, List<String>> lists = new HashMap<>();
    private final int first;
    private final boolean benchmark;

    /** Names or numbers; empty for all. */
    private final List<String> chosen;

    /** @param info whether the set has the seqinfo.ini of MOTChallenge */
    ScoredClasses(Path root, Collection<Sequence> sequences, boolean masks, boolean info, MotOptions options) {
        this.root = root;
        this.sequences = sequences;
        this.masks = masks;
        category = options.category();
        if (info || category.isPresent() || !options.truthCategories().isEmpty()) {
            sequences.stream()
                    .filter(Sequence::text)
                    .forEach(one -> lists.put(one.source(), DatasetFinder.motClasses(one.source(), root)));
        }
        first = MotText.firstClass(sequences);
        benchmark =
                info && first == 1 && lists.values().stream().allMatch(list -> list.isEmpty() || fitsBenchmark(list));
        chosen = options.truthCategories().isEmpty() ? choose() : options.truthCategories();
        options.truthCategories().forEach(this::requireUsed);
    }

    /** Whether the classes of MOTChallenge and MOTS apply. */
    boolean benchmark() {
        return benchmark;
    }

    private boolean fitsBenchmark(List<String> list) {
        return masks
                ? list.size() == MotLabels.MOTS_CLASSES.size() && list.get(1).matches(PEOPLE)
                : list.size() == 1 || list.indexOf("distractor") == MotLabels.CLASSES.indexOf("distractor");
    }

    private List<String> choose() {
        if (category.isPresent()) {
            String name = category.get();
            boolean classes = !rows(List.of()).isEmpty();
            boolean listed = lists.values().stream()
                    .anyMatch(list -> !numbers(name, list, first).isEmpty());
            // Many sets have the layout of MOTChallenge and other classes, whereas those of MOTS are a part of its
            // format.
            if (classes && (listed || (masks && isUsed(name)))) {
                requireUsed(name);
                return List.of(name);
            }
            if (!benchmark && rows(List.of()).size() > 1) {
                throw badInput(root, "no class is called " + name + classesInUse());
            }
        }
        return benchmark ? List.of(masks ? "2" : "1") : List.of();
    }

    private boolean isUsed(String name) {
        return !rows(List.of(name)).isEmpty();
    }

    private void requireUsed(String name) {
        if (!isUsed(name)) {
            throw badInput(root, "no object has the class " + name + classesInUse());
        }
    }

    private String classesInUse() {
        Set<String> used = rows(List.of()).keySet();
        return used.isEmpty()
                ? "; its objects have no classes"
                : "; choose among its classes with --gt-class: " + String.join(", ", used);
    }

    /** The numbers of the classes that are scored in a sequence; empty where all are. */
    Optional<Set<String>> in(Sequence truth) {
        return numbers(chosen, truth);
    }

    private Optional<Set<String>> numbers(List<String> wanted, Sequence truth) {
        Set<String> numbers = new HashSet<>();
        // The tracks of an output have the names of their classes.
        wanted.forEach(name -> numbers.addAll(truth.text() ? numbers(name, names(truth), first) : Set.of(name)));
        return wanted.isEmpty() ? Optional.empty() : Optional.of(numbers);
    }

    /**
     * Which predictions count. In text without a class list, the numbers are those of the ground truth or of the format.
     *
     * @param folder the predictions as the user named them
     */
    Predicate<MotDetection> inPredictions(Path folder, int firstClass, Sequence truth, Sequence found) {
        if (category.isPresent() && found.text()) {
            List<String> own = DatasetFinder.motClasses(found.source(), folder);
            List<String> names = own.isEmpty() ? list(truth) : own;
            List<String> usual = found.masks() ? MotLabels.MOTS_CLASSES : MotLabels.CLASSES;
            return among(
                    names.isEmpty() ? numbers(category.get(), usual, 1) : numbers(category.get(), names, firstClass));
        }
        if (benchmark && found.text() && found.masks()) {
            // TrackEval reads one class of a MOTS file alone, and MOTS has other numbers than boxes have.
            return among(in(truth).filter(any -> masks).orElse(numbers(PEDESTRIAN, MotLabels.MOTS_CLASSES, 1)));
        }
        return category.isPresent() ? among(Set.of(category.get())) : any -> true;
    }

    private static Predicate<MotDetection> among(Set<String> classes) {
        return one -> one.category() != null && classes.contains(one.category());
    }

    private List<String> list(Sequence truth) {
        return lists.getOrDefault(truth.source(), List.of());
    }

    private List<String> names(Sequence truth) {
        if (!list(truth).isEmpty() || first == 0) {
            return list(truth);
        }
        return masks ? MotLabels.MOTS_CLASSES : benchmark ? MotLabels.CLASSES : List.of();
    }

    /** Of a name or of a number. A person is a pedestrian where the names do not tell the two apart. */
    private static Set<String> numbers(String name, List<String> names, int first) {
        boolean exact = names.stream().anyMatch(name::equalsIgnoreCase);
        if (!exact && name.matches("(class-)?\\d+")) {
            return Set.of(name.replace("class-", ""));
        }
        return IntStream.range(0, names.size())
                .filter(i -> exact
                        ? names.get(i).equalsIgnoreCase(name)
                        : name.matches(PEOPLE) && names.get(i).matches(PEOPLE))
                .mapToObj(i -> Integer.toString(i + first))
                .collect(Collectors.toSet());
    }

    /** The number of rows by the name of their class, of the wanted classes or else of all. */
    private SortedMap<String, Integer> rows(List<String> wanted) {
        SortedMap<String, Integer> rows = new TreeMap<>();
        for (Sequence truth : sequences) {
            List<String> names = names(truth);
            Optional<Set<String>> numbers = numbers(wanted, truth);
            truth.categories().forEach((number, count) -> {
                int line =
                        truth.text() && number.matches("\\d+") ? Integer.parseInt(number) - first : Integer.MAX_VALUE;
                if (numbers.map(some -> some.contains(number)).orElse(true)) {
                    rows.merge(line < names.size() ? names.get(line) : number, count, Integer::sum);
                }
            });
        }
        return rows;
    }

    private static int sum(Map<String, Integer> rows) {
        return rows.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** What was decided, as a clause. */
    String description() {
        SortedMap<String, Integer> rows = rows(chosen);
        int others = sum(rows(List.of())) - sum(rows);
        String counting = rows.isEmpty() ? "no class" : "only " + String.join(", ", rows.keySet());
        String classes = others == 0
                ? "all its classes count"
                : counting + " counts, and " + others + " rows of other classes are left out (--gt-class)";
        return benchmark ? "MOTChallenge's rules apply because of seqinfo.ini; " + classes : classes;
    }
}
