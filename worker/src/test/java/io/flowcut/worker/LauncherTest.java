package io.flowcut.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher beside a program that only tells which of the files it was given exist. */
class LauncherTest {
    private static final String TRUST_STORE = "-Djavax.net.ssl.trustStore=";

    @TempDir
    Path folder;

    /** The program in the launcher's jar. */
    static final class Exists {
        private Exists() {}

        public static void main(String[] names) {
            for (String name : names) {
                System.out.println(Files.exists(Path.of(name)));
            }
        }
    }

    @Test
    void namesInAnyScriptAreFoundWhateverTheLocale() throws Exception {
        Path launcher = unpackedRelease();
        List<String> names = List.of("Straße 1.mp4", "видео.mp4", "動画.mp4", "🎬.mp4");
        for (String name : names) {
            // Java may not be able to write them itself where this test runs.
            assertThat(run(List.of("touch", name), Map.of())).isEmpty();
        }
        for (Map<String, String> locale : List.of(
                Map.<String, String>of(),
                Map.of("LC_ALL", "POSIX"),
                Map.of("LANG", "C"),
                Map.of("LANG", "C.UTF-8", "LC_CTYPE", "POSIX"),
                Map.of("LANG", "xx_YY.ISO-8859-1"),
                Map.of("LANG", "C.UTF-8"))) {
            List<String> command = new ArrayList<>(List.of(launcher.toString()));
            command.addAll(names);

            assertThat(run(command, locale))
                    .as("%s", locale)
                    .containsOnly("true")
                    .hasSize(names.size());
        }
    }

    @Test
    void theRuntimeOfTheArchiveComesBeforeAJavaOnThePath() throws Exception {
        fakeJava("java", "25.0.3");

        assertThat(launch(Map.of("PATH", pathWith(fakeJava("installed", "21.0.1")))))
                .startsWith("java");
    }

    @Test
    void withoutARuntimeOfItsOwnTheJavaOnThePathRuns() throws Exception {
        assertThat(launch(Map.of("PATH", pathWith(fakeJava("installed", "25.0.1")))))
                .startsWith("installed")
                .noneMatch(option -> option.startsWith(TRUST_STORE));
    }

    @Test
    void javaHomeComesBeforeTheRuntimeOfTheArchiveAndKeepsItsAuthorities() throws Exception {
        fakeJava("java", "25.0.3");

        assertThat(launch(Map.of("JAVA_HOME", fakeJava("chosen", "25").toString())))
                .startsWith("chosen")
                .noneMatch(option -> option.startsWith(TRUST_STORE));
    }

    @Test
    void aJavaHomeThatIsTooOldOrGoneDoesNotStopTheArchive() throws Exception {
        fakeJava("java", "25.0.3");

        for (Path home : List.of(fakeJava("old", "1.8.0_402"), fakeJava("recent", "21.0.1"), folder.resolve("gone"))) {
            assertThat(launch(Map.of("JAVA_HOME", home.toString()))).startsWith("java");
        }
    }

    @Test
    void theRuntimeOfTheArchiveTrustsWhatTheInstalledJavaTrustsUnlessThatIsOld() throws Exception {
        fakeJava("java", "25.0.3");
        Path installed = fakeJava("installed java", "17.0.15");
        Path old = fakeJava("old", "11.0.2");

        assertThat(launch(Map.of("PATH", pathWith(installed))))
                .contains(TRUST_STORE + installed + "/bin/../lib/security/cacerts");
        assertThat(launch(Map.of("PATH", pathWith(old)))).noneMatch(option -> option.startsWith(TRUST_STORE + old));
    }

    @Test
    void aTrustStoreThatTheUserNamesIsKept() throws Exception {
        fakeJava("java", "25.0.3");
        String path = pathWith(fakeJava("installed", "21.0.1"));

        for (String variable : List.of("FLOWCUT_JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS")) {
            assertThat(launch(Map.of("PATH", path, variable, TRUST_STORE + "mine")))
                    .as(variable)
                    .noneMatch(option -> option.endsWith("cacerts"));
        }
    }

    @Test
    void theCacheOfClassesGivesWayToTheUsersOwnClassSharing() throws Exception {
        fakeJava("java", "25.0.3");
        Files.createFile(folder.resolve("classes-25.0.3.aot"));
        Map<String, String> agent = Map.of("JAVA_TOOL_OPTIONS", "-Xshare:off");

        assertThat(launch(Map.of())).anyMatch(option -> option.startsWith("-XX:AOTCache="));
        assertThat(launch(agent)).noneMatch(option -> option.startsWith("-XX:AOTCache="));
    }

    @Test
    void theHeapFollowsTheCoresAndTheMemory() throws Exception {
        fakeJava("java", "25.0.3");
        Path nproc = Files.createDirectories(folder.resolve("machine/bin")).resolve("nproc");
        for (var cores : Map.of(1, 1100, 2, 1100, 16, 8800, 192, 26_400).entrySet()) {
            Files.writeString(nproc, "#!/bin/sh\necho " + cores.getKey() + "\n");
            assertThat(nproc.toFile().setExecutable(true)).isTrue();

            assertThat(launch(Map.of("PATH", pathWith(folder.resolve("machine")))))
                    .contains("-XX:MaxRAMPercentage=40", "-XX:ErgoHeapSizeLimit=" + cores.getValue() + "m");
        }
    }

    /** The home of a Java that prints its name and then its arguments. */
    private Path fakeJava(String name, String version) throws IOException {
        Path home = Files.createDirectory(folder.resolve(name)).toRealPath();
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        Files.writeString(Files.createDirectories(home.resolve("lib/security")).resolve("cacerts"), "authorities");
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' '" + name + "' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return home;
    }

    private static String pathWith(Path javaHome) {
        return javaHome.resolve("bin") + ":" + System.getenv("PATH");
    }

    private List<String> launch(Map<String, String> variables) throws Exception {
        Map<String, String> all = new HashMap<>(
                Map.of("JAVA_HOME", "", "FLOWCUT_JAVA_OPTS", "", "JDK_JAVA_OPTIONS", "", "JAVA_TOOL_OPTIONS", ""));
        all.putAll(variables);
        return run(List.of(unpackedRelease().toString()), all);
    }

    private Path unpackedRelease() throws IOException {
        Path launcher =
                Files.copy(Path.of("../flowcut"), folder.resolve("flowcut"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Exists.class.getName());
        String file = Exists.class.getName().replace('.', '/') + ".class";
        try (OutputStream out = Files.newOutputStream(folder.resolve("flowcut-worker-1.jar"));
                JarOutputStream jar = new JarOutputStream(out, manifest);
                InputStream program =
                        Objects.requireNonNull(Exists.class.getClassLoader().getResourceAsStream(file))) {
            jar.putNextEntry(new JarEntry(file));
            program.transferTo(jar);
        }
        return launcher;
    }

    /** Runs a script whose text is UTF-8, whatever the locale of this process; returns the lines that it prints. */
    private List<String> run(List<String> command, Map<String, String> variables) throws Exception {
        StringBuilder script = new StringBuilder("cd \"$(dirname \"$0\")\" && exec");
        command.forEach(word -> script.append(" '").append(word).append('\''));
        Path file = Files.writeString(folder.resolve("run.sh"), script);
        ProcessBuilder builder = new ProcessBuilder("sh", file.toString()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed.lines().toList();
    }
}
