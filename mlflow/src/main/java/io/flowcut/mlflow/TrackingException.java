package io.flowcut.mlflow;

import org.jspecify.annotations.Nullable;

/** The tracking server or the outbox could not be used; the message is one line that names it and the cause. */
public class TrackingException extends RuntimeException {
    public TrackingException(String message) {
        super(message);
    }

    public TrackingException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Whether the server gave no answer, so that another attempt may succeed. */
    public boolean isTemporary() {
        return false;
    }
}
