package io.flowcut.activities.video.probe;

import io.flowcut.workflows.error.FlowCutException;

/**
 * The length from which a video cannot be labelled, because the time stamps of its frames do not fit into memory. The probe would find that out
 * only after decoding for hours.
 *
 * @param heap bytes that Java is given
 */
public record LengthLimit(long heap) {
    /** The most elements of an array. */
    public static final long IN_ANY_HEAP = Integer.MAX_VALUE - 8;

    /** The probe has each time stamp twice while it makes an array of them. It needs more than that, so shorter videos may fail too. */
    private static final int BYTES_OF_A_FRAME = 2 * Long.BYTES;

    /** No container stores a frame in fewer bytes. */
    private static final int SMALLEST_FRAME = 4;

    public static LengthLimit ofThisProcess() {
        return new LengthLimit(Runtime.getRuntime().maxMemory());
    }

    public long frames() {
        return Math.min(IN_ANY_HEAP, heap / BYTES_OF_A_FRAME);
    }

    /**
     * Refuses a file by what its header declares. A header that declares more frames than the file has room for is damaged, and is not believed.
     *
     * @throws FlowCutException of type BadInput when it is too long
     */
    public void check(String file, long declaredFrames, long bytes) {
        if (declaredFrames > frames() && declaredFrames <= bytes / SMALLEST_FRAME) {
            throw FlowCutException.badInput(file, refusal(declaredFrames));
        }
    }

    /** Says why so many frames are too many, and what helps. */
    public String refusal(long frames) {
        String limit = frames > IN_ANY_HEAP
                ? "a video may have " + IN_ANY_HEAP + "; split it"
                : frames() + " fit into a heap of " + (heap >> 20)
                        + " MiB; split it, or raise -Xmx in FLOWCUT_JAVA_OPTS";
        return frames + " frames are too many for one video: " + limit;
    }
}
