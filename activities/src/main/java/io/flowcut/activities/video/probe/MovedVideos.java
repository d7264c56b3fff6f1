package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos that an output folder or a dataset was made from, when both were moved or copied together, such as to another machine. Where
 * several places have a video of the name, its content decides. Videos in S3 are where they were recorded. Not thread-safe.
 */
public final class MovedVideos {
    private static final Logger LOG = LoggerFactory.getLogger(MovedVideos.class);

    private final Optional<Path> folder;
    private final Optional<Instant> written;

    /** By the folder in which videos were recorded. */
    private final Map<Path, List<Path>> nearbyFolders = new HashMap<>();

    /**
     * @param folder the output folder, where it lies now
     * @param written when it was written, if it is known to lie where it was written
     */
    public MovedVideos(Location folder, Optional<Instant> written) {
        this.folder = folder.path().map(path -> path.toAbsolutePath().normalize());
        this.written = written;
    }

    /**
     * Where a video lies now. A single candidate is not read, so the caller still checks the content.
     *
     * @param recorded its URI when the outputs were made
     * @return the same URI also where nothing is found, so that messages name it
     */
    public String find(String recorded, String digest) {
        try {
            return search(recorded, digest);
        } catch (HostFault e) {
            // Labels open without their videos, and whoever reads this one meets the fault again.
            LOG.debug("not looked for elsewhere: {}", e.getMessage());
            return recorded;
        }
    }

    private String search(String recorded, String digest) {
        Path before = Location.of(recorded).path().orElse(null);
        if (before == null || isUntouched(before)) {
            return recorded;
        }
        List<Path> nearby = nearby(before.toAbsolutePath());
        boolean stillThere = look(before).isPresent();
        if (nearby.size() == 1 && !stillThere) {
            return Location.of(nearby.get(0)).uri();
        }
        return nearby.stream()
                .filter(place -> VideoContent.matches(place, digest, ""))
                .findFirst()
                .or(() -> stillThere ? Optional.empty() : nearby.stream().findFirst())
                .map(place -> Location.of(place).uri())
                .orElse(recorded);
    }

    /**
     * Whether {@link #find} gives a video with other frames. It is for callers that name videos without reading them, so one that the user may not read
     * counts as unchanged.
     *
     * @throws HostFault when the disk fails
     */
    public boolean findsAnother(String recorded, String digest, String fingerprint) {
        try {
            return Location.of(recorded).path().filter(this::isUntouched).isEmpty()
                    && Location.of(search(recorded, digest))
                            .path()
                            .filter(place ->
                                    look(place).isPresent() && !VideoContent.matches(place, digest, fingerprint))
                            .isPresent();
        } catch (HostFault e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Empty also for a link that leads nowhere, and for a place that the user may not look at. */
    private static Optional<FileSystem.Entry> look(Path place) {
        try {
            return DiskFiles.FAST.stat(Location.of(place));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }

    /** Nothing was moved or changed, which is usual, and must not cost a search or a digest. */
    private boolean isUntouched(Path video) {
        return written.isPresent()
                && look(video)
                        .filter(entry -> entry.modified().isBefore(written.get()))
                        .isPresent();
    }

    /** The other places in, beside and above the folder that have something of this name. */
    private List<Path> nearby(Path before) {
        if (before.getParent() == null) {
            return List.of();
        }
        return nearbyFolders.computeIfAbsent(before.getParent(), this::foldersLike).stream()
                .map(parent -> parent.resolve(before.getFileName()))
                .filter(place -> look(place).isPresent())
                .toList();
    }

    /** Those with the longest end of the old path are the likeliest, and come first. */
    private List<Path> foldersLike(Path before) {
        Set<Path> found = new LinkedHashSet<>();
        int names = before.getNameCount();
        for (int skipped = 0; skipped <= names; skipped++) {
            for (Path above = folder.orElse(null); above != null; above = above.getParent()) {
                found.add(skipped == names ? above : above.resolve(before.subpath(skipped, names)));
            }
        }
        found.removeIf(place -> place.equals(before) || !Files.isDirectory(place));
        return List.copyOf(found);
    }
}
