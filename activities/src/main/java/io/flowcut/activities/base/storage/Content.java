package io.flowcut.activities.base.storage;

import java.io.IOException;
import java.io.OutputStream;

/** What a file is to hold. */
@FunctionalInterface
public interface Content {
    /** Writes all of it, once; what it throws ends the writing, and the file does not come to be. */
    void writeTo(OutputStream out) throws IOException;
}
