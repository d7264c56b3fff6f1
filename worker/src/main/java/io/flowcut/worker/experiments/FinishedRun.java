package io.flowcut.worker.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.mlflow.TrackingEvent;
import java.util.List;
import java.util.Map;

/** What the run of a job says once the job has its result. It follows from that result alone. */
public interface FinishedRun {
    String name();

    long startMillis();

    long endMillis();

    /** By section and key. */
    Map<String, Map<String, Object>> parameters();

    /** Among them are the description and the digest of the result. */
    Map<String, String> tags();

    Map<String, Number> metrics();

    /** Files in the output folder. */
    List<String> artifacts();

    /** What the job read or made, and the runs that it follows. */
    List<TrackingEvent> inputs(FileSystem files);
}
