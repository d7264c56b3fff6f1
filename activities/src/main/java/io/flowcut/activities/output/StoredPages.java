package io.flowcut.activities.output;

import com.fasterxml.jackson.databind.JavaType;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Values by position in the store: pages of JSON with {@link #SIZE} positions each, and an index of the pages. A change
 * writes the pages that it touches and a new index; the old index still shows the old values. One page is in memory at a
 * time, whatever the number of values.
 */
public final class StoredPages<T> {
    /** Positions of a page. */
    public static final int SIZE = 256;

    private final ArtifactStore store;
    private final JavaType indexType = type(ArtifactRef.class);
    private final JavaType pageType;

    /** @param type of the values, which JSON can hold */
    public StoredPages(ArtifactStore store, Class<T> type) {
        this.store = store;
        pageType = type(type);
    }

    private JavaType type(Class<?> values) {
        return Json.COMPACT.getTypeFactory().constructMapType(TreeMap.class, Integer.class, values);
    }

    /**
     * @param index the values so far; empty: there are none yet
     * @return the new index
     */
    public ArtifactRef put(Optional<ArtifactRef> index, SortedMap<Integer, T> values) {
        SortedMap<Integer, ArtifactRef> pages =
                index.map(ref -> this.<ArtifactRef>read(ref, indexType)).orElseGet(TreeMap::new);
        SortedMap<Integer, T> left = values;
        while (!left.isEmpty()) {
            int number = left.firstKey() / SIZE;
            int end = (number + 1) * SIZE;
            SortedMap<Integer, T> page = Optional.ofNullable(pages.get(number))
                    .map(ref -> this.<T>read(ref, pageType))
                    .orElseGet(TreeMap::new);
            page.putAll(left.headMap(end));
            pages.put(number, StoredJson.write(store, page));
            left = left.tailMap(end);
        }
        return StoredJson.write(store, pages);
    }

    /** The values from a position on, in order. */
    public Stream<Map.Entry<Integer, T>> from(int first, ArtifactRef index) {
        return this.<ArtifactRef>read(index, indexType).tailMap(first / SIZE).values().stream()
                .flatMap(page -> this.<T>read(page, pageType).tailMap(first).entrySet().stream());
    }

    private <V> SortedMap<Integer, V> read(ArtifactRef ref, JavaType type) {
        try {
            return Json.COMPACT.readValue(store.read(ref), type);
        } catch (IOException e) {
            throw FlowCutException.storage(ref.uri(), "not a page of values: " + e.getMessage(), e);
        }
    }
}
