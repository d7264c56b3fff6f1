package io.flowcut.activities.base.step;

/** Failures of work on another thread. */
public final class Failures {

    private Failures() {}

    /** The cause of what a future threw, as it was thrown, so that a stop or a lack of memory is known as such. */
    public static RuntimeException causeOf(Throwable wrapper) {
        if (wrapper.getCause() instanceof Error error) {
            throw error;
        }
        return wrapper.getCause() instanceof RuntimeException failure
                ? failure
                : new IllegalStateException(wrapper.getCause());
    }
}
