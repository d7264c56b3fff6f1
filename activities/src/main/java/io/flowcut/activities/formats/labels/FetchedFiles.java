package io.flowcut.activities.formats.labels;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem.Entry;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.labels.LabelFile.Opener;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Brings label files that lie in S3 or in a zip to this machine. The small ones of S3 are fetched together into one temporary file. The
 * others, and all that readers need by their paths, are copied to the scratch folder.
 */
final class FetchedFiles implements AutoCloseable {
    /** Larger files are fetched one by one. */
    private static final long SMALL = 8 << 20;

    /** LabelMe embeds each image in its file of labels. */
    private static final Pattern EMBEDDED_IMAGE = Pattern.compile("\"imageData\"\\s*:\\s*\"[^\"]*+\"");

    /** No file of labels shrinks as much in a zip as one that is made to fill a disk. */
    private static final long MOST_PACKING = 500;

    private final Storage storage;
    private final StepProgress progress;
    private final SpillFile fetched;
    private final Map<Entry, Long> offsets = new ConcurrentHashMap<>();
    private final Map<Entry, Path> copies = new HashMap<>();
    private @Nullable WorkFolder work;

    FetchedFiles(Storage storage, StepProgress progress) {
        this.storage = storage;
        this.progress = progress;
        fetched = new SpillFile(storage.artifacts().spills());
    }

    LabelFile inS3(Entry entry, String name) {
        Opener content = () -> offsets.containsKey(entry)
                ? new ByteArrayInputStream(fetched.read(offsets.get(entry)))
                : storage.files().open(entry.location()).orElseThrow(() -> gone(entry));
        Opener opener = entry.size() > SMALL ? () -> Files.newInputStream(copy(entry, content)) : content;
        return new LabelFile(entry, name, /* zipped= */ false, opener, () -> copy(entry, content));
    }

    LabelFile inZip(ZipFile zip, ZipEntry member, Location location, String name) {
        long size = member.getSize();
        Opener content = () -> {
            if (size > LabelFile.LARGEST_IN_MEMORY && size / MOST_PACKING > member.getCompressedSize()) {
                throw badInput(location, "unpacks to " + size + " bytes from " + member.getCompressedSize());
            }
            return zip.getInputStream(member);
        };
        Entry entry = LabelFile.entry(location, size);
        return new LabelFile(entry, name, /* zipped= */ true, content, () -> copy(entry, content));
    }

    /** Fetches those of the files that lie in S3, all together. */
    void fetch(List<LabelFile> wanted) {
        List<Entry> missing = wanted.stream()
                .filter(file -> !file.zipped() && file.location().path().isEmpty())
                .map(LabelFile::entry)
                .filter(entry -> entry.size() <= SMALL && !offsets.containsKey(entry))
                .toList();
        StepProgress counted = progress.counting("label files fetched", missing.size());
        int before = offsets.size();
        long largest = missing.stream().mapToLong(Entry::size).max().orElse(0);
        for (List<Entry> group : Lists.partition(missing, Parallel.filesInMemory(largest))) {
            Parallel.forEach(group.get(0).location(), group, entry -> {
                byte[] content = storage.files().read(entry.location()).orElseThrow(() -> gone(entry));
                offsets.put(entry, fetched.append(withoutImage(content)));
            });
            counted.finished(offsets.size() - before);
        }
    }

    /** In Latin-1 every byte is one character, so all others stay as they are. */
    private static byte[] withoutImage(byte[] content) {
        if (content.length == 0 || content[0] != '{') {
            return content;
        }
        Matcher image = EMBEDDED_IMAGE.matcher(new String(content, StandardCharsets.ISO_8859_1));
        return image.replaceFirst("\"imageData\": null").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static FlowCutException gone(Entry file) {
        return FlowCutException.storage(file.location(), "was removed while the labels were read", null);
    }

    private Path copy(Entry file, Opener source) {
        if (copies.containsKey(file)) {
            return copies.get(file);
        }
        work = work == null ? new WorkFolder(storage.artifacts().spills()) : work;
        Path copy = work.path().resolve(copies.size() + ".copy");
        LongConsumer copied = progress.countingBytes("of labels copied", file.size());
        try (InputStream in = source.open();
                OutputStream out = Files.newOutputStream(copy)) {
            byte[] buffer = new byte[1 << 16];
            long total = 0;
            // A zip may hold more than it says.
            for (int read = in.read(buffer); read >= 0 && total < file.size(); read = in.read(buffer)) {
                out.write(buffer, 0, read);
                total += read;
                copied.accept(total);
            }
        } catch (ZipException | EOFException e) {
            throw badInput(file.location(), "cannot be read: " + FlowCutException.oneLine(e.getMessage()));
        } catch (IOException e) {
            throw FlowCutException.storage(file.location(), "cannot be copied to " + copy + ": " + e.getMessage(), e);
        }
        copies.put(file, copy);
        return copy;
    }

    /** A failure that names the user's files in place of their copies. */
    FlowCutException ofOriginals(FlowCutException failure) {
        String message = String.valueOf(failure.getMessage());
        for (Entry file : copies.keySet()) {
            message =
                    message.replace(copies.get(file).toString(), file.location().toString());
        }
        return new FlowCutException(failure.type(), message, failure);
    }

    @Override
    public void close() {
        try (WorkFolder folder = work) {
            fetched.close();
        }
    }
}
