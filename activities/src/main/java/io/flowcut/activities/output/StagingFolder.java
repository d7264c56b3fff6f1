package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import java.util.UUID;

/** Names the folders in which jobs stage their labels. */
public final class StagingFolder {
    /** The name for every stage of a self-training, so that the next run clears what a killed one has staged. */
    public static final String OF_A_STAGE = "self-training";

    private static final String OF_A_JOB = "job-";
    private static final String WITHOUT_MASKS = "-without-masks";

    private StagingFolder() {}

    /**
     * A new one in an output folder.
     *
     * @param masksInPlace whether the PNGs go straight to their place. S3 takes two more requests to move each, which is not worth it where there are no earlier labels to protect.
     *     The name of the folder records the choice for all steps of the job.
     */
    public static Location in(Location output, boolean masksInPlace) {
        return output.resolve(OutputNames.STAGING)
                .resolve(OF_A_JOB + UUID.randomUUID() + (masksInPlace ? WITHOUT_MASKS : ""));
    }

    /** The URI of the folder that receives {@code masks/}, given the one that a job writes to. */
    public static String ofMasks(String staging) {
        return Location.of(staging).name().endsWith(WITHOUT_MASKS) ? OutputManifest.published(staging) : staging;
    }

    /** Whether a folder is a staging folder, and not an output itself. */
    public static boolean isOne(String uri) {
        return !OutputManifest.published(uri).equals(uri);
    }

    /** Whether a folder among the staged ones is that of a job. */
    public static boolean isOfAJob(Location staging) {
        return staging.name().startsWith(OF_A_JOB);
    }
}
