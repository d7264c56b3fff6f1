package io.flowcut.worker.jobs.client;

/** A job that a command asks for, and whose result is a {@code T}. {@link JobLauncher} does what all kinds of jobs share. */
public interface Job<T> {
    /** Checks what the job needs, and says what the service is asked to do. */
    Submission<T> submission(JobSession session);

    /** Whether the job waits while another job owns its output, and is not refused. */
    default boolean waitsForOwner() {
        return false;
    }

    /** The folder that has its log, given the output folder. */
    default String folder(String out) {
        return out;
    }
}
