package io.flowcut.workflows.upgrade;

import io.flowcut.workflows.error.ErrorType;
import io.temporal.failure.ApplicationFailure;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The rule for workers of different releases: a video is labelled by workers of one version, which every request of the video names. An older worker
 * cannot read these requests, so they wait for a {@link NewerWorker}. A newer worker has the video begin again with its own version, and what is
 * stored is reused wherever its key is the same. Releases that know no plans have the version 0.
 */
public final class PlanVersion {
    /**
     * To be raised with the version of any step of a video, which {@code ArchitectureTest} checks, and whenever the same settings lead to another plan.
     */
    public static final int CURRENT = 238;

    /** The type of the failure by which a workflow learns that its video has to begin again with this version. */
    public static final String OUTDATED = "Outdated";

    private PlanVersion() {}

    /** Refuses a request of a newer worker, as an unknown field does. */
    public static void requireKnown(int version) {
        if (version > CURRENT) {
            throw new IllegalArgumentException(unknown("planVersion " + version));
        }
    }

    /**
     * Refuses a step of a video that an older worker has begun. The failure is one that the workflows of older workers survive: its words make them
     * offer the step again, and those of 0.1.0 begin the video again because of its type.
     */
    public static void requireCurrent(int version) {
        if (version < CURRENT) {
            throw ApplicationFailure.newNonRetryableFailure(
                    "an older worker has begun the video, and it has to begin again (" + unknown("planVersion") + ")",
                    ErrorType.LOST_ARTIFACT.typeName(),
                    version);
        }
    }

    /** The version of the video, if this is the failure of {@link #requireCurrent}. */
    public static OptionalInt refusedBy(@Nullable Throwable failure) {
        return failure instanceof ApplicationFailure refusal
                        && refusal.getType().equals(ErrorType.LOST_ARTIFACT.typeName())
                        && refusal.getDetails().getSize() == 1
                ? OptionalInt.of(refusal.getDetails().get(Integer.class))
                : OptionalInt.empty();
    }

    private static String unknown(String field) {
        return "Unrecognized field \"" + field + "\"";
    }
}
