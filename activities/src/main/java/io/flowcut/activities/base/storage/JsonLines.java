package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.common.collect.Lists;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.lang3.function.FailableSupplier;

/**
 * An artifact of compressed JSON lines in the making, one object a line, so that neither writer nor reader holds more than one.
 * Closing it without a commit leaves no trace.
 */
public final class JsonLines implements AutoCloseable {
    private static final String MEDIA_TYPE = "application/gzip";
    private final ArtifactSink sink;
    private final OutputStream out;
    private int count;

    public JsonLines(ArtifactStore store) {
        sink = store.create(MEDIA_TYPE);
        try {
            // The default level would take a third of the time of matching, and save only a sixth of the size.
            out = new GZIPOutputStream(sink.stream(), 1 << 16) {
                {
                    def.setLevel(Deflated.FAST);
                }
            };
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    public static ArtifactRef store(ArtifactStore store, Iterable<?> objects) {
        try (JsonLines lines = new JsonLines(store)) {
            objects.forEach(lines::write);
            return lines.commit();
        }
    }

    public void write(Object object) {
        try {
            StoredJson.writeTo(out, object);
            out.write('\n');
        } catch (IOException e) {
            throw unwritable(e);
        }
        count++;
    }

    public int count() {
        return count;
    }

    /** Makes the artifact durable. */
    public ArtifactRef commit() {
        try {
            out.close();
        } catch (IOException e) {
            throw unwritable(e);
        }
        return sink.commit();
    }

    @Override
    public void close() {
        sink.close();
    }

    /**
     * Opens an artifact to read its objects, once and in order. Its digest has been verified when there is no further one.
     *
     * @throws FlowCutException of type Storage, here and from the iterator, when it cannot be read
     */
    public static <T> Reader<T> open(ArtifactStore store, ArtifactRef lines, Class<T> type) {
        return open(store, lines, Json.COMPACT.readerFor(type));
    }

    /** Opens an artifact to read its objects with the caller's reader. */
    public static <T> Reader<T> open(ArtifactStore store, ArtifactRef lines, ObjectReader objects) {
        InputStream stream = store.open(lines);
        return new Reader<>(
                lines.uri(), reading(lines.uri(), () -> objects.readValues(new GZIPInputStream(stream, 1 << 16))));
    }

    public static <T> List<T> read(ArtifactStore store, ArtifactRef lines, Class<T> type) {
        try (Reader<T> reader = open(store, lines, type)) {
            return Lists.newArrayList(reader);
        }
    }

    public static final class Reader<T> implements Iterator<T>, AutoCloseable {
        private final String name;
        private final MappingIterator<T> objects;

        private Reader(String name, MappingIterator<T> objects) {
            this.name = name;
            this.objects = objects;
        }

        @Override
        public boolean hasNext() {
            return reading(name, objects::hasNextValue);
        }

        @Override
        public T next() {
            return reading(name, objects::nextValue);
        }

        @Override
        public void close() {
            try {
                objects.close();
            } catch (IOException e) {
                throw unreadable(name, e);
            }
        }
    }

    private static <T> T reading(String name, FailableSupplier<T, IOException> work) {
        try {
            return work.get();
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    private static FlowCutException unwritable(IOException e) {
        return FlowCutException.storage("JSON lines", "cannot be written: " + e.getMessage(), e);
    }

    private static FlowCutException unreadable(String name, IOException e) {
        String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return FlowCutException.storage(name, "cannot be read: " + cause, e);
    }
}
