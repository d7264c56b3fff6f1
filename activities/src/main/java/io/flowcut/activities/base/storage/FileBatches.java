package io.flowcut.activities.base.storage;

import io.flowcut.activities.base.storage.FileSystem.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Reads very many small files. Those in S3 are read in parallel, and the results of each batch are kept in the artifact store. So another
 * attempt, also on another machine, goes on where the last one ended, and a later job reads only the batches whose files have changed.
 */
public final class FileBatches {
    private static final int AT_A_TIME = 32;

    /** A batch ends at a file with a certain hash, so that an added file changes no other batch. */
    private static final int USUAL_FILES = 512;

    private static final int MOST_FILES = 4 * USUAL_FILES;
    private static final long MOST_BYTES = 32 << 20;

    private FileBatches() {}

    /**
     * @param step says what is made of a file
     * @param read makes a small result of a file; it is called by several threads
     * @param results takes them in the order of the files, in the caller's thread
     */
    public static void read(
            ArtifactStore store,
            StepKey step,
            List<Entry> files,
            Function<Entry, byte[]> read,
            BiConsumer<Entry, byte[]> results) {
        List<Entry> batch = new ArrayList<>();
        Runnable endBatch = () -> {
            Iterator<byte[]> contents =
                    Arrays.asList(readBatch(store, step, batch, read)).iterator();
            batch.forEach(file -> results.accept(file, contents.next()));
            batch.clear();
        };
        long bytes = 0;
        for (Entry file : files) {
            if (file.location().path().isPresent()) {
                results.accept(file, read.apply(file));
                continue;
            }
            batch.add(file);
            bytes += file.size();
            if (batch.size() == MOST_FILES || bytes >= MOST_BYTES || endsBatch(file)) {
                endBatch.run();
                bytes = 0;
            }
        }
        if (!batch.isEmpty()) {
            endBatch.run();
        }
    }

    private static boolean endsBatch(Entry file) {
        return Integer.parseInt(Sha256.of(file.location().uri()).substring(0, 4), 16) % USUAL_FILES == 0;
    }

    private static byte[][] readBatch(
            ArtifactStore store, StepKey step, List<Entry> batch, Function<Entry, byte[]> read) {
        Sha256 digest = new Sha256();
        batch.forEach(digest::state);
        return StoredJson.computeIfAbsent(store, step.input(digest.hex()).hex(), byte[][].class, () -> {
            byte[][] fresh = new byte[batch.size()][];
            List<Integer> indices = IntStream.range(0, fresh.length).boxed().toList();
            Parallel.forEach(AT_A_TIME, indices, i -> fresh[i] = read.apply(batch.get(i)));
            return fresh;
        });
    }
}
