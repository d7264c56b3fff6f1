package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A file by which a job owns an output folder. A process holds it while it submits a job, or runs one on the embedded service. A job on a Temporal service holds its own.
 *
 * @param renewed when the file was last written
 */
public record Claim(Location folder, Location file, Instant renewed, Owner owner) {
    /** A process that has not renewed its claim, or the journal, for so long is dead. */
    public static final Duration PROCESS_LEASE = Duration.ofMinutes(1);

    private static final int LISTINGS = 6;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    /**
     * The content of the file.
     *
     * @param service a digest of the address and the namespace of its Temporal service; empty for the embedded one
     * @param firstRun the id of the first run of its workflow; empty where a process holds the claim
     * @param finished whether it has written all that it will, for those who cannot ask its service
     * @param namespaceId tells two services apart that are reached by the same address; empty where it is not known
     * @param folder URI of the folder that was claimed, which tells a copy from the original; empty in claims of 0.6.0
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Owner(
            String job,
            JobKind kind,
            long sinceMillis,
            String service,
            String firstRun,
            ProcessIdentity process,
            boolean finished,
            String namespaceId,
            String folder) {
        public Owner {
            namespaceId = namespaceId == null ? "" : namespaceId;
            folder = folder == null ? "" : folder;
        }

        public Owner asFinished() {
            return new Owner(
                    job, kind, sinceMillis, service, firstRun, process, /* finished= */ true, namespaceId, folder);
        }

        public Owner startedAs(String run) {
            return new Owner(job, kind, sinceMillis, service, run, process, finished, namespaceId, folder);
        }
    }

    public static Claim write(FileSystem files, Location folder, Owner owner) {
        String name = owner.firstRun().isEmpty() ? UUID.randomUUID().toString() : owner.firstRun();
        Claim claim = new Claim(folder, file(folder, name), Instant.now(), owner);
        files.write(claim.file(), out -> out.write(Json.bytes(owner)));
        return claim;
    }

    public static Location file(Location folder, String name) {
        return folder.resolve(OutputNames.CLAIMS).resolve(name + ".json");
    }

    /** The claim of a job on a Temporal service, unless it has been released. */
    public static Optional<Claim> ofJob(FileSystem files, Location folder, String firstRun) {
        return files.stat(file(folder, firstRun)).flatMap(entry -> read(files, folder, entry));
    }

    /**
     * All claims on a folder, but for one's own.
     *
     * @throws FlowCutException of type Storage when one is listed again and again, but cannot be read
     */
    public static List<Claim> all(FileSystem files, Location folder, Predicate<Location> own) {
        for (int listing = 1; ; listing++) {
            List<Claim> found = new ArrayList<>();
            List<Location> vanished = new ArrayList<>();
            files.list(folder.resolve(OutputNames.CLAIMS), entry -> {
                if (entry.location().name().matches("[^.]+\\.json") && !entry.folder() && !own.test(entry.location())) {
                    read(files, folder, entry).ifPresentOrElse(found::add, () -> vanished.add(entry.location()));
                }
            });
            // One that has vanished may have been handed to its job, whose file the listing has missed.
            if (vanished.isEmpty()) {
                return found;
            }
            if (listing == LISTINGS) {
                throw FlowCutException.storage(
                        vanished.get(0),
                        "is listed, but cannot be read; delete it if no job writes to this folder",
                        null);
            }
            Uninterruptibles.sleepUninterruptibly(FIRST_PAUSE.multipliedBy(1L << (listing - 1)));
        }
    }

    private static Optional<Claim> read(FileSystem files, Location folder, FileSystem.Entry entry) {
        return files.read(entry.location()).map(content -> {
            try {
                return new Claim(
                        folder, entry.location(), entry.modified(), Json.COMPACT.readValue(content, Owner.class));
            } catch (IOException e) {
                throw FlowCutException.config(
                        entry.location() + ": is damaged; delete it if no job writes to this folder", e);
            }
        });
    }

    /** Returns false where it is gone, since another job has taken its owner for dead. */
    public boolean renew(FileSystem files) {
        boolean held = files.isFile(file);
        if (held) {
            files.write(file, out -> out.write(Json.bytes(owner)));
        }
        return held;
    }

    public boolean isOlderThan(Duration age, Instant now) {
        return renewed.plus(age).isBefore(now);
    }
}
