package io.flowcut.activities.base.step;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.mlflow.Tracking;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What holds for all steps of a job on a Temporal service, whichever process takes them. It is settled when the job is opened. Jobs on the embedded service
 * have none, since one process does them alone.
 *
 * @param store its artifact store, for messages
 * @param storeId by which a worker recognises that store
 * @param experiment its experiment in MLflow; empty where its opener knew nothing of MLflow, and leaves the choice to the workers
 * @param tracked whether its opener knew an MLflow server, so that its run is expected there
 * @param output URI of its output folder
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record JobContext(String store, String storeId, String experiment, boolean tracked, String output) {
    private static final ThreadLocal<JobContext> CURRENT = new ThreadLocal<>();

    /** That of the step which this thread runs. */
    public static Optional<JobContext> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Runs a step of this job. */
    public <T> T during(Supplier<T> step) {
        CURRENT.set(this);
        try {
            return step.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** The variables of this process, with the experiment of the job whose step this thread runs. */
    public static Map<String, String> appliedTo(Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(environment);
        current()
                .map(JobContext::experiment)
                .filter(experiment -> !experiment.isEmpty())
                .ifPresent(experiment -> variables.put(Tracking.EXPERIMENT_VARIABLE, experiment));
        return variables;
    }
}
