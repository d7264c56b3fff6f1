package io.flowcut.worker.run;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.commons.lang3.StringUtils;

/**
 * A file by which a job owns an output folder. A process holds it while it submits a job, or runs one on the embedded service. A job on a Temporal service holds its own.
 *
 * @param renewed when the file was last written
 */
record Claim(Location folder, Location file, Instant renewed, Owner owner) {
    /**
     * The content of the file.
     *
     * @param service a digest of the address and the namespace of its Temporal service; empty for the embedded one
     * @param firstRun the id of the first run of its workflow; empty where a process holds the claim
     * @param finished whether it has written all that it will, for those who cannot ask its service
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Owner(
            String job,
            JobKind kind,
            long sinceMillis,
            String service,
            String firstRun,
            Holder process,
            boolean finished) {
        Owner asFinished() {
            return new Owner(job, kind, sinceMillis, service, firstRun, process, /* finished= */ true);
        }

        Owner startedAs(String run) {
            return new Owner(job, kind, sinceMillis, service, run, process, finished);
        }
    }

    /** The start tells a process from a later one with the same id. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Holder(String host, long pid, long startMillis) {
        static final Holder THIS = of(ProcessHandle.current());

        static Holder of(ProcessHandle process) {
            String host = StringUtils.substringAfter(
                    ManagementFactory.getRuntimeMXBean().getName(), "@");
            return new Holder(
                    host,
                    process.pid(),
                    process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli());
        }
    }

    static Claim write(FileSystem files, Location folder, Owner owner) {
        String name = owner.firstRun().isEmpty() ? UUID.randomUUID().toString() : owner.firstRun();
        Claim claim = new Claim(folder, file(folder, name), Instant.now(), owner);
        files.write(claim.file(), out -> out.write(Json.bytes(owner)));
        return claim;
    }

    static Location file(Location folder, String name) {
        return folder.resolve(OutputNames.CLAIMS).resolve(name + ".json");
    }

    /** That of a job on a Temporal service, unless it has been released. */
    static Optional<Claim> ofJob(FileSystem files, Location folder, String firstRun) {
        return files.stat(file(folder, firstRun)).flatMap(entry -> read(files, folder, entry));
    }

    /** All claims on a folder, but for one's own. */
    static List<Claim> all(FileSystem files, Location folder, Predicate<Location> own) {
        while (true) {
            List<Optional<Claim>> found = new ArrayList<>();
            files.list(folder.resolve(OutputNames.CLAIMS), entry -> {
                if (entry.location().name().matches("[^.]+\\.json") && !entry.folder() && !own.test(entry.location())) {
                    found.add(read(files, folder, entry));
                }
            });
            // One that has vanished may have been handed to its job, whose file the listing has missed.
            if (found.stream().allMatch(Optional::isPresent)) {
                return found.stream().flatMap(Optional::stream).toList();
            }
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
    boolean renew(FileSystem files) {
        boolean held = files.isFile(file);
        if (held) {
            files.write(file, out -> out.write(Json.bytes(owner)));
        }
        return held;
    }

    boolean isOlderThan(Duration age) {
        return renewed.plus(age).isBefore(Instant.now());
    }
}
