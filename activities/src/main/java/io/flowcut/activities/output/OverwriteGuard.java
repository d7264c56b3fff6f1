package io.flowcut.activities.output;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/**
 * Refuses, before any work, what would remove labels or write over a file that FlowCut did not write for the same result, and writes results so that they
 * appear only when they are whole. {@link RecordedFiles} decides about each file. A refusal is a {@link FlowCutException} of type Config that names the option.
 *
 * <p>A <em>result</em> is any text that is equal for two runs of the same command. A <em>place</em> is a path in the folder at which a result has a file or a folder, and
 * is empty for the whole folder. Places only say where to look, and make no file FlowCut's own. Hidden files are ignored.
 *
 * @param replace whether the user has given {@code --replace}
 */
public record OverwriteGuard(FileSystem files, Location folder, boolean replace) {
    /** @param loss describes the labels that would be lost, if there are any. It is not called if they may be replaced */
    public void requireKept(Supplier<Optional<String>> loss) {
        if (!replace) {
            loss.get().ifPresent(labels -> refuse(folder, labels));
        }
    }

    /** Whether nothing is directly in the folder under any of these names, which takes one request. */
    public boolean isFree(Collection<String> names) {
        Set<String> present = new HashSet<>();
        files.list(folder, entry -> present.add(entry.location().name()));
        return Collections.disjoint(present, names);
    }

    /** Refuses if there is any file at these places. */
    public void requireAbsent(Collection<String> places) {
        if (!replace) {
            forEachFile(places, (path, file) -> refuseFile(file));
        }
    }

    /**
     * Refuses if there are edited files at these places, or those of another result. Files that a user has added to a folder of the result, such as a
     * trainer's, are not in its way.
     *
     * @param results the result of each place
     */
    public void requireOwn(Map<String, String> results) {
        if (replace) {
            return;
        }
        RecordedFiles recorded = RecordedFiles.in(files, folder);
        Set<String> known = recorded.paths();
        Map<String, FileSystem.Entry> added = new TreeMap<>();
        forEachFile(results.keySet(), (path, file) -> {
            if (!known.contains(path) && !results.containsKey(path)) {
                added.putIfAbsent(placeOf(path, results), file);
            } else if (!recorded.resultOf(path, file).equals(Optional.of(resultOf(path, results)))) {
                refuseFile(file);
            }
        });
        known.stream()
                .filter(path -> isAt(path, results) && recorded.isMeantFor(path, resultOf(path, results)))
                .forEach(path -> added.remove(placeOf(path, results)));
        added.values().forEach(OverwriteGuard::refuseFile);
    }

    /** Like {@link #write(Map, Predicate, Function)}, for a result whose files FlowCut can always write again. */
    public <T> T write(Map<String, String> results, Function<OutputFolder, T> writer) {
        return write(results, path -> false, writer);
    }

    /**
     * Writes the result of a command, unless it is refused, and removes FlowCut's own files that would pass for a part of it.
     *
     * @param results the result of each place
     * @param irreplaceable tells the outdated files that are set aside instead of being deleted
     */
    public <T> T write(Map<String, String> results, Predicate<String> irreplaceable, Function<OutputFolder, T> writer) {
        requireOwn(results);
        try (DraftFolder draft = new DraftFolder(files, folder)) {
            T value = writer.apply(draft.output());
            Map<String, FileSystem.Entry> staged = draft.content();
            RecordedFiles recorded = RecordedFiles.in(files, folder);
            List<String> outdated = outdated(results, staged.keySet(), recorded);
            if (!replace) {
                requireStillOwn(results, staged, outdated, recorded);
            }
            recorded.expect(staged, path -> resultOf(path, results));
            recorded.keepAside(outdated.stream().filter(irreplaceable).toList());
            recorded.remove(outdated);
            if (replace) {
                recorded.overwrite(staged.keySet());
            } else {
                recorded.put(staged.keySet());
            }
            recorded.finish();
            requireUnmixed(results, staged.keySet(), recorded);
            return value;
        }
    }

    /** The user or another command may have written files while the result was made. */
    private static void requireStillOwn(
            Map<String, String> results,
            Map<String, FileSystem.Entry> staged,
            List<String> outdated,
            RecordedFiles recorded) {
        for (String path : Iterables.concat(staged.keySet(), outdated)) {
            recorded.find(path)
                    .filter(file -> recorded.resultOf(path, file)
                            .map(result -> !result.equals(resultOf(path, results)))
                            .orElseGet(() -> staged.containsKey(path) && !recorded.areAlike(file, staged.get(path))))
                    .ifPresent(OverwriteGuard::refuseFile);
        }
    }

    /** Two runs of one command write the same files, and may overlap. Of two with other options, at least the one that ends last notices the other. */
    private void requireUnmixed(Map<String, String> results, Set<String> written, RecordedFiles own) {
        RecordedFiles now = RecordedFiles.in(files, folder);
        if (!own.areInPlace(written) || !outdated(results, written, now).isEmpty()) {
            throw FlowCutException.storage(
                    folder, "its files were changed while this command wrote them; run it again", null);
        }
    }

    /**
     * Writes the result of a job. The job was refused or admitted when it was opened, so files that have come into its way since are set aside.
     *
     * @param places where the result has files. FlowCut's own files there are removed unless they are written again
     * @param last the file that describes the others. It is removed first and arrives last. Empty if there is none
     */
    public static <T> T publish(
            FileSystem files,
            Location folder,
            String result,
            Collection<String> places,
            String last,
            Function<OutputFolder, T> writer) {
        try (DraftFolder draft = new DraftFolder(files, folder)) {
            T value = writer.apply(draft.output());
            Map<String, FileSystem.Entry> staged = draft.content();
            RecordedFiles recorded = RecordedFiles.in(files, folder);
            List<String> outdated = outdated(Maps.toMap(places, place -> result), staged.keySet(), recorded);
            recorded.expect(staged, path -> digest(result));
            if (staged.containsKey(last)) {
                recorded.vacate(List.of(last));
            }
            recorded.vacate(outdated);
            recorded.put(Sets.difference(staged.keySet(), Set.of(last)));
            recorded.put(List.of(last));
            recorded.finish();
            return value;
        }
    }

    /** Like {@link #publish}, for files of which none describes the others. Without places, it only adds and replaces files. */
    public static void update(
            FileSystem files,
            Location folder,
            String result,
            Collection<String> places,
            Consumer<OutputFolder> writer) {
        publish(files, folder, result, places, "", draft -> {
            writer.accept(draft);
            return draft;
        });
    }

    /** How the records of files name a result. */
    public static String digest(String result) {
        return Sha256.of(result).substring(0, 16);
    }

    /** The recorded files at the places of a result that it no longer has. In a folder that results share, those of others count only among its own files. */
    private static List<String> outdated(Map<String, String> results, Set<String> written, RecordedFiles recorded) {
        Set<String> tops = written.stream().map(OverwriteGuard::top).collect(Collectors.toSet());
        return recorded.paths().stream()
                .filter(path -> !written.contains(path) && isAt(path, results))
                .filter(path -> !placeOf(path, results).isEmpty()
                        || tops.contains(top(path))
                        || recorded.isMeantFor(path, resultOf(path, results)))
                .toList();
    }

    private static String top(String path) {
        return StringUtils.substringBefore(path, '/');
    }

    private static void refuseFile(FileSystem.Entry file) {
        refuse(file.location(), "already exists, and FlowCut did not write it for this result");
    }

    private static void refuse(Location place, String cause) {
        throw FlowCutException.config(
                place + ": " + cause + "; choose another output, or give --replace (in a request, \"replace\": true)");
    }

    private static boolean isAt(String path, Map<String, String> results) {
        return selfAndParents(path).anyMatch(results::containsKey);
    }

    private static String placeOf(String path, Map<String, String> results) {
        return selfAndParents(path).filter(results::containsKey).findFirst().orElseThrow();
    }

    private static String resultOf(String path, Map<String, String> results) {
        return digest(Objects.requireNonNull(results.get(placeOf(path, results))));
    }

    /** For {@code a/b}, these are {@code a/b}, {@code a} and the empty path. */
    private static Stream<String> selfAndParents(String path) {
        return Stream.concat(
                Stream.iterate(path, one -> !one.isEmpty(), one -> one.substring(0, Math.max(0, one.lastIndexOf('/')))),
                Stream.of(""));
    }

    /** It lists folders instead of asking for each path, since there may be a path for each video. */
    private void forEachFile(Collection<String> paths, BiConsumer<String, FileSystem.Entry> action) {
        Set<String> onTheWay = new HashSet<>();
        paths.forEach(path -> selfAndParents(path).forEach(onTheWay::add));
        if (!paths.isEmpty()) {
            visit("", Set.copyOf(paths), onTheWay, action);
        }
    }

    private void visit(
            String parent, Set<String> paths, Set<String> onTheWay, BiConsumer<String, FileSystem.Entry> action) {
        SortedMap<String, FileSystem.Entry> entries = new TreeMap<>();
        files.list(
                parent.isEmpty() ? folder : folder.resolve(parent),
                entry -> entries.put(entry.location().name(), entry));
        entries.forEach((name, entry) -> {
            String path = parent.isEmpty() ? name : parent + "/" + name;
            boolean wanted = paths.contains(path)
                    || (!name.startsWith(".") && selfAndParents(path).anyMatch(paths::contains));
            if (entry.folder() && (wanted || onTheWay.contains(path))) {
                visit(path, paths, onTheWay, action);
            } else if (wanted) {
                action.accept(path, entry);
            }
        });
    }
}
