package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.function.FailableSupplier;

/**
 * Names a process in the files that it leaves behind, so that others can tell whether it is still alive.
 *
 * @param startMillis tells a process from a later one with the same id
 * @param machine tells where that id is valid, which a host's name does not: containers share names, and Java calls a host {@code localhost} if its name does not
 *     resolve. Empty in claims of 0.6.0, and on systems other than Linux
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ProcessIdentity(String host, long pid, long startMillis, String machine) {
    private static final String UNRESOLVED = "localhost";

    public static final ProcessIdentity THIS =
            new ProcessIdentity(hostName(), ProcessHandle.current().pid(), start(ProcessHandle.current()), machineId());

    public ProcessIdentity {
        machine = machine == null ? "" : machine;
    }

    /** Whether its id means the same to this process. */
    public boolean isHere() {
        boolean known = !machine.isEmpty() && !THIS.machine.isEmpty();
        return known ? machine.equals(THIS.machine) : (host.equals(THIS.host) && !host.equals(UNRESOLVED));
    }

    /** The machine, or the name of the host where that is not known. */
    public String place() {
        return machine.isEmpty() ? host : machine;
    }

    public static long start(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
    }

    private static String hostName() {
        String resolved =
                StringUtils.substringAfter(ManagementFactory.getRuntimeMXBean().getName(), "@");
        return resolved.equals(UNRESOLVED)
                ? ofLinux(() -> Files.readString(Path.of("/proc/sys/kernel/hostname"))
                                .strip())
                        .orElse(resolved)
                : resolved;
    }

    /** The boot of the kernel, and the namespace of process ids. */
    private static String machineId() {
        return ofLinux(() -> Sha256.of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                        + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))))
                .orElse("");
    }

    private static Optional<String> ofLinux(FailableSupplier<String, IOException> read) {
        try {
            return Optional.of(read.get());
        } catch (IOException e) {
            // Other systems have no such files.
            return Optional.empty();
        }
    }
}
