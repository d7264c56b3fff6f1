package io.flowcut.workflows.upgrade;

import io.temporal.activity.Activity;
import io.temporal.activity.DynamicActivity;
import io.temporal.common.converter.EncodedValues;

/** Hands back the steps that a later release has added. Temporal would otherwise fail them, and their job with them. */
public final class UnknownSteps implements DynamicActivity {
    @Override
    public Object execute(EncodedValues arguments) {
        String type = Activity.getExecutionContext().getInfo().getActivityType();
        throw WrongWorker.failure("waits for a newer worker: unknown step " + type);
    }
}
