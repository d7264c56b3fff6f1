package io.flowcut.activities.models.runtime;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** Tells from an engine's own words whether a failure is worth another attempt, and shortens them to one line. */
public final class EngineFailures {
    private static final Pattern PYTORCH_ERROR = Pattern.compile("\\w*(Error|Exception): ");
    /** The engines' words, in lower case. */
    private static final List<String> MEMORY_FAILURES = List.of(
            "out of memory",
            "can't allocate memory",
            "failed to allocate memory",
            "bad_alloc",
            "cudaerrormemoryallocation",
            "status_alloc_failed",
            "is smaller than requested bytes");

    private static final List<String> DEVICE_FAILURES = List.of(
            "cuda error",
            "cuda failure",
            "cuda driver error",
            "cuda api call failed",
            "cudnn_status",
            "cudnn_backend_api_failed",
            "cublas_status",
            "no cuda gpus");

    private EngineFailures() {}

    /** @param model names the model in the message */
    static FlowCutException ofLoading(String model, String engine, Exception e) {
        return passing(e)
                .map(type -> new FlowCutException(type, model + ": cannot be loaded: " + reason(e), e))
                .orElseGet(() -> missingModel(model, "no model that " + engine + " can load: " + reason(e), e));
    }

    static FlowCutException ofRunning(String model, String inputs, Exception e) {
        ErrorType type = passing(e).orElse(ErrorType.BAD_MODEL);
        return new FlowCutException(type, model + ": the network fails on " + inputs + ": " + reason(e), e);
    }

    /** What an engine's failure is when it is no fault of the model, so that a later attempt may succeed. */
    public static Optional<ErrorType> passing(Throwable thrown) {
        if (isOutOfMemory(thrown)) {
            return Optional.of(ErrorType.OUT_OF_MEMORY);
        }
        return isOfDevice(thrown) ? Optional.of(ErrorType.DEVICE) : Optional.empty();
    }

    /** The type of a transient failure in another process, of which only the message is known. */
    public static Optional<ErrorType> passing(String message) {
        return passing(new IllegalStateException(message));
    }

    static boolean isOfDevice(Throwable thrown) {
        return ExceptionUtils.stream(thrown)
                .map(cause -> String.valueOf(cause.getMessage()))
                .anyMatch(EngineFailures::isOfDevice);
    }

    /** A GPU that an engine has no kernels for is not broken. */
    static boolean isOfDevice(String message) {
        String words = message.toLowerCase(Locale.ROOT);
        return DEVICE_FAILURES.stream().anyMatch(words::contains) && !words.contains("no kernel image");
    }

    /** Whether an engine says, in its own words, that memory ran out. */
    public static boolean isOutOfMemory(Throwable thrown) {
        return says(thrown, MEMORY_FAILURES);
    }

    private static boolean says(Throwable thrown, List<String> words) {
        return ExceptionUtils.stream(thrown)
                .map(cause -> String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT))
                .anyMatch(message -> words.stream().anyMatch(message::contains));
    }

    /** The engine's reason in one line. PyTorch says where in the network it failed first, and why last. */
    public static String reason(Throwable thrown) {
        Throwable last = ExceptionUtils.getRootCause(thrown);
        List<String> lines = String.valueOf(last.getMessage()).lines().toList();
        return lines.stream()
                .filter(line -> PYTORCH_ERROR.matcher(line).lookingAt())
                .reduce((first, second) -> second)
                .orElseGet(() -> lines.stream().map(String::strip).collect(Collectors.joining("; ")));
    }
}
