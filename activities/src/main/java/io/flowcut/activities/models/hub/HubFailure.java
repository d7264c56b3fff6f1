package io.flowcut.activities.models.hub;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What went wrong, in one line that names the model. */
final class HubFailure {
    private HubFailure() {}

    /** The model or a file of it is not to be had, and waiting does not help. */
    static FlowCutException missing(String model, String cause) {
        return missingModel("model " + model, cause);
    }

    /** The network, the server or the disk fails, which may pass. */
    static FlowCutException storage(String model, String cause, @Nullable Exception e) {
        return FlowCutException.storage("model " + model, cause, e);
    }

    static FlowCutException interrupted(String model, Exception e) {
        Thread.currentThread().interrupt();
        return storage(model, "interrupted", e);
    }

    static FlowCutException disk(String model, Path file, IOException e) {
        if (Thread.currentThread().isInterrupted()) {
            return interrupted(model, e);
        }
        String reason = e instanceof FileSystemException system ? system.getReason() : e.getMessage();
        String text = e instanceof AccessDeniedException
                ? "access denied"
                : Objects.requireNonNullElse(reason, e.getClass().getSimpleName());
        String cause = text.contains("No space left") ? "no space left on the disk" : text;
        return storage(model, file + " cannot be written: " + cause, e);
    }

    /** What an exception of the HTTP client means; many have no text of their own. */
    static String reason(IOException e) {
        if (e instanceof SocketTimeoutException) {
            return "does not answer in time";
        }
        if (e instanceof ConnectException || e instanceof UnknownHostException) {
            return "cannot be reached";
        }
        String text = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        return "fails: " + Redaction.of(text.lines().findFirst().orElse(""));
    }
}
