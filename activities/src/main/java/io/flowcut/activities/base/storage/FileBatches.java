package io.flowcut.activities.base.storage;

import java.util.ArrayList;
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
            List<FileSystem.Entry> files,
            Function<FileSystem.Entry, byte[]> read,
            BiConsumer<FileSystem.Entry, byte[]> results) {
        List<FileSystem.Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (FileSystem.Entry file : files) {
            if (file.location().path().isPresent()) {
                results.accept(file, read.apply(file));
                continue;
            }
            batch.add(file);
            bytes += file.size();
            if (batch.size() == MOST_FILES || bytes >= MOST_BYTES || endsBatch(file)) {
                readBatch(store, step, batch, read, results);
                batch.clear();
                bytes = 0;
            }
        }
        readBatch(store, step, batch, read, results);
    }

    private static boolean endsBatch(FileSystem.Entry file) {
        return Integer.parseInt(Sha256.of(file.location().uri()).substring(0, 4), 16) % USUAL_FILES == 0;
    }

    private static void readBatch(
            ArtifactStore store,
            StepKey step,
            List<FileSystem.Entry> batch,
            Function<FileSystem.Entry, byte[]> read,
            BiConsumer<FileSystem.Entry, byte[]> results) {
        if (batch.isEmpty()) {
            return;
        }
        Sha256 state = new Sha256();
        batch.forEach(file ->
                state.text(file.location().uri()).text(file.size() + " " + file.modified() + " " + file.stamp()));
        String key = step.input(state.hex()).hex();
        byte[][] contents = StoredJson.find(store, key, byte[][].class).orElseGet(() -> {
            byte[][] fresh = new byte[batch.size()][];
            Parallel.forEach(
                    AT_A_TIME,
                    IntStream.range(0, fresh.length).boxed().toList(),
                    i -> fresh[i] = read.apply(batch.get(i)));
            StoredJson.keep(store, key, fresh);
            return fresh;
        });
        for (int i = 0; i < contents.length; i++) {
            results.accept(batch.get(i), contents[i]);
        }
    }
}
