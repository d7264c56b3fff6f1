package io.flowcut.activities.models.hub;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One model in the cache that the hub's tools share: {@code blobs/ETAG} has the content, {@code snapshots/COMMIT/FILE}
 * leads there, {@code refs/REVISION} has the commit of a branch or tag, and an empty {@code .no_exist/COMMIT/FILE} stands
 * for a file that the model lacks.
 */
final class HubCache {
    private static final Logger log = LoggerFactory.getLogger(HubCache.class);
    private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");
    /** No folder above, no drive, and no character that some system forbids. */
    private static final Pattern PATH = Pattern.compile(
            "(?!\\.{1,2}(/|$))[^/\\\\:*?\"<>|\\p{Cntrl}]+(/(?!\\.{1,2}(/|$))[^/\\\\:*?\"<>|\\p{Cntrl}]+)*");

    private final String model;
    private final Path folder;

    /** @param root the cache of all models, an absolute path */
    HubCache(Path root, String model) {
        this.model = model;
        folder = root.resolve("models--" + model.replace("/", "--"));
    }

    static boolean isCommit(String text) {
        return COMMIT.matcher(text).matches();
    }

    /** Whether a name of a file or revision stays in the folder that it is resolved in. */
    static boolean isPath(String text) {
        return PATH.matcher(text).matches();
    }

    Path blob(String etag) {
        return folder.resolve("blobs").resolve(etag);
    }

    /** Whoever loads a blob holds it; the hub's tools keep theirs in the same folder. */
    Path lock(String etag) {
        return folder.resolveSibling(".locks").resolve(folder.getFileName()).resolve(etag + ".flowcut.lock");
    }

    Path file(String commit, String file) {
        return folder.resolve("snapshots").resolve(commit).resolve(file);
    }

    private Path lack(String commit, String file) {
        return folder.resolve(".no_exist").resolve(commit).resolve(file);
    }

    /** The commit that a revision was when it was last asked for. */
    Optional<String> commit(String revision) {
        if (isCommit(revision)) {
            return Optional.of(revision);
        }
        Path ref = folder.resolve("refs").resolve(revision);
        if (!Files.isRegularFile(ref)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(ref).strip()).filter(HubCache::isCommit);
        } catch (IOException e) {
            throw HubFailure.storage(model, ref + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Whether there is anything of a commit. */
    boolean has(String commit) {
        return Files.isDirectory(folder.resolve("snapshots").resolve(commit));
    }

    /** Whether nobody has to ask the hub for any of these files. */
    boolean knows(String commit, Collection<String> files) {
        return files.stream()
                .allMatch(file -> Files.isRegularFile(file(commit, file)) || Files.exists(lack(commit, file)));
    }

    /** Those of the files that are there. */
    Map<String, Path> files(String commit, Collection<String> files) {
        Map<String, Path> found = new LinkedHashMap<>();
        for (String file : files) {
            Path path = file(commit, file);
            if (Files.isRegularFile(path)) {
                found.put(file, path);
            }
        }
        return Collections.unmodifiableMap(found);
    }

    /** Remembers that the model has no such file; where nothing can be written, the hub is asked again next time. */
    void markLack(String commit, String file) {
        Path mark = lack(commit, file);
        try {
            if (Files.notExists(mark)) {
                Files.createDirectories(mark.getParent());
                Files.createFile(mark);
            }
        } catch (IOException e) {
            log.debug("{} cannot be written", mark, e);
        }
    }

    /** Remembers what a branch or tag is now; a cache that cannot be written serves all the same. */
    void name(String revision, String commit) {
        if (commit(revision).equals(Optional.of(commit))) {
            return;
        }
        Path ref = folder.resolve("refs").resolve(revision);
        try {
            Files.createDirectories(ref.getParent());
            Path draft = draft(ref);
            // The hub's tools read it with all that is in it: no line may end here.
            Files.writeString(draft, commit);
            Files.move(draft, ref, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            log.debug("{} cannot be written", ref, e);
        }
    }

    /** Makes a blob a file of a commit. */
    void link(String etag, String commit, String file) {
        Path blob = blob(etag);
        Path place = file(commit, file);
        Path parent = Objects.requireNonNull(place.getParent());
        try {
            Files.createDirectories(parent);
            try {
                Files.createSymbolicLink(place, parent.relativize(blob));
            } catch (UnsupportedOperationException | FileSystemException e) {
                if (Files.isRegularFile(place)) {
                    // Another process was faster.
                    return;
                }
                // No links here, or one that led to a blob that somebody has removed.
                Path draft = draft(blob);
                Files.copy(blob, draft);
                Files.move(draft, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            throw HubFailure.disk(model, place, e);
        }
    }

    /** Outside the snapshots, where others would take it for a file of the model. */
    private Path draft(Path file) {
        return folder.resolve("." + file.getFileName() + "-" + UUID.randomUUID() + ".tmp");
    }
}
