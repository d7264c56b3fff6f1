package io.flowcut.workflows.upgrade;

/**
 * The rule for workers of different releases: a video is labelled by workers of one version, which every request of the video names. An older worker
 * cannot read these requests, so they wait for a newer one. A newer worker has the video begin again with its own version, and what is
 * stored is reused wherever its key is the same.
 */
public final class PlanVersion {
    /**
     * To be raised with the version of any step of a video, which {@code ArchitectureTest} checks, and whenever the same settings lead to another plan.
     */
    public static final int CURRENT = 265;

    /** The type of the failure by which a workflow learns that its video has to begin again with this version. */
    public static final String OUTDATED = "Outdated";

    private PlanVersion() {}

    /** Refuses a request of a newer worker, as an unknown field does. */
    public static void requireKnown(int version) {
        if (version > CURRENT) {
            throw new IllegalArgumentException(
                    "the video has the plan version " + version + ", and this worker has " + CURRENT);
        }
    }

    /** Refuses a step of a video that an older worker has begun. */
    public static void requireCurrent(int version) {
        if (version < CURRENT) {
            throw WrongWorker.outdated(version);
        }
    }
}
