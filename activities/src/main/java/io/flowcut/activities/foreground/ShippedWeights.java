package io.flowcut.activities.foreground;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/** The files of what FlowCut taught itself, which are part of the program. */
final class ShippedWeights {
    private ShippedWeights() {}

    static byte[] read(String file) {
        try (InputStream in =
                Objects.requireNonNull(ShippedWeights.class.getResourceAsStream("/model/" + file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
