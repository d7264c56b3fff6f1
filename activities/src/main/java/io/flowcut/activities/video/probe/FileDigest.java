package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HexFormat;
import org.bouncycastle.crypto.digests.SHA256Digest;

/** The SHA-256 of a large file, which is computed once for as long as the file stays the same. */
record FileDigest(Storage storage, FileSystem.Entry file, ProbeCache cache, StepProgress progress) {
    private static final int BLOCK = 16 << 20;

    private static final class Running {
        private byte[] state = new SHA256Digest().getEncodedState();
    }

    String find() {
        return cache.digest(this::compute);
    }

    /** The platform's digest is several times as fast, but cannot be continued. So only a step that was lost before uses the other one. */
    private String compute() {
        return progress.attempt() == 1 || file.size() <= BLOCK
                ? Sha256.of(storage.files(), file.location(), progress.countingBytes("hashed", file.size()))
                : Checkpoint.run(cache.store(), cache.key("hashing"), cache.settled(), progress, this::inBlocks);
    }

    private String inBlocks(Checkpoint checkpoint) {
        int blocks = Math.toIntExact((file.size() + BLOCK - 1) / BLOCK);
        SHA256Digest digest = new SHA256Digest(checkpoint.loop("blocks hashed", blocks, Running::new, this::add).state);
        byte[] result = new byte[digest.getDigestSize()];
        digest.doFinal(result, 0);
        return HexFormat.of().formatHex(result);
    }

    private void add(Running running, int block) {
        long offset = (long) block * BLOCK;
        byte[] bytes = storage.files()
                .read(file, offset, (int) Math.min(BLOCK, file.size() - offset))
                .orElseThrow(() -> FlowCutException.badInput(file.location(), "the file changed while it was read"));
        SHA256Digest digest = new SHA256Digest(running.state);
        digest.update(bytes, 0, bytes.length);
        running.state = digest.getEncodedState();
    }
}
