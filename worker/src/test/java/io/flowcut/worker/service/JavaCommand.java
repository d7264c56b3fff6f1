package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.worker.FlowCut;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command that starts a class of these tests in another Java process. Such a process spends most of its short life loading classes, so it gets an
 * archive of those of the libraries, as the launcher's do.
 */
public final class JavaCommand {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

    private JavaCommand() {}

    public static List<String> of(String main, List<String> arguments) {
        return command("-XX:SharedArchiveFile=" + archive(), main, arguments);
    }

    private static List<String> command(String option, String main, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                option,
                "-Xmx512m",
                NATIVE_ACCESS,
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // The tests' own process has verified the same classes, and each start would do it again.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                // The program's own, not that of a library or of another module's tests.
                "-Dlogback.configurationFile=" + FlowCut.class.getResource("/logback.xml"),
                // An archive holds for a class path that begins with its jars.
                "-cp",
                libraries() + File.pathSeparator + classPath(entry -> !isLibrary(entry)),
                main));
        command.addAll(arguments);
        return command;
    }

    private static boolean isLibrary(Path entry) {
        return Files.isRegularFile(entry) && !entry.getFileName().toString().startsWith("flowcut-");
    }

    private static String libraries() {
        return classPath(JavaCommand::isLibrary);
    }

    private static String classPath(Predicate<Path> wanted) {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Stream.of(all.split(File.pathSeparator))
                .filter(entry -> wanted.test(Path.of(entry)))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** It is kept until Java or a library changes. */
    private static synchronized Path archive() {
        Path folder = Path.of(System.getProperty("user.home"), ".cache", "flowcut", "test-classes");
        Path archive = folder.resolve(Sha256.of(Runtime.version() + libraries()) + ".jsa");
        if (Files.exists(archive)) {
            return archive;
        }
        try {
            Path work = Files.createTempDirectory(Files.createDirectories(folder), "work");
            List<String> demo =
                    List.of("demo", "--frames=4", "--size=160x64", "--out=out", "--set=storage.scratch=scratch");
            run(work, command("-XX:DumpLoadedClassList=list", FlowCut.class.getName(), demo));
            run(
                    work,
                    List.of(
                            JAVA,
                            "-Xshare:dump",
                            NATIVE_ACCESS,
                            "-XX:SharedClassListFile=list",
                            "-XX:SharedArchiveFile=jsa",
                            "-cp",
                            libraries()));
            Files.move(work.resolve("jsa"), archive, StandardCopyOption.ATOMIC_MOVE);
            WorkFolder.remove(work);
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(Path folder, List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(printed).isZero();
    }
}
