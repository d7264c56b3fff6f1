package io.flowcut.worker.jobs.client;

import io.flowcut.worker.jobs.status.JobStatus;
import java.nio.file.Path;

/** Is told how a job comes on. */
public interface JobListener {
    /** The output folder is there and can be written; {@code own} is the program's folder in it. */
    void opened(Path own);

    /** A fact that the user should know once, or how far work outside the workflow is. Called by any thread. */
    void note(String line);

    /** A line about something that went wrong, which is said also where the user wants quiet. */
    default void warn(String line) {
        note(line);
    }

    /** Called about once a second. */
    void progress(JobStatus status);

    /** The workflow has ended, or is no longer followed; no progress comes after this. */
    void ended();
}
