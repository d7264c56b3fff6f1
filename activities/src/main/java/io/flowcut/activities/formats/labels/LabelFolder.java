package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a user has named as labels: one file, a folder or a zip, on a disk or in S3. They are listed at once, and fetched only when a
 * reader needs them. Copies lie in the scratch folder.
 */
public final class LabelFolder implements AutoCloseable {
    static final int LARGEST_IN_MEMORY = 1 << 28;

    private static final Logger LOG = LoggerFactory.getLogger(LabelFolder.class);

    /** Names in the path of a file. MOTChallenge names a video two folders above its file. */
    private static final int LEAST_NAMES = 3;

    private final Storage storage;
    private final Location root;
    private final StepProgress progress;
    private final LocalCopies copies;
    private final RemoteFiles remote;
    private final List<LabelFile> files = new ArrayList<>();
    private final List<ZipFile> zips = new ArrayList<>();

    /** The files of each folder that was listed, by their names. */
    private final Map<String, Map<String, LabelFile>> folders = new HashMap<>();

    /** The folders and zips that were listed with all below them. */
    private final List<Location> walked = new ArrayList<>();

    /**
     * @param labels a file or a folder; data.yaml stands for its folder
     * @throws FlowCutException of type BadInput when there is no such place
     */
    LabelFolder(Storage storage, Location labels, StepProgress progress) {
        this.storage = storage;
        this.progress = progress;
        copies = new LocalCopies(storage.artifacts().spills(), progress);
        remote = new RemoteFiles(storage, copies, progress);
        FileSystem.Entry named = storage.files()
                .stat(labels)
                .orElseThrow(() -> FlowCutException.badInput(labels, "no such file or folder"));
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
                : remote.of(entry, name);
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

    /** Puts the files of some zips in their place, as if these were folders. */
    void unpack(List<LabelFile> packed) {
        fetch(packed).forEach(this::addMembers);
        files.removeAll(new HashSet<>(packed));
        sort();
    }

    private void addMembers(LabelFile zip) {
        try {
            ZipFile opened = openZip(zip.path());
            zips.add(opened);
            opened.stream()
                    .filter(entry ->
                            !entry.isDirectory() && entry.getName().chars().noneMatch(Character::isISOControl))
                    .forEach(entry -> {
                        String path = entry.getName().replace('\\', '/').replaceFirst("^(\\.?/)+", "");
                        if (isVisible(path)) {
                            add(new ZippedFile(
                                    opened, entry, zip.location().resolve(path), zip.name() + "/" + path, copies));
                        }
                    });
        } catch (IOException e) {
            throw zip.broken("not a readable zip: " + FlowCutException.oneLine(e.getMessage()));
        }
        walked.add(zip.location());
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
        remote.fetch(wanted);
        return wanted;
    }

    /** A file among the labels or near them, as data.yaml lies above labels/train. */
    Optional<LabelFile> find(Location file) {
        if (isListed(file.parent())) {
            return Optional.ofNullable(in(file.parent()).get(file.name()));
        }
        return unlessDenied(() -> storage.files().stat(file))
                .filter(entry -> !entry.folder())
                .map(entry -> file(entry, 1));
    }

    /** A user may be allowed to read the named prefix alone. */
    private static <T> Optional<T> unlessDenied(Supplier<Optional<T>> look) {
        try {
            return look.get();
        } catch (FlowCutException e) {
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
            unlessDenied(() -> {
                Optional<FileSystem.Entry> there = storage.files().stat(folder).filter(FileSystem.Entry::folder);
                there.ifPresent(any -> storage.files().list(folder, entry -> {
                    if (!entry.folder()) {
                        found.put(entry.location().name(), file(entry, 1));
                    }
                }));
                return there;
            });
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

    /** A failure that names the user's files in place of their copies. */
    FlowCutException ofOriginals(FlowCutException failure) {
        return copies.ofOriginals(failure);
    }

    @Override
    public void close() {
        try (copies;
                remote) {
            for (ZipFile zip : zips) {
                zip.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
