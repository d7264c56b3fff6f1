package io.flowcut.activities.models.runtime;

import ai.djl.engine.Engine;
import ai.djl.engine.EngineProvider;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The large libraries of PyTorch and ONNX Runtime, which most commands never use. They are taken from the class path, or
 * from the folder {@code engines} beside the program's {@code lib}. In a checkout, Maven fetches them into that folder
 * when an engine is first used.
 */
final class EngineLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(EngineLibraries.class);

    private EngineLibraries() {}

    /** Makes an engine known to DJL and loads it. */
    static synchronized Engine load(String name) throws IOException {
        boolean pytorch = name.equals(Engines.PYTORCH);
        if (pytorch ? hasPyTorch() : has("ai/onnxruntime/OrtEnvironment.class")) {
            return Engine.getEngine(name);
        }
        // Never closed: the engine loads classes and libraries from it until the process ends.
        URLClassLoader libraries = new URLClassLoader(jars(name), Engines.class.getClassLoader());
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // DJL looks for native libraries through it.
        thread.setContextClassLoader(libraries);
        try {
            if (!pytorch) {
                Engine.registerEngine((EngineProvider) libraries
                        .loadClass("ai.djl.onnxruntime.engine.OrtEngineProvider")
                        .getConstructor()
                        .newInstance());
            }
            return Engine.getEngine(name);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.toString(), e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** DJL names the version of ONNX Runtime that it was built with, not the one that runs. */
    static String onnxRuntimeVersion(Engine engine) {
        try {
            Class<?> environment = engine.getClass().getClassLoader().loadClass("ai.onnxruntime.OrtEnvironment");
            Object shared = environment.getMethod("getEnvironment").invoke(null);
            return (String) environment.getMethod("getVersion").invoke(shared);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.toString(), e);
        }
    }

    private static boolean hasPyTorch() {
        return System.getenv("PYTORCH_LIBRARY_PATH") != null || has("native/lib/pytorch.properties");
    }

    private static boolean has(String resource) {
        return Engines.class.getClassLoader().getResource(resource) != null;
    }

    private static URL[] jars(String name) throws IOException {
        Path folder = program().resolve("engines").resolve(name.toLowerCase(Locale.ROOT));
        if (!Files.isDirectory(folder)) {
            fetch(name, folder);
        }
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path jar : files.sorted().toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return jars.toArray(new URL[0]);
    }

    /** The folder that holds {@code lib}, in which this class lies. */
    private static Path program() {
        try {
            Path jar = Path.of(Engines.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return jar.resolveSibling("..").normalize();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Fetches into a folder of its own first, so that a killed or a second process leaves nothing half there. */
    private static void fetch(String name, Path folder) throws IOException {
        Path home = program().resolve("../..").normalize();
        Path maven = home.resolve("mvnw");
        if (!Files.isExecutable(maven)) {
            throw new FlowCutException(ErrorType.NATIVE_LIBRARY, name + " is missing: there is no folder " + folder);
        }
        LOG.warn("fetching {}, once", name);
        Files.createDirectories(folder.getParent());
        Path fetched = Files.createTempDirectory(folder.getParent(), "fetching");
        Process process = new ProcessBuilder(
                        maven.toString(),
                        "-q",
                        "-B",
                        "-f",
                        home.resolve("worker").toString(),
                        "-Dengines.folder=" + fetched,
                        "dependency:copy@" + folder.getFileName())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new FlowCutException(
                    ErrorType.NATIVE_LIBRARY,
                    "Maven cannot fetch " + name + ": "
                            + said.lines().findFirst().orElse("no message"));
        }
        Path jars = fetched.resolve(folder.getFileName());
        try {
            Files.move(jars, folder);
        } catch (IOException e) {
            if (!Files.isDirectory(folder)) {
                throw e;
            }
            LOG.debug("another process has fetched {}", name, e);
            try (Stream<Path> files = Files.list(jars)) {
                for (Path jar : files.toList()) {
                    Files.delete(jar);
                }
            }
            Files.delete(jars);
        }
        Files.delete(fetched);
    }
}
