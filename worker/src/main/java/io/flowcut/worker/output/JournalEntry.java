package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/**
 * The files that one writer has in the {@link Journal}, as a listing has shown them. Their names and times say all but the commit, so one request shows all
 * writers.
 *
 * @param writer begins with the name of the {@link FolderLock} that it holds
 */
record JournalEntry(String writer, Map<Part, FileSystem.Entry> parts) {
    private static final Pattern NAME =
            Pattern.compile("journal-([0-9a-f-]+)\\.(turn|renewed|commit|abandoned|revoked)");

    enum Part {
        /** Is written once and first. The other parts count only while it exists, so a request that arrives late has no effect. */
        TURN,
        /** Is written again and again during a long turn. */
        RENEWED,
        /** Holds the {@link Content}. */
        COMMIT,
        /** The writer has stopped, and leaves its commit to the next one. */
        ABANDONED,
        /** Is written by another writer that takes this one for dead. */
        REVOKED;

        Location of(Location root, String writer) {
            return root.resolve(OutputNames.OWN).resolve("journal-" + writer + "." + name().toLowerCase(Locale.ROOT));
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Content(Optional<Commit> commit) {}

    /** A name that no other turn has. */
    static String newWriter(String lock) {
        return prefix(lock) + UUID.randomUUID();
    }

    private static String prefix(String lock) {
        return StringUtils.left(lock, 16) + "-";
    }

    /** Whether any writer has its turn, or was killed during it. */
    static boolean anyIn(FileSystem files, Location root) {
        // On a disk, listing fails where the root is a file.
        return (root.path().isEmpty() || files.isFolder(root.resolve(OutputNames.OWN)))
                && ownFiles(files, root).stream()
                        .anyMatch(file ->
                                isReleased(file) || file.location().name().matches("journal-.+\\.turn"));
    }

    static List<JournalEntry> allIn(FileSystem files, Location root) {
        Map<String, JournalEntry> entries = new TreeMap<>();
        for (FileSystem.Entry file : ownFiles(files, root)) {
            Matcher name = NAME.matcher(file.location().name());
            if (name.matches()) {
                entries.computeIfAbsent(name.group(1), writer -> new JournalEntry(writer, new EnumMap<>(Part.class)))
                        .parts()
                        .put(Part.valueOf(name.group(2).toUpperCase(Locale.ROOT)), file);
            } else if (isReleased(file)) {
                entries.put("", ofReleased(files, root, file));
            }
        }
        return List.copyOf(entries.values());
    }

    private static List<FileSystem.Entry> ownFiles(FileSystem files, Location root) {
        List<FileSystem.Entry> found = new ArrayList<>();
        files.list(root.resolve(OutputNames.OWN), found::add);
        return found;
    }

    private static boolean isReleased(FileSystem.Entry file) {
        return OutputNames.PUBLISHING.equals(
                OutputNames.OWN + "/" + file.location().name());
    }

    /** Up to release 0.8.0, one file was the whole journal. It names no lock where its writer has stopped. */
    private static JournalEntry ofReleased(FileSystem files, Location root, FileSystem.Entry file) {
        JsonNode json = read(files, root, file, JsonNode.class);
        boolean olderJob =
                json.path("opened").isObject() || json.path("released").isObject();
        if (olderJob && !files.isFile(root.resolve(OutputNames.SUMMARY))) {
            throw FlowCutException.badInput(
                    root,
                    "a job of release 0.7.0 was killed while it wrote the labels; export them once with release 0.8.0, which finishes that");
        }
        String lock = json.path("lock").asText("");
        // Its writer would not notice a revocation, so none is written.
        Part end = lock.isEmpty() ? Part.ABANDONED : Part.REVOKED;
        return new JournalEntry(prefix(lock), Map.of(Part.TURN, file, Part.COMMIT, file, end, file));
    }

    private static <T> T read(FileSystem files, Location root, FileSystem.Entry file, Class<T> type) {
        byte[] content = files.read(file.location()).orElseThrow(() -> new FolderInUse(root));
        try {
            return Json.COMPACT.readValue(content, type);
        } catch (IOException e) {
            throw FlowCutException.badInput(file.location(), "is damaged; delete it if nothing writes to this folder");
        }
    }

    Optional<FileSystem.Entry> file(Part part) {
        return Optional.ofNullable(parts.get(part));
    }

    private boolean has(Part part) {
        return parts.containsKey(part);
    }

    /** When its writer last showed that it was alive, by the clock of the store. */
    Instant renewed() {
        return Stream.of(Part.TURN, Part.RENEWED, Part.COMMIT)
                .flatMap(part -> file(part).stream())
                .map(FileSystem.Entry::modified)
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
    }

    /** @param lock names the lock that the caller holds, which shows that an earlier holder is gone */
    boolean mayBeAlive(String lock, Instant now) {
        return has(Part.TURN)
                && !has(Part.ABANDONED)
                && !writer.startsWith(prefix(lock))
                && renewed().plus(Claim.PROCESS_LEASE).isAfter(now);
    }

    /** Whether its writer would still be allowed to commit. */
    boolean holdsTurn() {
        return has(Part.TURN) && !has(Part.ABANDONED) && !has(Part.REVOKED);
    }

    Optional<Commit> commit(FileSystem files, Location root) {
        return file(Part.COMMIT)
                .filter(file -> has(Part.TURN))
                .flatMap(file -> read(files, root, file, Content.class).commit());
    }
}
