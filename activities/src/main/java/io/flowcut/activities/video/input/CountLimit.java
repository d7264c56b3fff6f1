package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.workflows.error.FlowCutException;

/**
 * The number of videos from which a job cannot be prepared, because their list does not fit into memory. Running out of it would end a worker, and
 * then each one that takes the job over.
 *
 * @param heap bytes that Java is given
 */
public record CountLimit(long heap) {
    /** What a video with a short path takes while the ids are given out. With longer paths, fewer videos may fail too. */
    private static final int BYTES_OF_A_VIDEO = 384;

    public static CountLimit ofThisProcess() {
        return new CountLimit(Runtime.getRuntime().maxMemory());
    }

    public long videos() {
        return heap / BYTES_OF_A_VIDEO;
    }

    /** @throws FlowCutException of type BadInput when too many videos have been found so far */
    void check(String input, int found) {
        if (found > videos()) {
            throw FlowCutException.badInput(Redaction.of(input), refusal());
        }
    }

    /** Says what the limit is, and what helps. */
    public String refusal() {
        return "too many videos for one job: " + videos() + " fit into a heap of " + (heap >> 20)
                + " MiB; split the job, or raise -Xmx in FLOWCUT_JAVA_OPTS";
    }
}
