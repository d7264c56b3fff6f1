package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** The program in a process of its own, with this test's classes; what it prints goes to files. */
public final class ProgramProcess implements AutoCloseable {
    private final Process process;
    private final Path out;
    private final Path err;

    private ProgramProcess(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    public static ProgramProcess start(
            Path logs, String name, Map<String, String> environment, List<String> arguments) {
        return start("io.flowcut.worker.FlowCut", logs, name, environment, arguments);
    }

    /** Starts another main class in a process of its own. */
    static ProgramProcess start(
            String main, Path logs, String name, Map<String, String> environment, List<String> arguments) {
        return start(JavaCommand.of(main, arguments), logs, name, environment);
    }

    /** Starts the program behind a command such as {@code setpriv}. */
    static ProgramProcess startBehind(
            List<String> prefix, Path logs, String name, Map<String, String> environment, List<String> arguments) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(JavaCommand.of("io.flowcut.worker.FlowCut", arguments));
        return start(command, logs, name, environment);
    }

    /** The launcher of a release, which {@code .ci/run} builds. Without its build the calling test is skipped, or fails when FLOWCUT_REQUIRE_SERVICES=1. */
    private static String release(String variable) {
        String launcher = System.getenv(variable);
        if (launcher == null) {
            String missing = "no build of the release (set " + variable + ")";
            if ("1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
                throw new IllegalStateException("FLOWCUT_REQUIRE_SERVICES=1 and " + missing);
            }
            Assumptions.abort("skipped: " + missing);
        }
        return launcher;
    }

    /** Starts the last release. */
    public static ProgramProcess released(
            Path logs, String name, Map<String, String> environment, List<String> arguments) {
        return released("FLOWCUT_RELEASE", logs, name, environment, arguments);
    }

    /** Starts the release whose launcher an environment variable names. */
    public static ProgramProcess released(
            String variable, Path logs, String name, Map<String, String> environment, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(release(variable)));
        command.addAll(arguments);
        Map<String, String> quick = new HashMap<>(environment);
        quick.put(
                "FLOWCUT_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote");
        return start(command, logs, name, quick);
    }

    private static ProgramProcess start(List<String> command, Path logs, String name, Map<String, String> environment) {
        Path out = logs.resolve(name + ".out");
        Path err = logs.resolve(name + ".err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().putAll(environment);
        try {
            return new ProgramProcess(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until standard output holds this text. */
    public ProgramProcess await(String text) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!out().contains(text)) {
            assertThat(process.isAlive()).as(() -> "ended early: " + err()).isTrue();
            assertThat(System.nanoTime())
                    .as(() -> "never said " + text + ": " + err())
                    .isLessThan(end);
            Thread.sleep(20);
        }
        return this;
    }

    /** Waits until standard error holds this text. */
    void awaitError(String text) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!err().contains(text)) {
            assertThat(process.isAlive()).as(() -> "ended early: " + err()).isTrue();
            assertThat(System.nanoTime())
                    .as(() -> "never said " + text + ": " + err())
                    .isLessThan(end);
            Thread.sleep(20);
        }
    }

    public String out() {
        return read(out);
    }

    public String err() {
        return read(err);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether it is a worker that polls. */
    boolean ready() {
        return out().contains("worker ready");
    }

    /** Id of the process. */
    long pid() {
        return process.pid();
    }

    public boolean alive() {
        return process.isAlive();
    }

    /** Sends a signal by its name, such as STOP. */
    void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }

    /** Waits for the end; returns the exit code. */
    public int waitFor(long seconds) throws InterruptedException {
        assertThat(process.waitFor(seconds, TimeUnit.SECONDS)).as(this::err).isTrue();
        return process.exitValue();
    }

    /** As kill -9 does. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGTERM and waits for the end; returns the exit code. */
    public int terminate(long seconds) throws InterruptedException {
        // Process.destroy would also close its standard input, which a signal does not.
        process.toHandle().destroy();
        return waitFor(seconds);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
