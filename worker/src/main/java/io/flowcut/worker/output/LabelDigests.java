package io.flowcut.worker.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.function.LongConsumer;

/**
 * The SHA-256 digests of the files of some labels.
 *
 * @param together of both files, one after the other
 */
record LabelDigests(String annotations, String segments, String together) {
    /** The manifest stands for both files. */
    static LabelDigests ofPacked(FileSystem files, Location manifest) {
        String digest = Sha256.of(files, manifest, bytes -> {});
        return new LabelDigests(digest, digest, digest);
    }

    static LabelDigests of(FileSystem files, Location annotations, Location segments, StepProgress progress) {
        MessageDigest together = Sha256.begin();
        return new LabelDigests(
                hash(files, annotations, together, progress),
                hash(files, segments, together, progress),
                Sha256.finish(together));
    }

    private static String hash(FileSystem files, Location file, MessageDigest together, StepProgress progress) {
        try (InputStream in = files.open(file).orElseThrow(() -> FlowCutException.storage(file, "missing", null))) {
            LongConsumer hashed = progress.countingBytes("of " + file.name() + " hashed", 0);
            return new Sha256()
                    .stream(new DigestInputStream(in, together), hashed).hex();
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
