package io.flowcut.workflows.error;

import org.jspecify.annotations.Nullable;

/** A failure with a one-line message for the user that names the file or key and the cause. */
public class FlowCutException extends RuntimeException {
    private final ErrorType type;

    public FlowCutException(ErrorType type, String message) {
        super(message);
        this.type = type;
    }

    public FlowCutException(ErrorType type, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.type = type;
    }

    /** A text of another program as a part of a message. */
    public static String oneLine(@Nullable String text) {
        return String.valueOf(text).strip().replaceAll("\\s*\\R\\s*", "; ");
    }

    public ErrorType type() {
        return type;
    }

    /** Throws this again unless it is of the type that the caller can handle. */
    public void rethrowUnless(ErrorType handled) {
        if (type != handled) {
            throw this;
        }
    }

    /** A setting, an option or a variable that cannot be used. */
    public static FlowCutException config(String message) {
        return config(message, null);
    }

    public static FlowCutException config(String message, @Nullable Throwable thrown) {
        return new FlowCutException(ErrorType.CONFIG, message, thrown);
    }

    /** An input that cannot be used; {@code source} is the file or URI, {@code cause} one short clause. */
    public static FlowCutException badInput(Object source, String cause) {
        return new FlowCutException(ErrorType.BAD_INPUT, source + ": " + cause);
    }

    /** A model that is not there, or cannot be used; {@code source} is its file, folder or name. */
    public static FlowCutException missingModel(Object source, String cause) {
        return missingModel(source, cause, null);
    }

    /** A missing model, with the failure that showed it. */
    public static FlowCutException missingModel(Object source, String cause, @Nullable Throwable thrown) {
        return new FlowCutException(ErrorType.MISSING_MODEL, source + ": " + cause, thrown);
    }

    /** An object that should be in the store and is missing or damaged. */
    public static FlowCutException lost(Object source, String cause, @Nullable Throwable thrown) {
        return new FlowCutException(ErrorType.LOST_ARTIFACT, source + ": " + cause, thrown);
    }

    /** A store that cannot be read or written. */
    public static FlowCutException storage(Object source, String cause, @Nullable Throwable thrown) {
        return new FlowCutException(ErrorType.STORAGE, source + ": " + cause, thrown);
    }
}
