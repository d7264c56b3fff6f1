package io.flowcut.activities.models.runtime;

import ai.djl.util.Utils;
import ai.djl.util.cuda.CudaUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets processes with and without a GPU share the cache of DJL's tokenizer library. Beside a GPU, DJL unpacks the library into a subfolder of the
 * folder that it uses without one. A process without a GPU then cannot move its own copy into place, and finds no library.
 */
final class TokenizerLibrary {
    private static final String NAME = System.mapLibraryName("tokenizers");

    private TokenizerLibrary() {}

    static void prepare() throws IOException {
        Path cache = Utils.getEngineCacheDir("tokenizers");
        if (!CudaUtils.hasCuda() && Files.isDirectory(cache)) {
            copyOutOfSubfolders(cache);
        }
    }

    /** The libraries are the same, since DJL downloads none for a GPU here. */
    static void copyOutOfSubfolders(Path cache) throws IOException {
        for (Path version : foldersIn(cache)) {
            for (Path ofGpu : foldersIn(version)) {
                if (!Files.exists(version.resolve(NAME)) && Files.exists(ofGpu.resolve(NAME))) {
                    Path copy = Files.createTempFile(version, NAME, ".part");
                    Files.copy(ofGpu.resolve(NAME), copy, StandardCopyOption.REPLACE_EXISTING);
                    Files.move(copy, version.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    /** DJL unpacks into folders whose names begin with tmp, and these may vanish at any time. */
    private static List<Path> foldersIn(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> !entry.getFileName().toString().startsWith("tmp"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }
}
