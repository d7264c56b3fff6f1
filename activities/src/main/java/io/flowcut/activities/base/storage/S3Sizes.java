package io.flowcut.activities.base.storage;

/**
 * How large objects are sent and copied.
 *
 * @param oneCall bytes that an object may have to go in one call
 * @param part bytes of a part of a larger one; parts grow where S3 would count too many
 */
record S3Sizes(long oneCall, long part) {
    /** AWS takes 5 GiB with a call, some services a little less. */
    static final S3Sizes STANDARD = new S3Sizes(4L << 30, 256L << 20);

    private static final int MOST_PARTS = 10_000;

    /** Bytes of each part but the last one. */
    long partOf(long size) {
        return Math.max(part, (size + MOST_PARTS - 1) / MOST_PARTS);
    }
}
