package io.flowcut.activities.formats.labels;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.PackedDataset;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.input.MaskNames;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a user has named as labels: one file, a folder or a zip, on a disk or in S3. They are listed at once, and fetched only when a
 * reader needs them. Copies lie in the scratch folder.
 */
public final class LabelFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LabelFolder.class);

    /** Names in the path of a file. MOTChallenge names a video two folders above its file. */
    private static final int LEAST_NAMES = 3;

    private final Storage storage;
    private final Location root;
    private final FetchedFiles fetched;
    private final List<LabelFile> files = new ArrayList<>();
    private final List<ZipFile> zips = new ArrayList<>();

    /** The files of each folder that was listed, by their names. */
    private final Map<String, Map<String, LabelFile>> folders = new HashMap<>();

    private final Map<String, Map<String, String>> masks = new HashMap<>();

    /** The folders and zips that were listed with all below them. */
    private final List<Location> walked = new ArrayList<>();

    /**
     * @param labels a file or a folder; data.yaml stands for its folder
     * @throws FlowCutException of type BadInput when there is no such place
     */
    LabelFolder(Storage storage, Location labels, StepProgress progress) {
        this.storage = storage;
        fetched = new FetchedFiles(storage, progress);
        FileSystem.Entry named =
                storage.files().stat(labels).orElseThrow(() -> badInput(labels, "no such file or folder"));
        OutputFormat.requireSupportedAround(storage.files(), labels);
        boolean yaml = !named.folder() && labels.name().matches("(?is).*\\.ya?ml");
        root = yaml ? labels.parent() : labels;
        // An output of FlowCut's has the same labels in several formats.
        Optional<FileSystem.Entry> single = named.folder() || yaml
                ? storage.files()
                        .stat(new PackedFolder(storage.files(), root).labelFile())
                        .filter(entry -> !entry.folder())
                : Optional.of(named);
        single.ifPresentOrElse(entry -> files.add(file(entry, 1)), () -> walk(progress.tally("label files listed")));
    }

    private void walk(StepProgress listed) {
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
        Optional<Path> path = entry.location().path();
        return path.isPresent() ? LabelFile.onDisk(path.get(), name, entry.size()) : fetched.inS3(entry, name);
    }

    /** The user's file or folder. */
    public Location root() {
        return root;
    }

    /** The files whose names fit a pattern in any case, in natural order. */
    List<LabelFile> matching(String pattern) {
        Pattern fits = Pattern.compile("(?is)" + pattern);
        return files.stream()
                .filter(file -> fits.matcher(file.name()).matches())
                .toList();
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
            for (ZipEntry member : Collections.list(opened.entries())) {
                String path = member.getName().replace('\\', '/').replaceFirst("^(\\.?/)+", "");
                if (!member.isDirectory() && path.chars().noneMatch(Character::isISOControl) && isVisible(path)) {
                    add(fetched.inZip(opened, member, zip.location().resolve(path), zip.name() + "/" + path));
                }
            }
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

    /** The labels of a packed output, which are read where they lie. */
    LabelledDataset packed(LabelFile manifest) {
        return new PackedDataset(
                new PackedFolder(storage.files(), manifest.location().parent()));
    }

    /** Whether some files lie in a zip, where no later step finds them. */
    public boolean isZipped() {
        return !zips.isEmpty();
    }

    /** Fetches those of the files that lie in S3, all together. Returns the same files. */
    List<LabelFile> fetch(List<LabelFile> wanted) {
        fetched.fetch(wanted);
        return wanted;
    }

    /** A file among the labels or near them, as data.yaml lies above labels/train. */
    Optional<LabelFile> find(Location file) {
        if (isListed(file.parent())) {
            return Optional.ofNullable(in(file.parent()).get(file.name()));
        }
        List<FileSystem.Entry> found = new ArrayList<>();
        unlessDenied(() -> storage.files().stat(file).ifPresent(found::add));
        return found.stream().filter(entry -> !entry.folder()).findFirst().map(entry -> file(entry, 1));
    }

    /** A user may be allowed to read the named prefix alone. */
    private static void unlessDenied(Runnable look) {
        try {
            look.run();
        } catch (FlowCutException e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            LOG.info("{}", e.getMessage());
        }
    }

    /** The files that lie directly in a folder, by their names. */
    Map<String, LabelFile> in(Location folder) {
        if (!isListed(folder)) {
            Map<String, LabelFile> found = new HashMap<>();
            unlessDenied(() -> {
                if (storage.files().isFolder(folder)) {
                    storage.files().list(folder, entry -> {
                        if (!entry.folder()) {
                            found.put(entry.location().name(), file(entry, 1));
                        }
                    });
                }
            });
            folders.put(key(folder), found);
        }
        return folders.getOrDefault(key(folder), Map.of());
    }

    /** The names of the label images in a folder, each with that of the image beside it which it labels. */
    Map<String, String> masksIn(Location folder) {
        return masks.computeIfAbsent(
                key(folder), any -> MaskNames.labels(in(folder).keySet()));
    }

    private boolean isListed(Location folder) {
        String key = key(folder) + "/";
        // A walk does not enter the links of a disk, where images often lie.
        return folders.containsKey(key(folder))
                || ((folder.path().isEmpty() || isZipped())
                        && walked.stream().anyMatch(above -> key.startsWith(key(above) + "/")));
    }

    FlowCutException ofOriginals(FlowCutException failure) {
        return fetched.ofOriginals(failure);
    }

    @Override
    public void close() {
        try (fetched) {
            for (ZipFile zip : zips) {
                zip.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
