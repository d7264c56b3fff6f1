package io.flowcut.activities.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Greedy non-maximum suppression. */
public final class Suppression {

    private Suppression() {}

    /**
     * The candidates that no better one which was kept suppresses. They are judged as the stream is read.
     *
     * @param suppresses is given the better one first
     */
    public static <T> Stream<T> greedy(List<T> bestFirst, BiPredicate<T, T> suppresses) {
        List<T> kept = new ArrayList<>();
        return bestFirst.stream()
                .filter(one -> kept.stream().noneMatch(better -> suppresses.test(better, one)) && kept.add(one));
    }
}
