package io.flowcut.activities.output;

import com.fasterxml.jackson.core.type.TypeReference;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for every command and workflow whether it may write to a folder, on a disk or in S3. Unless the user has asked to replace what is there, nothing may remove labels,
 * or write over a file that FlowCut did not write for the same result. A refusal is a {@link FlowCutException} of type Config that names the option.
 *
 * <p>{@link OutputNames#WRITTEN} records which result each file belongs to. A <em>result</em> is any text that is equal for two runs of the same command. A <em>path</em> is relative
 * to the folder, and stands for a file or for all files below a folder. The empty path stands for the whole folder. Hidden files are ignored.
 *
 * @param replace whether the user has given {@code --replace}
 */
public record OverwriteGuard(FileSystem files, Location folder, boolean replace) {
    private static final Logger LOG = LoggerFactory.getLogger(OverwriteGuard.class);

    /**
     * @param result the digest of the result
     * @param state the size and the modification time of a file; empty for a path that is reserved, whose files may be in any state
     */
    private record Written(String result, String state) {}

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

    /** Refuses if there is any file at these paths. */
    public void requireAbsent(Collection<String> paths) {
        if (!replace) {
            forEachFile(paths, (path, file) -> refuseFile(file));
        }
    }

    /**
     * Refuses unless all files at these paths belong to the result, and then reserves the paths, so that an interrupted command can run again.
     *
     * @param own whether the caller knows from the content of the files that they belong to the result
     */
    public void reserve(String result, Collection<String> paths, boolean own) {
        new OverwriteGuard(files, folder, replace || own).reserve(Maps.toMap(paths, path -> result));
    }

    /**
     * Reserves paths while they are written, and then records the state of the files, so that a later change by the user protects them.
     *
     * @param results the result of each path
     * @param touched the paths of the files that the writer has written, once it has ended
     * @param writer is given the paths of the files that FlowCut wrote there before, and that nobody has changed since
     */
    public <T> T write(Map<String, String> results, Set<String> touched, Function<Set<String>, T> writer) {
        boolean existed = folder.path().filter(Files::exists).isPresent();
        Set<String> earlier = reserve(results);
        T value;
        try {
            value = writer.apply(earlier);
        } catch (RuntimeException e) {
            try {
                release(results, touched);
                if (!existed) {
                    folder.path().map(Path::toFile).ifPresent(File::delete);
                }
            } catch (FlowCutException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        release(results, touched);
        return value;
    }

    /** Refuses what {@link #write} would refuse, and changes nothing. */
    public void requireOwn(Map<String, String> results) {
        requireOwn(results, read());
    }

    /** Returns the files at these paths that FlowCut wrote for any result, and that nobody has changed since. */
    private Set<String> requireOwn(Map<String, String> results, Map<String, Written> recorded) {
        Set<String> earlier = new HashSet<>();
        forEachFile(results.keySet(), (path, file) -> {
            Optional<Written> record = selfAndParents(path)
                    .map(recorded::get)
                    .filter(one ->
                            one != null && (one.state().isEmpty() || one.state().equals(state(file))))
                    .findFirst();
            // A reservation says nothing about who wrote a file, so only the record of that very file counts here.
            if (recorded.containsKey(path) && recorded.get(path).state().equals(state(file))) {
                earlier.add(path);
            }
            if (!replace && !record.map(Written::result).equals(Optional.of(resultOf(path, results)))) {
                refuseFile(file);
            }
        });
        return earlier;
    }

    private Set<String> reserve(Map<String, String> results) {
        Map<String, Written> recorded = read();
        Set<String> earlier = requireOwn(results, recorded);
        Map<String, Written> reserved = new TreeMap<>(recorded);
        results.keySet().forEach(path -> reserved.put(path, new Written(resultOf(path, results), "")));
        if (!reserved.equals(recorded)) {
            store(reserved);
        }
        return earlier;
    }

    private void release(Map<String, String> results, Set<String> touched) {
        Map<String, Written> now = new TreeMap<>();
        Set<String> present = new HashSet<>();
        forEachFile(results.keySet(), (path, file) -> {
            present.add(path);
            if (selfAndParents(path).anyMatch(touched::contains)) {
                now.put(path, new Written(resultOf(path, results), state(file)));
            }
        });
        // It is read again, since another command may have written other files of the folder meanwhile.
        Map<String, Written> recorded = read();
        recorded.entrySet()
                .removeIf(one -> selfAndParents(one.getKey()).anyMatch(results::containsKey)
                        && (one.getValue().state().isEmpty() || !present.contains(one.getKey())));
        recorded.putAll(now);
        store(recorded);
    }

    private static void refuseFile(FileSystem.Entry file) {
        refuse(file.location(), "already exists, and FlowCut did not write it for this result");
    }

    private static void refuse(Location place, String cause) {
        throw FlowCutException.config(
                place + ": " + cause + "; choose another output, or give --replace (in a request, \"replace\": true)");
    }

    private static String resultOf(String path, Map<String, String> results) {
        String result = selfAndParents(path)
                .map(results::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        return Sha256.of(result).substring(0, 16);
    }

    private static String state(FileSystem.Entry file) {
        return file.size() + " " + file.modified().toEpochMilli();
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

    private Map<String, Written> read() {
        Location file = folder.resolve(OutputNames.WRITTEN);
        Optional<byte[]> content = files.read(file);
        try {
            if (content.isPresent()) {
                return Json.COMPACT.readValue(content.get(), new TypeReference<TreeMap<String, Written>>() {});
            }
        } catch (IOException e) {
            LOG.warn("{} is damaged, so the files that it lists count as the user's own", file);
        }
        return new TreeMap<>();
    }

    private void store(Map<String, Written> records) {
        Location file = folder.resolve(OutputNames.WRITTEN);
        if (records.isEmpty()) {
            files.delete(file);
            // This succeeds only if the folder is empty.
            file.parent().path().map(Path::toFile).ifPresent(File::delete);
        } else {
            files.write(file, out -> out.write(Json.bytes(records)));
        }
    }
}
