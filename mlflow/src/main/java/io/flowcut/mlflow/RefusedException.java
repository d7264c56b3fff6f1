package io.flowcut.mlflow;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The tracking server answers, and does not take what it was sent. */
final class RefusedException extends TrackingException {
    private static final int FORBIDDEN = 403;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;
    private static final Set<Integer> NO_SUCH_CALL = Set.of(404, 405, 501);
    private static final Set<String> NOT_OFFERED = Set.of("ENDPOINT_NOT_FOUND", "FEATURE_DISABLED", "NOT_IMPLEMENTED");

    /** Databricks, and MLflow without a database, say it under the names of other errors. */
    private static final Pattern NOT_OFFERED_IN_WORDS = Pattern.compile(
            "(?i)registry is disabled|registry functionality is unavailable|is unsupported|not supported");

    private final int status;
    private final String code;

    /** @param code MLflow's name of the error; empty when the answer has none */
    RefusedException(String message, int status, String code) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** The answer to a call; empty when the server refuses it in a way that the caller expects. */
    static <T> Optional<T> unless(Predicate<RefusedException> expected, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (RefusedException e) {
            if (expected.test(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Whether the user is known, and has no permission. */
    boolean isForbidden() {
        return status == FORBIDDEN;
    }

    /** Whether the server does not offer the call at all, so that no later push would succeed. */
    boolean isUnsupported() {
        return NOT_OFFERED.contains(code)
                || (code.isEmpty() && NO_SUCH_CALL.contains(status))
                || NOT_OFFERED_IN_WORDS.matcher(String.valueOf(getMessage())).find();
    }

    /** Whether the server is overloaded or in trouble, and may take the same call later. */
    boolean mayPass() {
        return (status == TOO_MANY_REQUESTS || status >= SERVER_ERROR) && !isUnsupported();
    }

    /** MLflow's name of the error, such as {@code RESOURCE_DOES_NOT_EXIST}. */
    String code() {
        return code;
    }
}
