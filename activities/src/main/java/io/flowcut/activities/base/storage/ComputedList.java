package io.flowcut.activities.base.storage;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.IntFunction;

/** A list that cannot be changed, whose elements are made each time that they are asked for. Lists over all frames of a video take no memory so. */
public final class ComputedList<T> extends AbstractList<T> implements RandomAccess {
    private final int size;
    private final IntFunction<T> elements;

    public ComputedList(int size, IntFunction<T> elements) {
        this.size = size;
        this.elements = elements;
    }

    /** What a function makes of each element of another list. */
    public static <S, T> List<T> of(List<S> sources, Function<S, T> function) {
        return new ComputedList<>(sources.size(), i -> function.apply(sources.get(i)));
    }

    @Override
    public T get(int index) {
        return elements.apply(Objects.checkIndex(index, size));
    }

    @Override
    public int size() {
        return size;
    }
}
