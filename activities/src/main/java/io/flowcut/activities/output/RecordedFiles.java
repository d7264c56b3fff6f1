package io.flowcut.activities.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.FileSystem.Entry;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which files of a folder FlowCut may overwrite or delete, and does both. A file is FlowCut's <em>own</em> only if that very file has a {@link FileRecord}, and
 * has not changed since. Any other file is either left alone, or moved to {@link OutputNames#SET_ASIDE}.
 *
 * <p>A change has four steps: {@link #expect} the staged files, {@link #put} them in place, {@link #remove} the outdated ones, and {@link #finish}. The records
 * are stored before any file moves, so every file is recognised after a stop at any point. Paths are relative to the folder. An instance serves one change.
 */
public final class RecordedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RecordedFiles.class);

    /** From this number of staged files on, they are hashed on all cores. */
    private static final int MANY = 64;

    private final FileSystem files;
    private final Location folder;
    private final String list;
    private final Runnable beforeEachChange;
    private final Map<String, FileRecord> records;

    /** The paths whose records differ from the stored ones. */
    private final Set<String> unsaved = ConcurrentHashMap.newKeySet();

    private final Map<String, Entry> staged = new HashMap<>();
    private final List<String> setAside = Collections.synchronizedList(new ArrayList<>());

    /** The listings of folders in S3, which save a request for each file. */
    private final Map<String, Map<String, Entry>> listings = new ConcurrentHashMap<>();

    private RecordedFiles(FileSystem files, Location folder, String list, Runnable beforeEachChange) {
        this.files = files;
        this.folder = folder;
        this.list = list;
        this.beforeEachChange = beforeEachChange;
        records = new ConcurrentHashMap<>(read());
    }

    /** All files that are not labels, such as exports, datasets and models. */
    public static RecordedFiles in(FileSystem files, Location folder) {
        return new RecordedFiles(files, folder, OutputNames.WRITTEN, () -> {});
    }

    /**
     * Files of an output's labels. The PNGs of each video have a list of their own, so that an edit costs the same in a collection of any size.
     *
     * @param part {@code masks/VIDEO} for the PNGs of a video, and empty for all other files
     * @param beforeEachChange throws when this writer must not change the output any more. Any thread may run it
     */
    public static RecordedFiles ofLabels(FileSystem files, Location output, String part, Runnable beforeEachChange) {
        return new RecordedFiles(files, output, listOf(part), beforeEachChange);
    }

    /** Whether a part of an output's labels has any records. */
    public static boolean hasRecords(FileSystem files, Location output, String part) {
        return files.isFile(output.resolve(listOf(part)));
    }

    private static String listOf(String part) {
        return OutputNames.WRITTEN_LABELS + "/" + (part.isEmpty() ? "labels" : part) + ".json";
    }

    /** The files below a folder, by their paths in a staging folder above it. */
    public static Map<String, Entry> stagedIn(FileSystem files, Location staging, Location below) {
        Map<String, Entry> found = new HashMap<>();
        files.walk(below, file -> found.put(file.location().in(staging), file));
        return found;
    }

    /** The paths that have a record, whatever has happened to their files since. */
    public Set<String> paths() {
        return new TreeSet<>(records.keySet());
    }

    /** Whether the latest record of a path is for a result, whatever file is there. */
    public boolean isMeantFor(String path, String result) {
        return Optional.ofNullable(records.get(path)).map(FileRecord::result).equals(Optional.of(result));
    }

    /** Whether all of these files are there as they were recorded. */
    boolean areInPlace(Collection<String> paths) {
        return paths.stream()
                .allMatch(path -> find(path).filter(file -> isOwn(path, file)).isPresent());
    }

    public Optional<Entry> find(String path) {
        if (folder.path().isPresent()) {
            return files.statFile(folder.resolve(path));
        }
        return Optional.ofNullable(listingAround(path).get(path));
    }

    private Map<String, Entry> listingAround(String path) {
        return listings.computeIfAbsent(path.substring(0, path.lastIndexOf('/') + 1), prefix -> {
            Map<String, Entry> found = new ConcurrentHashMap<>();
            files.list(folder.resolve(path).parent(), entry -> {
                if (!entry.folder()) {
                    found.put(prefix + entry.location().name(), entry);
                }
            });
            return found;
        });
    }

    /** The result that a file belongs to; empty unless it is FlowCut's own. */
    public Optional<String> resultOf(String path, Entry file) {
        return version(path, file).map(FileRecord::result);
    }

    private Optional<FileRecord> version(String path, Entry file) {
        return Optional.ofNullable(records.get(path)).flatMap(one -> one.versionOf(files, file));
    }

    private boolean isOwn(String path, Entry file) {
        return version(path, file).isPresent();
    }

    /** Records a file as it is, if there is other proof that FlowCut wrote it. Releases up to 0.9.0 recorded neither labels, nor datasets, nor models. */
    public void adopt(String path, String result, Predicate<Entry> proof) {
        find(path)
                .filter(file -> !isOwn(path, file) && proof.test(file))
                .ifPresent(file -> note(path, FileRecord.of(files, file, result)));
    }

    /** Adopts the files without a record that are not younger than the file which such a release wrote last. */
    public void adoptUpTo(Entry last, Collection<String> paths, String result) {
        for (String path : paths) {
            if (!records.containsKey(path)) {
                adopt(path, result, file -> !file.modified().isAfter(last.modifiedAtTheLatest()));
            }
        }
    }

    /** Records what FlowCut once wrote at some paths, given files with the same content. */
    public void adoptLike(Map<String, Entry> twins, String result) {
        twins.forEach((path, twin) -> note(path, FileRecord.of(files, twin, result)));
    }

    private void note(String path, FileRecord next) {
        if (!next.equals(records.put(path, next))) {
            unsaved.add(path);
        }
    }

    private void forget(String path) {
        if (records.remove(path) != null) {
            unsaved.add(path);
        }
    }

    /** Whether two files have the same content, so that nothing is lost if one replaces the other. */
    boolean areAlike(Entry file, Entry other) {
        return FileRecord.of(files, other, "").hasContentOf(files, file);
    }

    /** Stores the records of staged files, by the paths that they will have. */
    public void expect(Map<String, Entry> next, UnaryOperator<String> resultOfPath) {
        staged.putAll(next);
        Consumer<String> expect = path -> note(
                path,
                FileRecord.of(files, Objects.requireNonNull(next.get(path)), resultOfPath.apply(path))
                        .replacing(
                                records.containsKey(path)
                                        ? find(path).flatMap(file -> version(path, file))
                                        : Optional.empty()));
        if (next.size() < MANY) {
            next.keySet().forEach(expect);
        } else {
            Parallel.onAllCores(next.keySet(), expect);
        }
        save();
    }

    /** Moves expected files to their places, and sets aside what is in their way. Paths without a staged file are skipped. */
    public void put(Collection<String> paths) {
        move(paths, /* overwrite= */ false);
    }

    /** Like {@link #put}, for a user who has asked to replace what is in the way. */
    void overwrite(Collection<String> paths) {
        move(paths, /* overwrite= */ true);
    }

    private void move(Collection<String> paths, boolean overwrite) {
        Parallel.forEach(folder, paths.stream().filter(staged::containsKey).toList(), path -> {
            Entry next = Objects.requireNonNull(staged.get(path));
            if (!overwrite && find(path).filter(file -> !isOwn(path, file)).isPresent()) {
                setAside(path);
            }
            beforeEachChange.run();
            if (next.location().path().isPresent() == folder.path().isPresent()) {
                files.move(next, folder.resolve(path));
            } else {
                files.copy(next.location(), folder.resolve(path));
            }
        });
    }

    /** Deletes those of some files that are FlowCut's own. The others stay. */
    public void remove(Collection<String> paths) {
        clear(paths, path -> {});
    }

    /** Deletes those of some files that are FlowCut's own. The others would pass for a part of the result, so they are set aside. */
    public void vacate(Collection<String> paths) {
        clear(paths, this::setAside);
    }

    /** Sets some files aside even if they are FlowCut's own, because it could not write them again. */
    void keepAside(Collection<String> paths) {
        paths.stream().filter(path -> find(path).isPresent()).forEach(this::setAside);
        remove(paths);
    }

    private void clear(Collection<String> paths, Consumer<String> ifForeign) {
        Parallel.forEach(folder, paths, path -> {
            Optional<Entry> file = find(path);
            if (file.isPresent() && isOwn(path, file.get())) {
                beforeEachChange.run();
                files.delete(folder.resolve(path));
                noteGone(path);
            } else if (file.isPresent()) {
                ifForeign.accept(path);
            }
            if (!staged.containsKey(path)) {
                forget(path);
            }
        });
        removeEmptyFolders(folder, paths);
    }

    private void setAside(String path) {
        Location free = Stream.iterate(1, copy -> copy + 1)
                .map(copy -> folder.resolve(OutputNames.SET_ASIDE + "/" + copy + "/" + path))
                .filter(place -> files.statFile(place).isEmpty())
                .findFirst()
                .orElseThrow();
        beforeEachChange.run();
        files.move(folder.resolve(path), free);
        noteGone(path);
        setAside.add(path);
    }

    private void noteGone(String path) {
        if (folder.path().isEmpty()) {
            listingAround(path).remove(path);
        }
    }

    /** On a disk, removes the folders between a root and some files, as far as they are empty. */
    static void removeEmptyFolders(Location root, Collection<String> paths) {
        root.path()
                .ifPresent(top -> paths.stream()
                        .flatMap(path -> Stream.iterate(Path.of(path).getParent(), Objects::nonNull, Path::getParent))
                        .distinct()
                        .sorted(Comparator.reverseOrder())
                        .map(top::resolve)
                        .filter(one -> Files.isDirectory(one, LinkOption.NOFOLLOW_LINKS))
                        .map(Path::toFile)
                        .forEach(File::delete));
    }

    /** Forgets the versions that were replaced, and tells the user what was set aside. All expected files must be in their places. */
    public void finish() {
        listings.clear();
        for (String path : staged.keySet()) {
            FileRecord written = Objects.requireNonNull(records.get(path));
            Optional<Entry> copy = folder.path().isPresent() ? Optional.empty() : find(path);
            note(
                    path,
                    copy.filter(written::lacksETagOf)
                            .map(file -> FileRecord.of(files, file, written.result()))
                            .orElse(written.replacing(Optional.empty())));
        }
        save();
        if (!setAside.isEmpty()) {
            LOG.warn(
                    "{} now has {}, since replacing them could have lost an edit or the only copy",
                    folder.resolve(OutputNames.SET_ASIDE),
                    FolderListing.some(setAside.stream().sorted().toList(), 3));
        }
    }

    private Map<String, FileRecord> read() {
        Location file = folder.resolve(list);
        Map<String, FileRecord> stored = new TreeMap<>();
        try (InputStream in = files.open(file).orElse(null)) {
            if (in != null) {
                stored.putAll(Json.COMPACT.readValue(in, new TypeReference<Map<String, FileRecord>>() {}));
            }
        } catch (JsonProcessingException e) {
            LOG.warn("{} is damaged, so the files that it lists count as the user's own", file);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
        // Release 0.9.0 reserved whole folders, without a state. A list may also have come with a folder from anywhere.
        stored.entrySet()
                .removeIf(one -> one.getValue() == null
                        || one.getValue().result() == null
                        || StringUtils.isEmpty(one.getValue().state())
                        || !isInside(one.getKey()));
        return stored;
    }

    private static boolean isInside(String path) {
        return Stream.of(path.split("/", -1)).noneMatch(part -> part.isEmpty() || part.equals(".."));
    }

    private void save() {
        if (unsaved.isEmpty()) {
            return;
        }
        // Labels have one writer at a time. Other commands may have written other files of the folder meanwhile.
        Map<String, FileRecord> all = list.equals(OutputNames.WRITTEN) ? read() : new TreeMap<>(records);
        unsaved.forEach(path -> all.compute(path, (same, stored) -> records.get(path)));
        beforeEachChange.run();
        if (all.isEmpty()) {
            files.delete(folder.resolve(list));
            removeEmptyFolders(folder, List.of(list));
        } else {
            files.write(folder.resolve(list), out -> Json.COMPACT.writeValue(out, all));
        }
        unsaved.clear();
    }
}
