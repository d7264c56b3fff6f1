package io.flowcut.mlflow;

/** The tracking server answers, and does not take what it was sent. */
final class RefusedException extends TrackingException {
    private static final int FORBIDDEN = 403;

    private final int status;
    private final String code;

    /** @param code MLflow's name of the error; empty when the answer has none */
    RefusedException(String message, int status, String code) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** Whether the user is known, and has no permission. */
    boolean isForbidden() {
        return status == FORBIDDEN;
    }

    /** MLflow's name of the error, such as {@code RESOURCE_DOES_NOT_EXIST}. */
    String code() {
        return code;
    }
}
