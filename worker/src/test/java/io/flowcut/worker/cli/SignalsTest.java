package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(120)
class SignalsTest {
    private static final String LOGGED = "logged ";

    private Process process;

    /** Prints what the installation of the handlers has logged, and runs until its input ends. */
    static final class Listening {
        private Listening() {}

        public static void main(String[] arguments) throws IOException {
            ListAppender<ILoggingEvent> logged = new ListAppender<>();
            logged.start();
            Logger log = (Logger) LoggerFactory.getLogger(Signals.class);
            log.setLevel(Level.DEBUG);
            log.setAdditive(false);
            log.addAppender(logged);
            PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
            Signals.install(new Terminal(out, out, false), "stopping");
            out.println(
                    LOGGED + logged.list.stream().map(ILoggingEvent::getMessage).toList());
            System.in.readAllBytes();
        }
    }

    /** JLine is left out, since it is only the dependency of a dependency. */
    private BufferedReader start(String... options) throws IOException {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String classPath = Stream.of(all.split(File.pathSeparator))
                .filter(entry -> !entry.contains("jline"))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(options));
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", classPath, Listening.class.getName()));
        process = new ProcessBuilder(command).start();
        return process.inputReader(StandardCharsets.UTF_8);
    }

    /** Logback may print its own status first. */
    private static String logged(BufferedReader said) {
        return said.lines()
                .filter(line -> line.startsWith(LOGGED))
                .findFirst()
                .orElseThrow()
                .substring(LOGGED.length());
    }

    @AfterEach
    void end() {
        process.destroyForcibly();
    }

    @Test
    void theFirstSignalAsksToStopAndTheSecondEndsTheProcess() throws Exception {
        BufferedReader said = start();
        assertThat(logged(said)).isEqualTo("[]");

        process.toHandle().destroy();
        assertThat(said.readLine() + said.readLine()).contains("stopping");
        assertThat(process.isAlive()).isTrue();

        process.toHandle().destroy();
        assertThat(process.waitFor()).isEqualTo(143);
    }

    @Test
    void aRuntimeThatReservesTheSignalsRunsTheProgramAndTheLogSaysSo() throws Exception {
        assertThat(logged(start("-Xrs"))).isEqualTo("[signals are left to the Java runtime]");
        process.getOutputStream().close();
        assertThat(process.waitFor()).isZero();
    }
}
