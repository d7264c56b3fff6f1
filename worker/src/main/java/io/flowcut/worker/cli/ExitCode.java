package io.flowcut.worker.cli;

/** Exit codes of the program. A stopped run exits with 128 plus the signal. */
public final class ExitCode {
    public static final int DONE = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int DONE_WITH_SKIPPED_VIDEOS = 3;

    /** Of a worker alone. */
    public static final int DEVICE_FAILED = 4;

    private ExitCode() {}

    /** Of a job that has finished in the state {@code done} or {@code doneWithSkippedVideos}. */
    static int of(String state) {
        return state.equals("done") ? DONE : DONE_WITH_SKIPPED_VIDEOS;
    }
}
