package io.flowcut.activities.segment.sam;

import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps results on SAM's device, and frees those that were used least recently. A cache of a library would not do, since it frees what another thread is
 * about to use. Thread-safe.
 */
final class DeviceCache<K, V> implements AutoCloseable {
    private final long capacity;
    private final Consumer<V> free;
    private final Map<K, Slot> slots = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** @param capacity is exceeded only while more are in use */
    DeviceCache(long capacity, Consumer<V> free) {
        this.capacity = capacity;
        this.free = free;
    }

    private final class Slot {
        private @Nullable V value;
        private int users;

        synchronized V get(Supplier<V> compute) {
            if (value == null) {
                value = compute.get();
            }
            return value;
        }

        synchronized boolean isEmpty() {
            return value == null;
        }

        /** Takes a value, or frees it if another thread was faster. */
        synchronized void offer(V computed) {
            if (value == null) {
                value = computed;
            } else {
                free.accept(computed);
            }
        }

        synchronized void free() {
            if (value != null) {
                free.accept(value);
            }
        }
    }

    /** One thread's use of some values, which stay until it is closed. */
    final class Use implements AutoCloseable {
        private final List<Slot> held = new ArrayList<>();

        V get(K key, Supplier<V> compute) {
            return slot(key).get(compute);
        }

        /** @param compute gives the values of all keys that are missing */
        List<V> getAll(List<K> keys, Function<List<K>, List<V>> compute) {
            List<K> missing =
                    keys.stream().distinct().filter(key -> slot(key).isEmpty()).toList();
            // A batch is computed without locks, since two threads could take those in opposite orders.
            if (missing.size() > 1) {
                Streams.forEachPair(missing.stream().map(this::slot), compute.apply(missing).stream(), Slot::offer);
            }
            return keys.stream()
                    .map(key -> get(key, () -> compute.apply(List.of(key)).get(0)))
                    .toList();
        }

        private Slot slot(K key) {
            Slot slot = hold(key);
            held.add(slot);
            return slot;
        }

        @Override
        public void close() {
            release(held);
        }
    }

    Use use() {
        return new Use();
    }

    private synchronized Slot hold(K key) {
        Slot slot = slots.computeIfAbsent(key, any -> new Slot());
        slot.users++;
        return slot;
    }

    private synchronized void release(List<Slot> held) {
        held.forEach(slot -> slot.users--);
        shrinkTo(capacity);
    }

    private synchronized void shrinkTo(long size) {
        for (Iterator<Slot> oldest = slots.values().iterator(); slots.size() > size && oldest.hasNext(); ) {
            Slot slot = oldest.next();
            if (slot.users == 0) {
                oldest.remove();
                slot.free();
            }
        }
    }

    @Override
    public void close() {
        shrinkTo(0);
    }
}
