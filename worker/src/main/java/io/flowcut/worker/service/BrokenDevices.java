package io.flowcut.worker.service;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.activity.ActivityInfo;
import io.temporal.failure.ApplicationFailure;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the devices that each step has broken, so that one step does not take down a fleet. The count is in the store, since some steps are repeated by
 * Temporal and others by their workflow. Nothing is read or written while devices are sound.
 */
record BrokenDevices(ArtifactStore store) {
    private static final int MOST = 3;

    private static final Logger log = LoggerFactory.getLogger(BrokenDevices.class);

    /**
     * Counts one more, and returns the failure that the step ends with.
     *
     * @param hangs whether a call has hung; these are counted apart from errors, since a step does the same each time
     */
    ApplicationFailure blame(ActivityInfo step, Object[] arguments, boolean hangs, String why) {
        String key = Sha256.of(Json.bytes(List.of(step.getWorkflowRunId(), step.getActivityType(), arguments, hangs)))
                + ".devices";
        try {
            int broken = StoredJson.find(store, key, Integer.class).orElse(0) + 1;
            if (broken >= MOST) {
                return ApplicationFailure.newNonRetryableFailure(
                        "the step " + step.getActivityType() + " has broken the devices of " + MOST
                                + " workers, and is not tried again; " + why,
                        ErrorType.DEVICE.typeName());
            }
            StoredJson.keep(store, key, broken);
        } catch (FlowCutException e) {
            log.warn("the broken device is not counted against its step: {}", e.getMessage());
        }
        return ActivityBoundary.workerStopping();
    }
}
