package io.flowcut.activities.formats.json;

import java.util.List;
import java.util.function.IntFunction;

/** The pages of a long list in a file, of which only the one that was used last is in memory. Thread-safe. */
public final class RecentPage<T> {
    private final IntFunction<List<T>> reader;
    private List<T> values;
    private int page;

    public RecentPage(List<T> first, IntFunction<List<T>> reader) {
        this.reader = reader;
        values = first;
    }

    public synchronized List<T> get(int number) {
        values = number == page ? values : reader.apply(number);
        page = number;
        return values;
    }
}
