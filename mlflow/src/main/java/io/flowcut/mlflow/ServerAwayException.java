package io.flowcut.mlflow;

import org.jspecify.annotations.Nullable;

/** The tracking server does not answer, so that there is no use in sending it more. */
final class ServerAwayException extends TrackingException {
    ServerAwayException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isTemporary() {
        return true;
    }
}
