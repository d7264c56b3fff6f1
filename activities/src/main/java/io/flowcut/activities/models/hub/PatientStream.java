package io.flowcut.activities.models.hub;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Ends an answer whose server falls silent in the middle; Java's client limits only the wait for its beginning. */
final class PatientStream extends FilterInputStream {
    /** The next look comes at least so soon, so that no answer is kept in memory long after its end. */
    private static final long LOOK = TimeUnit.SECONDS.toNanos(5);

    private final long patience;
    private volatile long asked = System.nanoTime();
    /** Whoever reads may take as long as it likes with what came. */
    private volatile boolean waiting;

    private volatile boolean silent;
    private volatile boolean closed;

    private PatientStream(InputStream in, Duration patience) {
        super(in);
        this.patience = patience.toNanos();
    }

    static InputStream of(InputStream in, Duration patience) {
        PatientStream stream = new PatientStream(in, patience);
        stream.look();
        return stream;
    }

    private void look() {
        if (closed) {
            return;
        }
        long left = waiting ? patience - (System.nanoTime() - asked) : patience;
        if (left > 0) {
            CompletableFuture.delayedExecutor(Math.min(left, LOOK), TimeUnit.NANOSECONDS)
                    .execute(this::look);
            return;
        }
        silent = true;
        try {
            in.close();
        } catch (IOException e) {
            // It ends all the same, and the reader hears why.
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int from, int length) throws IOException {
        asked = System.nanoTime();
        waiting = true;
        try {
            int read = in.read(buffer, from, length);
            if (!silent) {
                return read;
            }
        } catch (IOException e) {
            if (!silent) {
                throw e;
            }
        } finally {
            waiting = false;
        }
        throw new HttpTimeoutException("silent");
    }

    @Override
    public void close() throws IOException {
        closed = true;
        super.close();
    }
}
