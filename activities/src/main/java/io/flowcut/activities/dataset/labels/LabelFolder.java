package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.step.StepProgress;
import io.flowcut.activities.storage.FileBatches;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.activities.storage.SpillFile;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a user has named as labels: one file, a folder or a zip, on a disk or in S3. They are listed at once, and fetched only when a
 * reader needs them. Copies lie in the scratch folder.
 */
public final class LabelFolder implements AutoCloseable {
    static final int LARGEST_IN_MEMORY = 1 << 28;

    private static final Logger LOG = LoggerFactory.getLogger(LabelFolder.class);
    private static final StepKey FETCH = StepKey.of("label files", 1);

    /** Larger files are fetched one by one. */
    private static final long SMALL = 8 << 20;

    /** LabelMe embeds each image in its file of labels. */
    private static final Pattern EMBEDDED_IMAGE = Pattern.compile("\"imageData\"\\s*:\\s*\"[^\"]*+\"");

    /** Names in the path of a file. MOTChallenge names a video two folders above its file. */
    private static final int LEAST_NAMES = 3;

    /** No file of labels shrinks as much in a zip as one that is made to fill a disk. */
    private static final long MOST_PACKING = 500;

    private final Storage storage;
    private final Location root;
    private final StepProgress progress;
    private final SpillFile fetched;
    private final List<LabelFile> files = new ArrayList<>();
    private final List<ZipFile> zips = new ArrayList<>();
    private final Map<LabelFile, Path> copies = new HashMap<>();

    /** The files of each folder that was listed, by their names. */
    private final Map<String, Map<String, LabelFile>> folders = new HashMap<>();

    /** The folders and zips that were listed with all below them. */
    private final List<Location> walked = new ArrayList<>();

    private @Nullable WorkFolder work;

    /**
     * @param labels a file or a folder; data.yaml stands for its folder
     * @throws FlowCutException of type BadInput when there is no such place
     */
    LabelFolder(Storage storage, Location labels, StepProgress progress) {
        this.storage = storage;
        this.progress = progress;
        fetched = new SpillFile(storage.artifacts().spills());
        FileSystem.Entry named = storage.files()
                .stat(labels)
                .orElseThrow(() -> FlowCutException.badInput(labels.toString(), "no such file or folder"));
        boolean yaml = !named.folder() && labels.name().matches("(?is).*\\.ya?ml");
        root = yaml ? labels.parent() : labels;
        // An output of FlowCut's has the same labels in several formats.
        Optional<FileSystem.Entry> single = named.folder() || yaml
                ? storage.files().stat(root.resolve(OutputNames.ANNOTATIONS)).filter(entry -> !entry.folder())
                : Optional.of(named);
        single.ifPresentOrElse(entry -> files.add(file(entry, 1)), this::walk);
    }

    private void walk() {
        StepProgress listed = progress.tally("label files listed");
        // The dot makes a walk enter a folder that is a link.
        Location start = root.path().filter(Files::isSymbolicLink).isPresent() ? root.resolve(".") : root;
        storage.files().walk(start, entry -> {
            String path = entry.location().in(start);
            if (isVisible(path)) {
                add(file(entry, path.split("/").length));
            }
            listed.finished(0);
        });
        walked.add(root);
        sort();
    }

    private static boolean isVisible(String path) {
        return Stream.of(path.split("/")).noneMatch(name -> name.startsWith(".") || name.equals("__MACOSX"));
    }

    private void add(LabelFile file) {
        files.add(file);
        folders.computeIfAbsent(key(file.location().parent()), none -> new HashMap<>())
                .put(file.location().name(), file);
    }

    private static String key(Location folder) {
        return String.join("/", folder.names());
    }

    private void sort() {
        files.sort(Comparator.comparing(LabelFile::name, new NaturalOrder()));
    }

    private LabelFile file(FileSystem.Entry entry, int depth) {
        List<String> names = entry.location().names();
        int first = Math.max(0, names.size() - Math.max(LEAST_NAMES, depth + 1));
        String name = String.join("/", names.subList(first, names.size()));
        return entry.location().path().isPresent()
                ? new LabelFile.OnDisk(entry.location(), name, entry.size())
                : new InS3(entry, name);
    }

    /** The user's file or folder. */
    public Location root() {
        return root;
    }

    /** The files whose names fit a pattern in any case, in natural order. */
    List<LabelFile> matching(String pattern) {
        Predicate<String> fits = Pattern.compile(pattern, Pattern.CASE_INSENSITIVE | Pattern.DOTALL)
                .asMatchPredicate();
        return files.stream().filter(file -> fits.test(file.name())).toList();
    }

    /** Adds the files of a zip, as if it were a folder. */
    void unpack(LabelFile zip) {
        try {
            ZipFile opened = openZip(zip.path());
            zips.add(opened);
            opened.stream()
                    .filter(entry ->
                            !entry.isDirectory() && entry.getName().chars().noneMatch(Character::isISOControl))
                    .forEach(entry -> {
                        String path = entry.getName().replace('\\', '/').replaceFirst("^(\\.?/)+", "");
                        if (isVisible(path)) {
                            add(new InZip(opened, entry, zip.location().resolve(path), zip.name() + "/" + path));
                        }
                    });
        } catch (IOException e) {
            throw zip.broken("not a readable zip: " + FlowCutException.oneLine(e.getMessage()));
        }
        files.remove(zip);
        walked.add(zip.location());
        sort();
    }

    private static ZipFile openZip(Path file) throws IOException {
        try {
            return new ZipFile(file.toFile());
        } catch (ZipException e) {
            LOG.debug("{} is read again with names in Latin-1", file, e);
            return new ZipFile(file.toFile(), StandardCharsets.ISO_8859_1);
        }
    }

    /** Whether some files lie in a zip, where no later step finds them. */
    public boolean isZipped() {
        return !zips.isEmpty();
    }

    /** Fetches those of the files that lie in S3, all together. Returns the same files. */
    List<LabelFile> fetch(List<LabelFile> wanted) {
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
        return wanted;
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
        return FlowCutException.storage(file.toString(), "was removed while the labels were read", null);
    }

    /** A file among the labels or near them, as data.yaml lies above labels/train. */
    Optional<LabelFile> find(Location file) {
        if (isListed(file.parent())) {
            return Optional.ofNullable(in(file.parent()).get(file.name()));
        }
        try {
            return storage.files().stat(file).filter(entry -> !entry.folder()).map(entry -> file(entry, 1));
        } catch (FlowCutException e) {
            // A user may be allowed to read the named prefix alone.
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            LOG.info("{}", e.getMessage());
            return Optional.empty();
        }
    }

    /** The files that lie directly in a folder, by their names. */
    Map<String, LabelFile> in(Location folder) {
        if (!isListed(folder)) {
            Map<String, LabelFile> found = new HashMap<>();
            try {
                if (storage.files()
                        .stat(folder)
                        .filter(FileSystem.Entry::folder)
                        .isPresent()) {
                    storage.files().list(folder, entry -> {
                        if (!entry.folder()) {
                            found.put(entry.location().name(), file(entry, 1));
                        }
                    });
                }
            } catch (FlowCutException e) {
                if (!FileSystem.isDenied(e)) {
                    throw e;
                }
                LOG.info("{}", e.getMessage());
            }
            folders.put(key(folder), found);
        }
        return folders.getOrDefault(key(folder), Map.of());
    }

    private boolean isListed(Location folder) {
        String key = key(folder) + "/";
        // A walk does not enter the links of a disk, where images often lie.
        return folders.containsKey(key(folder))
                || ((folder.path().isEmpty() || isZipped())
                        && walked.stream().anyMatch(above -> key.startsWith(key(above) + "/")));
    }

    /** A file on a disk or in S3 as it was listed. */
    public static FileSystem.Entry entry(LabelFile file) {
        return file instanceof InS3 remote
                ? remote.entry
                : new FileSystem.Entry(file.location(), false, file.size(), Instant.EPOCH, "");
    }

    private Path copy(LabelFile file, Source source) {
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
            throw file.unreadable(e);
        } catch (IOException e) {
            throw FlowCutException.storage(file.toString(), "cannot be copied to " + copy + ": " + e.getMessage(), e);
        }
        copies.put(file, copy);
        return copy;
    }

    private interface Source {
        InputStream open() throws IOException;
    }

    /** A failure that names the user's files in place of their copies. */
    FlowCutException ofOriginals(FlowCutException failure) {
        String message = String.valueOf(failure.getMessage());
        for (Map.Entry<LabelFile, Path> copy : copies.entrySet()) {
            message = message.replace(copy.getValue().toString(), copy.getKey().toString());
        }
        return new FlowCutException(failure.type(), message, failure);
    }

    @Override
    public void close() {
        try (WorkFolder removed = work;
                SpillFile forgotten = fetched) {
            for (ZipFile zip : zips) {
                zip.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
            return copy(this, this::content);
        }

        @Override
        public String toString() {
            return location().toString();
        }
    }

    private final class InZip implements LabelFile {
        private final ZipFile zip;
        private final ZipEntry entry;
        private final Location location;
        private final String name;

        InZip(ZipFile zip, ZipEntry entry, Location location, String name) {
            this.zip = zip;
            this.entry = entry;
            this.location = location;
            this.name = name;
        }

        @Override
        public Location location() {
            return location;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long size() {
            return entry.getSize();
        }

        @Override
        public InputStream open() throws IOException {
            if (size() > LARGEST_IN_MEMORY && size() / MOST_PACKING > entry.getCompressedSize()) {
                throw broken("unpacks to " + size() + " bytes from " + entry.getCompressedSize());
            }
            return zip.getInputStream(entry);
        }

        @Override
        public Path path() {
            return copy(this, this::open);
        }

        @Override
        public String toString() {
            return location.toString();
        }
    }
}
