package io.flowcut.activities.models.runtime;

import ai.djl.engine.Engine;
import ai.onnxruntime.OrtEnvironment;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bytedeco.javacpp.Loader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads ONNX Runtime from the cache that holds the other native libraries. Left to itself it would unpack 22 MB into the
 * temporary folder at every start, leave them there after a kill, and fail where that folder may not hold programs.
 */
final class OnnxRuntimeLibraries {
    private static final Logger log = LoggerFactory.getLogger(OnnxRuntimeLibraries.class);

    private static final String FOLDER_PROPERTY = "onnxruntime.native.path";
    /** The last two are only in the build for CUDA, and have to lie beside the first. */
    private static final List<String> LIBRARIES =
            List.of("onnxruntime", "onnxruntime4j_jni", "onnxruntime_providers_shared", "onnxruntime_providers_cuda");

    private static @Nullable Engine engine;

    private OnnxRuntimeLibraries() {}

    static synchronized Engine load() throws IOException {
        if (engine == null) {
            if (System.getProperty(FOLDER_PROPERTY) == null) {
                unpack();
            }
            engine = Engine.getEngine(Engines.ONNX_RUNTIME);
            // DJL tries CUDA once in any case, for which the build for CUDA unpacks another 350 MB.
            engine.defaultDevice();
            removeTemporaryFolder();
        }
        return engine;
    }

    private static void unpack() throws IOException {
        String platform = Loader.Detector.getPlatform()
                .replace("macosx", "osx")
                .replace("windows", "win")
                .replace("x86_64", "x64")
                .replace("arm64", "aarch64");
        for (String library : LIBRARIES) {
            URL packed = OrtEnvironment.class.getResource("native/" + platform + "/" + System.mapLibraryName(library));
            if (packed != null) {
                System.setProperty(FOLDER_PROPERTY, Loader.cacheResource(packed).getParent());
            }
        }
    }

    /** It makes the folder all the same, tells nobody its name, and removes it only at an orderly exit. */
    private static void removeTemporaryFolder() {
        try {
            Field folder = Class.forName("ai.onnxruntime.OnnxRuntime").getDeclaredField("tempDirectory");
            folder.setAccessible(true);
            Path path = (Path) folder.get(null);
            for (String library : LIBRARIES) {
                Files.deleteIfExists(path.resolve(System.mapLibraryName(library)));
            }
            Files.deleteIfExists(path);
        } catch (ReflectiveOperationException | IOException e) {
            log.debug("the temporary folder of ONNX Runtime stays: {}", e.toString());
        }
    }
}
