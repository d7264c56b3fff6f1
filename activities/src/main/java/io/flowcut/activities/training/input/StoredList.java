package io.flowcut.activities.training.input;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A list of any length in the artifact store, in pages of JSON lines. Only the pages that were read last are in memory. Thread-safe. */
final class StoredList<T> extends AbstractList<T> {
    private static final int PAGE = 512;
    private static final int KEPT_PAGES = 128;

    /** Where a list lies. */
    record Pages(int size, List<ArtifactRef> pages) {}

    private final ArtifactStore store;
    private final Pages stored;
    private final Class<T> type;
    private final Supplier<?> restore;
    private final Cache<ArtifactRef, List<String>> recent = Caffeine.newBuilder()
            .initialCapacity(KEPT_PAGES)
            .maximumSize(KEPT_PAGES)
            .executor(Runnable::run)
            .build();

    /** @param restore writes the same list again, after the garbage collection has taken a page */
    StoredList(ArtifactStore store, Pages stored, Class<T> type, Supplier<?> restore) {
        this.store = store;
        this.stored = stored;
        this.type = type;
        this.restore = restore;
    }

    @Override
    public int size() {
        return stored.size();
    }

    @Override
    public T get(int index) {
        ArtifactRef page = stored.pages().get(Objects.checkIndex(index, size()) / PAGE);
        return Json.own(recent.get(page, this::lines).get(index % PAGE).getBytes(StandardCharsets.UTF_8), type);
    }

    private List<String> lines(ArtifactRef page) {
        return new String(read(page), StandardCharsets.UTF_8).lines().toList();
    }

    private byte[] read(ArtifactRef page) {
        try {
            return store.read(page);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            var _ = restore.get();
            return store.read(page);
        }
    }

    /** Stores a list as it grows. */
    static final class Writer {
        /** Pages that are sent to the store at a time. */
        private static final int TOGETHER = 32;

        private final ArtifactStore store;
        private final List<ArtifactRef> pages = new ArrayList<>();
        private final List<ByteArrayOutputStream> unsent = new ArrayList<>();
        private int size;

        Writer(ArtifactStore store) {
            this.store = store;
        }

        void add(Object element) {
            if (size++ % PAGE == 0) {
                if (unsent.size() == TOGETHER) {
                    send();
                }
                unsent.add(new ByteArrayOutputStream());
            }
            ByteArrayOutputStream page = unsent.getLast();
            page.writeBytes(Json.bytes(element));
            page.write('\n');
        }

        private void send() {
            ArtifactRef[] sent = new ArtifactRef[unsent.size()];
            store.together(IntStream.range(0, sent.length)
                    .<Runnable>mapToObj(i -> () -> sent[i] =
                            store.put("application/jsonl", unsent.get(i).toByteArray()))
                    .toArray(Runnable[]::new));
            pages.addAll(Arrays.asList(sent));
            unsent.clear();
        }

        Pages finish() {
            send();
            return new Pages(size, pages);
        }
    }
}
