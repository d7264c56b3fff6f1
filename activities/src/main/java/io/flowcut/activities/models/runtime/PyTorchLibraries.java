package io.flowcut.activities.models.runtime;

import ai.djl.engine.Engine;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The large libraries of PyTorch, which most commands never use. They are taken from the class path, or from the folder
 * {@code engines} beside the program's {@code lib}. In a checkout, Maven fetches them into that folder at first use.
 */
final class PyTorchLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(PyTorchLibraries.class);

    private PyTorchLibraries() {}

    static synchronized Engine load() throws IOException {
        // DJL looks for CUDA while it loads PyTorch, and does not look again.
        Cuda.ofThisMachine();
        if (isGiven()) {
            return Engine.getEngine(Engines.PYTORCH);
        }
        // Never closed: the engine loads libraries from it until the process ends.
        URLClassLoader libraries = new URLClassLoader(jars(), Engines.class.getClassLoader());
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // DJL looks for native libraries through it.
        thread.setContextClassLoader(libraries);
        try {
            return Engine.getEngine(Engines.PYTORCH);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Whether the user or the class path supplies them. Otherwise they are the program's own, which are built for the CPU. */
    static boolean isGiven() {
        return System.getenv("PYTORCH_LIBRARY_PATH") != null
                || Engines.class.getClassLoader().getResource("native/lib/pytorch.properties") != null;
    }

    /** Whether they load without being fetched first. */
    static boolean isPresent() {
        return isGiven() || Files.isDirectory(folder());
    }

    private static Path folder() {
        return program().resolve("engines/pytorch");
    }

    private static URL[] jars() throws IOException {
        Path folder = folder();
        if (!Files.isDirectory(folder)) {
            fetch(folder);
        }
        try (Stream<Path> files = Files.list(folder)) {
            return FileUtils.toURLs(files.sorted().map(Path::toFile).toArray(File[]::new));
        }
    }

    /** The folder that holds {@code lib}, in which this class lies. */
    private static Path program() {
        try {
            URL jar = Engines.class.getProtectionDomain().getCodeSource().getLocation();
            return Path.of(jar.toURI()).resolveSibling("..").normalize();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Fetches into a folder of its own first, so that a killed or a second process leaves nothing half there. */
    private static void fetch(Path folder) throws IOException {
        Path home = program().resolve("../..").normalize();
        Path maven = home.resolve("mvnw");
        if (!Files.isExecutable(maven)) {
            throw new FlowCutException(ErrorType.NATIVE_LIBRARY, "PyTorch is missing: there is no folder " + folder);
        }
        LOG.warn("fetching PyTorch, once");
        Files.createDirectories(folder.getParent());
        Path fetched = Files.createTempDirectory(folder.getParent(), "fetching");
        String module = home.resolve("worker").toString();
        String goal = "dependency:copy@" + folder.getFileName();
        List<String> command = List.of(maven.toString(), "-q", "-B", "-f", module, "-Dengines.folder=" + fetched, goal);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            String reason = said.lines().findFirst().orElse("no message");
            throw new FlowCutException(ErrorType.NATIVE_LIBRARY, "Maven cannot fetch PyTorch: " + reason);
        }
        try {
            Files.move(fetched.resolve(folder.getFileName()), folder);
        } catch (IOException e) {
            if (!Files.isDirectory(folder)) {
                throw e;
            }
            LOG.debug("another process has fetched PyTorch", e);
        }
        WorkFolder.remove(fetched);
    }
}
