package io.flowcut.worker.run;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.WrittenMasks;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.StagedChanges;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the outputs of a run go, on a disk or in S3. New outputs grow in a staging folder and come to their place when all
 * of them are finished, so that a run that fails leaves earlier output as it was. {@code run.json} goes first and comes last:
 * what lies beside one belongs to it. On one machine one run at a time works in a folder.
 */
final class RunFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunFolder.class);
    private static final List<String> LABEL_FILES = List.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS);
    private static final String TEMPORARY = "tmp-";
    /** What a run on another machine staged, and nobody touched for so long, was left by a killed one. */
    private static final Duration STALE = Duration.ofDays(30);

    /** Closing any channel of a file releases the process's lock on it. So a file that is locked here is not opened again. */
    private static final Map<Path, FileChannel> LOCKS = new HashMap<>();

    /** The folders whose lock a command holds for its own worker. */
    private static final Map<Location, RunFolder> LENT = new ConcurrentHashMap<>();

    private final Location root;
    private final Path local;
    private final Closeable lock;
    private volatile boolean borrowed;

    /** @param local the folder on this machine that run.json and report.html can be read from */
    private RunFolder(Location root, Path local, Closeable lock) {
        this.root = root;
        this.local = local;
        this.lock = lock;
    }

    Location root() {
        return root;
    }

    Path local() {
        return local;
    }

    /**
     * Opens the folder, makes it where it is missing, and checks that it can be written.
     *
     * @param out a folder, or {@code s3://bucket/prefix}
     * @throws FlowCutException of type Storage when it cannot be written, or another run works in it
     */
    static RunFolder open(String out, StorageConfig config) {
        Location root = root(out);
        Path local = root.path().orElseGet(() -> config.runFolder(Sha256.of(root.toString())));
        if (Files.exists(local) && !Files.isDirectory(local)) {
            throw FlowCutException.storage(out, "is a file, not a folder", null);
        }
        try {
            Files.createDirectories(local.resolve(OutputNames.OWN));
            return new RunFolder(root, local, acquire(local.toRealPath().resolve(OutputNames.LOCK), out));
        } catch (IOException e) {
            throw FlowCutException.storage(out, "cannot be written: " + e.getMessage(), e);
        }
    }

    /** Lets the steps that this process runs into the folder, while a review or an import still has to wait. */
    void lend() {
        LENT.put(root, this);
    }

    /** Whether a step has begun to publish or to discard labels. */
    boolean wasBorrowed() {
        return borrowed;
    }

    /** Opens the folder for a step of the job that owns it. */
    static RunFolder openForStep(String out, StorageConfig config) {
        Optional.ofNullable(LENT.get(root(out))).ifPresent(lent -> lent.borrowed = true);
        return openBeforeSteps(out, config);
    }

    /** Opens the folder for a command that may hold its lock already. */
    static RunFolder openBeforeSteps(String out, StorageConfig config) {
        RunFolder lent = LENT.get(root(out));
        return lent == null ? open(out, config) : new RunFolder(lent.root, lent.local, () -> {});
    }

    /** Where the outputs lie. */
    static Location root(String out) {
        Location given = Location.of(out);
        return given.path()
                .map(path -> Location.of(path.toAbsolutePath().normalize()))
                .orElse(given);
    }

    private static synchronized FileChannel acquire(Path file, String out) throws IOException {
        LOCKS.values().removeIf(held -> !held.isOpen());
        if (LOCKS.containsKey(file)) {
            throw new FolderInUse(out);
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                LOCKS.put(file, channel);
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // Held in this process, under another name.
        }
        channel.close();
        throw new FolderInUse(out);
    }

    /** Begins to stage outputs; called once, before anything is written. */
    Staging stage(Storage storage) {
        return stage(storage, done -> {});
    }

    /** The same; {@code progress} is told how far publishing is. */
    Staging stage(Storage storage, StepProgress progress) {
        storage.check(root);
        return new Staging(storage, progress);
    }

    /** Counts the files that are published, and keeps the cursor at which a later attempt goes on. */
    private record Moves(StepProgress progress, StepProgress counted) implements FileSystem.Moves {
        Moves(StepProgress progress) {
            this(progress, progress.tally("files moved"));
        }

        @Override
        public void moved() {
            progress.stored();
            counted.finished(0);
        }

        @Override
        public void finishedUpTo(String source) {
            progress.storedUpTo(source);
        }

        @Override
        public Optional<String> finished() {
            return progress.cursor();
        }
    }

    /** Outputs that are not at their place yet; closing it removes those that were not published. */
    final class Staging implements AutoCloseable {
        private final Storage storage;
        private final FileSystem files;
        private final StepProgress progress;
        private final PackedFolder packed;
        private final Location all = root.resolve(OutputNames.STAGING);
        private Location place = all.resolve(TEMPORARY + UUID.randomUUID());
        private final Map<String, String> digests = new HashMap<>();
        private Optional<StagedChanges> changes = Optional.empty();
        private boolean kept;

        private Staging(Storage storage, StepProgress progress) {
            this.storage = storage;
            this.progress = progress;
            files = storage.files();
            packed = new PackedFolder(files, root);
            files.list(all, left -> {
                if (left.location().name().startsWith(TEMPORARY) && isAbandoned(left.location())) {
                    files.deleteAll(left.location());
                }
            });
        }

        /** On a disk no other run is at work here. */
        private boolean isAbandoned(Location left) {
            AtomicBoolean old = new AtomicBoolean(true);
            if (root.path().isEmpty()) {
                Instant oldest = Instant.now().minus(STALE);
                files.walk(left, file -> old.compareAndSet(true, file.modified().isBefore(oldest)));
            }
            return old.get();
        }

        RunFolder folder() {
            return RunFolder.this;
        }

        Storage storage() {
            return storage;
        }

        /** Where the run's own process says how far it is. */
        StepProgress progress() {
            return progress;
        }

        /** URI of the folder that the workflow writes its outputs to. */
        String uri() {
            return place.uri();
        }

        /** Takes the folder that a job has staged its outputs in. That stays until they are published. */
        void keep(String name) {
            place = all.resolve(name);
            kept = true;
            changes = StagedChanges.find(files, place);
            if (changes.isPresent() && (isStaged(OutputNames.ANNOTATIONS) || isStaged(OutputNames.PACKED))) {
                // A later attempt has staged complete labels.
                files.deleteAll(StagedChanges.folder(place));
                changes = Optional.empty();
            }
        }

        /** Present where the staged labels build on the published ones. */
        Optional<StagedChanges> changes() {
            return changes;
        }

        /** The folder that has the staged annotations.json or packed.json. */
        private Location labels() {
            return changes.isPresent() ? StagedChanges.folder(place) : place;
        }

        /** Stages the outputs that lie in another folder. */
        void copyFrom(String source) {
            Location from = Location.of(source);
            StepProgress copied = progress.tally("files copied");
            PackedFolder labels = new PackedFolder(files, from);
            if (labels.isPacked()) {
                for (PackedManifest.Part part : labels.manifest().parts()) {
                    files.copy(from.resolve(part.path()), place.resolve(part.path()));
                    copied.finished(0);
                }
                files.copy(from.resolve(OutputNames.PACKED), place.resolve(OutputNames.PACKED));
                return;
            }
            for (String name : List.of(OutputNames.MASKS, OutputNames.SEGMENTS, OutputNames.ANNOTATIONS)) {
                Location output = from.resolve(name);
                if (files.isFolder(output)) {
                    files.walk(output, file -> {
                        String below = file.location().in(from);
                        files.copy(file.location(), place.resolve(below));
                        copied.finished(0);
                    });
                } else if (files.isFile(output)) {
                    files.copy(output, place.resolve(name));
                }
            }
        }

        /**
         * Moves the finished outputs to their place; what an earlier run wrote is replaced. After a failure at any point it can be called again.
         *
         * @throws FlowCutException of type Storage unless the published files are those of the result
         */
        void publish(DatasetResult result) {
            Optional<List<String>> removed = changes.flatMap(StagedChanges::removedMasks);
            Set<String> labelled = removed.isEmpty() && areLabelsStaged(OutputNames.ANNOTATIONS)
                    ? videosBesideForeignMasks()
                    : Set.of();
            if (removed.isPresent()) {
                Set<String> staged = new TreeSet<>();
                files.list(
                        place.resolve(OutputNames.MASKS),
                        folder -> staged.add(folder.location().name()));
                publish(masksOf(staged), masksOf(removed.get()), result);
            } else if (labelled.isEmpty()) {
                publish(List.of(OutputNames.MASKS), List.of(), result);
            } else {
                Set<String> now = Streams.stream(new Outcomes(storage.artifacts()).labelled(result.outcomes()))
                        .map(VideoResult::videoId)
                        .collect(Collectors.toCollection(TreeSet::new));
                publish(masksOf(now), masksOf(Sets.difference(labelled, now)), result);
            }
            // What an unfinished import would go on from is replaced.
            files.delete(root.resolve(OutputNames.IMPORT));
        }

        /** All videos that were ever labelled here, if {@code masks/} also holds something of the user's own. Otherwise it is replaced as a whole. */
        private Set<String> videosBesideForeignMasks() {
            Set<String> present = new HashSet<>();
            files.list(
                    root.resolve(OutputNames.MASKS),
                    entry -> present.add(entry.location().name()));
            return KnownVideos.read(files, root)
                    .map(KnownVideos::ids)
                    .filter(ids -> !ids.containsAll(present))
                    .orElse(Set.of());
        }

        static List<String> masksOf(Collection<String> videos) {
            return videos.stream().map(id -> OutputNames.MASKS + "/" + id).toList();
        }

        /** The same where only some folders of masks are staged, and some others are to go. */
        void publish(List<String> masks, List<String> outdated, DatasetResult result) {
            // annotations.json leaves the staging folder last, and nothing else there is deleted before: without it,
            // all is at its place.
            if (areLabelsStaged(OutputNames.ANNOTATIONS)) {
                checkRoomForSummary();
                files.delete(root.resolve(OutputNames.SUMMARY));
                Moves moves = new Moves(progress);
                masks.forEach(folder -> files.replaceFolder(place.resolve(folder), root.resolve(folder), moves));
                outdated.forEach(folder -> files.deleteAll(root.resolve(folder)));
                if (isStaged(OutputNames.SEGMENTS)) {
                    files.move(place.resolve(OutputNames.SEGMENTS), root.resolve(OutputNames.SEGMENTS));
                }
                packed.remove();
                files.move(labels().resolve(OutputNames.ANNOTATIONS), root.resolve(OutputNames.ANNOTATIONS));
            } else if (areLabelsStaged(OutputNames.PACKED)) {
                checkRoomForSummary();
                packed.publish(
                        new PackedFolder(files, place), new PackedFolder(files, labels()), new Moves(progress)::moved);
            }
            verify(result);
            kept = false;
        }

        /** The report and run.json are written after the labels have moved, when it is too late to keep the earlier output. */
        private void checkRoomForSummary() {
            long earlier = Stream.of(OutputNames.REPORT, OutputNames.PREVIEW, OutputNames.SUMMARY)
                    .mapToLong(name -> local.resolve(name).toFile().length())
                    .sum();
            // Some network file systems do not tell their size.
            if (local.toFile().getTotalSpace() > 0 && local.toFile().getUsableSpace() < 2 * earlier) {
                throw FlowCutException.storage(local, "no space left on the disk for the report", null);
            }
        }

        private boolean areLabelsStaged(String file) {
            return files.isFile(labels().resolve(file));
        }

        private boolean isStaged(String file) {
            return files.stat(place.resolve(file)).isPresent();
        }

        /** Whether both label files are at their place, and have this digest together. */
        boolean hasPublished(String digest) {
            return LABEL_FILES.stream().map(root::resolve).allMatch(files::isFile) && digest.equals(hash());
        }

        /** Makes sure that the published files are those of a result. */
        void verify(DatasetResult result) {
            boolean isPacked = packed.isPacked();
            if (!hash().equals(result.digest())) {
                String labels = isPacked ? "the packed labels" : "annotations.json and segments.json";
                throw FlowCutException.storage(root, labels + " are not those of this run; label again", null);
            }
            if (isPacked) {
                packed.requireParts(packed.manifest());
                return;
            }
            WrittenMasks written = new WrittenMasks(files, root, progress);
            for (VideoResult video : new Outcomes(storage.artifacts()).labelled(result.outcomes())) {
                int masks = written.count(video.info());
                int frames = video.info().labelled().count();
                if (masks != frames) {
                    Location folder = root.resolve(OutputNames.MASKS + "/" + video.videoId());
                    throw FlowCutException.storage(
                            folder, "holds " + masks + " masks for " + frames + " frames; label again", null);
                }
            }
        }

        /** SHA-256 of a published label file, which is read unless it has been verified. */
        String digest(String file) {
            if (digests.isEmpty()) {
                hash();
            }
            return Objects.requireNonNull(digests.get(file));
        }

        /** SHA-256 of both published label files together; that of each is remembered. */
        private String hash() {
            if (packed.isPacked()) {
                // The manifest stands for both files.
                String digest = Sha256.of(files, root.resolve(OutputNames.PACKED), bytes -> {});
                LABEL_FILES.forEach(file -> digests.put(file, digest));
                return digest;
            }
            MessageDigest together = Sha256.begin();
            for (String file : LABEL_FILES) {
                Location published = root.resolve(file);
                try (InputStream in =
                        files.open(published).orElseThrow(() -> FlowCutException.storage(published, "missing", null))) {
                    LongConsumer hashed = progress.countingBytes("of " + file + " hashed", 0);
                    Sha256 own = new Sha256().stream(new DigestInputStream(in, together), hashed);
                    digests.put(file, own.hex());
                } catch (IOException e) {
                    throw FlowCutException.storage(published, "cannot be read: " + e.getMessage(), e);
                }
            }
            return Sha256.finish(together);
        }

        @Override
        public void close() {
            if (kept) {
                return;
            }
            try {
                files.deleteAll(place);
                // Only where nothing else is staged.
                all.path().map(Path::toFile).ifPresent(File::delete);
            } catch (FlowCutException e) {
                LOG.warn("staged outputs stay until a later run: {}", e.getMessage());
            }
        }
    }

    /** Lets other runs in. */
    @Override
    public void close() {
        LENT.remove(root, this);
        try {
            lock.close();
        } catch (IOException e) {
            throw FlowCutException.storage(root, "cannot be unlocked: " + e.getMessage(), e);
        }
    }
}
