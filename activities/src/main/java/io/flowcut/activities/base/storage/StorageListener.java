package io.flowcut.activities.base.storage;

/** Is told what goes in and out of storage, for metrics. Called from many threads; must be quick and not throw. */
public interface StorageListener {
    StorageListener NONE = (quantity, amount) -> {};

    enum Quantity {
        /** Objects of S3 that were needed, and that scratch had. */
        CACHE_HITS,
        CACHE_MISSES,
        /** Of objects that left scratch to make room. */
        BYTES_EVICTED,
        ARTIFACTS_READ,
        BYTES_READ,
        ARTIFACTS_WRITTEN,
        BYTES_WRITTEN,
        BYTES_DOWNLOADED,
        BYTES_UPLOADED,
        /** Calls to S3 that were repeated after a failure that may pass. */
        RETRIES,
        /** Objects whose content did not match its SHA-256. */
        CORRUPTED
    }

    void count(Quantity quantity, long amount);
}
