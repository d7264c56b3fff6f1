package io.flowcut.worker.cli;

/** Exit codes of the program. A stopped run exits with 128 plus the signal. */
public final class ExitCode {
    public static final int DONE = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int DONE_WITH_SKIPPED_VIDEOS = 3;

    /** Of a worker alone. */
    public static final int DEVICE_FAILED = 4;

    /** A job has finished, but its model has failed the check on held-back tracks. This takes precedence over skipped videos. */
    public static final int MODEL_FAILED_CHECK = 5;

    private ExitCode() {}

    /** Of a job that has finished in the state {@code done} or {@code doneWithSkippedVideos}. */
    static int of(String state) {
        return state.equals("done") ? DONE : DONE_WITH_SKIPPED_VIDEOS;
    }
}
