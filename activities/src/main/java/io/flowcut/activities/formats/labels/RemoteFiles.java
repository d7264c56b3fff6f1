package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileBatches;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Label files in S3. The small ones are fetched together into one temporary file, and the others when they are opened. */
final class RemoteFiles implements AutoCloseable {
    private static final StepKey FETCH = StepKey.of("label files", 1);

    /** Larger files are fetched one by one. */
    private static final long SMALL = 8 << 20;

    /** LabelMe embeds each image in its file of labels. */
    private static final Pattern EMBEDDED_IMAGE = Pattern.compile("\"imageData\"\\s*:\\s*\"[^\"]*+\"");

    private final Storage storage;
    private final LocalCopies copies;
    private final StepProgress progress;
    private final SpillFile fetched;

    RemoteFiles(Storage storage, LocalCopies copies, StepProgress progress) {
        this.storage = storage;
        this.copies = copies;
        this.progress = progress;
        fetched = new SpillFile(storage.artifacts().spills());
    }

    LabelFile of(FileSystem.Entry entry, String name) {
        return new InS3(entry, name);
    }

    /** Fetches those of the files that lie in S3, all together. */
    void fetch(List<LabelFile> wanted) {
        Map<FileSystem.Entry, InS3> missing = new LinkedHashMap<>();
        for (LabelFile file : wanted) {
            if (file instanceof InS3 remote && remote.offset < 0 && file.size() <= SMALL) {
                missing.put(remote.entry, remote);
            }
        }
        StepProgress counted = progress.counting("label files fetched", missing.size());
        AtomicInteger done = new AtomicInteger();
        FileBatches.read(
                storage.artifacts(),
                FETCH,
                List.copyOf(missing.keySet()),
                entry -> withoutImage(storage.files().read(entry.location()).orElseThrow(() -> gone(entry.location()))),
                (entry, content) -> {
                    Objects.requireNonNull(missing.get(entry)).offset = fetched.append(content);
                    counted.finished(done.incrementAndGet());
                });
    }

    /** In Latin-1 every byte is one character, so all others stay as they are. */
    private static byte[] withoutImage(byte[] content) {
        return content.length == 0 || content[0] != '{'
                ? content
                : EMBEDDED_IMAGE
                        .matcher(new String(content, StandardCharsets.ISO_8859_1))
                        .replaceFirst("\"imageData\": null")
                        .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static FlowCutException gone(Location file) {
        return FlowCutException.storage(file, "was removed while the labels were read", null);
    }

    @Override
    public void close() {
        fetched.close();
    }

    private final class InS3 implements LabelFile {
        private final FileSystem.Entry entry;
        private final String name;

        /** Where its content lies once it is fetched. */
        private long offset = -1;

        InS3(FileSystem.Entry entry, String name) {
            this.entry = entry;
            this.name = name;
        }

        @Override
        public Location location() {
            return entry.location();
        }

        @Override
        public FileSystem.Entry entry() {
            return entry;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long size() {
            return entry.size();
        }

        @Override
        public InputStream open() throws IOException {
            return offset < 0 && size() > SMALL ? Files.newInputStream(path()) : content();
        }

        private InputStream content() {
            return offset >= 0
                    ? new ByteArrayInputStream(fetched.read(offset))
                    : storage.files().open(location()).orElseThrow(() -> gone(location()));
        }

        @Override
        public Path path() {
            return copies.of(this, this::content);
        }

        @Override
        public String toString() {
            return location().toString();
        }
    }
}
