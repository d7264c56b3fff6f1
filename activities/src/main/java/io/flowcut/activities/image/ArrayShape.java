package io.flowcut.activities.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What tifffile notes of the array that it writes: its shape, and perhaps its axes. Those without a name are taken in ImageJ's order. */
final class ArrayShape {
    private static final Pattern SHAPE = Pattern.compile("^\\{.*\"shape\": *\\[([^\\]]*)");
    private static final Pattern NAMES = Pattern.compile("\"axes\": *\"(\\w*)");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,9}");

    private final List<Integer> shape;
    private final String names;

    /** The axes that run over pages, first the one that changes from page to page. */
    private final StringBuilder order = new StringBuilder();

    private final List<Integer> lengths = new ArrayList<>();
    private boolean guessed;

    /** @param values the numbers in a page */
    ArrayShape(String description, long values) {
        shape = LENGTH.matcher(find(SHAPE, description))
                .results()
                .map(MatchResult::group)
                .map(Integer::valueOf)
                .toList();
        names = find(NAMES, description);
        int above = shape.size();
        for (long inPage = 1; above > 0 && inPage < values; ) {
            inPage *= shape.get(--above);
        }
        List<Integer> longer =
                IntStream.range(0, above).filter(i -> shape.get(i) > 1).boxed().toList();
        for (int k = longer.size() - 1; k >= 0; k--) {
            int i = longer.get(k);
            boolean named = i < names.length() && "CZT".indexOf(names.charAt(i)) >= 0;
            order.append(named ? names.charAt(i) : k == 0 ? 'T' : k == longer.size() - 1 ? 'C' : 'Z');
            lengths.add(shape.get(i));
            guessed |= !named && longer.size() > 1;
        }
    }

    private static String find(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .findFirst()
                .map(one -> one.group(1))
                .orElse("");
    }

    Axes axes() {
        return new Axes(
                order.toString(),
                axis -> IntStream.range(0, order.length())
                        .filter(i -> order.charAt(i) == axis)
                        .map(lengths::get)
                        .reduce(1, (one, other) -> (int) Math.min(Integer.MAX_VALUE, (long) one * other)));
    }

    /** Why its pages cannot be told apart. Two axes count as one only where they are neighbours, and neither is time. */
    Optional<String> refusal() {
        return order.toString().matches(".*(TT|(.)(?!\\2).+\\2).*")
                ? Optional.of(this + " has other axes than time, slices and channels; save each position or series as a"
                        + " file of its own, with axes such as TZCYX")
                : Optional.empty();
    }

    /** What was assumed of axes without a name. */
    Optional<String> guess() {
        String taken = IntStream.range(0, order.length())
                .map(i -> order.length() - 1 - i)
                .mapToObj(i -> lengths.get(i) + " "
                        + List.of("channels", "slices", "times").get("CZT".indexOf(order.charAt(i))))
                .collect(Collectors.joining(" of "));
        return guessed
                ? Optional.of(this + " does not name all axes as T, Z or C, and is read as " + taken)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "its array of the shape " + shape + (names.isEmpty() ? "" : " (" + names + ")");
    }
}
