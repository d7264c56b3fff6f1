package io.flowcut.mlflow;

/** The tracking server does not answer, so that there is no use in sending it more. */
final class ServerAwayException extends TrackingException {
    ServerAwayException(String message) {
        super(message);
    }

    ServerAwayException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isTemporary() {
        return true;
    }
}
