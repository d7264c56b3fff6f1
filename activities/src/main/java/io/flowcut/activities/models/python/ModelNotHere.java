package io.flowcut.activities.models.python;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import org.jspecify.annotations.Nullable;

/** This process lacks a model in Python, or Python itself. On a cluster, the step is left to a worker that has both. */
public final class ModelNotHere extends FlowCutException {
    ModelNotHere(String message, @Nullable Throwable cause) {
        super(ErrorType.MISSING_MODEL, message, cause);
    }
}
