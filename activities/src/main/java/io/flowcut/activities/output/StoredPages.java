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
 *
 * @param type of the values, which JSON can hold
 */
public record StoredPages<T>(ArtifactStore store, Class<T> type) {
    /** Positions of a page. */
    public static final int SIZE = 256;

    /**
     * @param index the values so far; empty: there are none yet
     * @return the new index
     */
    public ArtifactRef put(Optional<ArtifactRef> index, SortedMap<Integer, T> values) {
        SortedMap<Integer, ArtifactRef> pages =
                index.isPresent() ? read(index.get(), ArtifactRef.class) : new TreeMap<>();
        SortedMap<Integer, T> left = values;
        while (!left.isEmpty()) {
            int number = left.firstKey() / SIZE;
            int end = (number + 1) * SIZE;
            SortedMap<Integer, T> page = pages.containsKey(number) ? read(pages.get(number), type) : new TreeMap<>();
            page.putAll(left.headMap(end));
            pages.put(number, StoredJson.write(store, page));
            left = left.tailMap(end);
        }
        return StoredJson.write(store, pages);
    }

    /** The values from a position on, in order. */
    public Stream<Map.Entry<Integer, T>> from(int first, ArtifactRef index) {
        return read(index, ArtifactRef.class).tailMap(first / SIZE).values().stream()
                .flatMap(page -> read(page, type).tailMap(first).entrySet().stream());
    }

    private <V> SortedMap<Integer, V> read(ArtifactRef ref, Class<V> values) {
        JavaType map = Json.COMPACT.getTypeFactory().constructMapType(TreeMap.class, Integer.class, values);
        try {
            return Json.COMPACT.readValue(store.read(ref), map);
        } catch (IOException e) {
            throw FlowCutException.storage(ref.uri(), "not a page of values: " + e.getMessage(), e);
        }
    }
}
