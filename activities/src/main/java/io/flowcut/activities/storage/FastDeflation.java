package io.flowcut.activities.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** Deflates the noisy numbers of each frame. Searching longer for repeats in them takes several times as long, and finds few. */
public final class FastDeflation extends DeflaterOutputStream {
    public FastDeflation(OutputStream out) {
        super(out, new Deflater(Deflater.BEST_SPEED), 1 << 13);
    }

    @Override
    public void close() throws IOException {
        try {
            super.close();
        } finally {
            def.end();
        }
    }
}
