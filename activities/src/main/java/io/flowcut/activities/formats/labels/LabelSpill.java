package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.SpillFile;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Keeps labels in a temporary file, so that they may be larger than memory. Only their offsets are held. Not thread-safe. */
public final class LabelSpill implements AutoCloseable {

    private final SpillFile file;

    public LabelSpill(ArtifactStore store) {
        file = new SpillFile(store.spills());
    }

    /** An empty list that labels can be appended to, and read from until this is closed. */
    public List<Label> newList() {
        return new AbstractList<>() {
            private long[] offsets = new long[1];
            private int size;

            @Override
            public boolean add(Label label) {
                offsets = size < offsets.length ? offsets : Arrays.copyOf(offsets, 2 * size);
                offsets[size++] = file.append(Json.bytes(label));
                return true;
            }

            @Override
            public Label get(int index) {
                return Json.own(file.read(offsets[Objects.checkIndex(index, size)]), Label.class);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public void close() {
        file.close();
    }
}
