package io.flowcut.activities.models.hub;

/** Hears of a download, many times a second; an exception that it throws ends the download, which can be resumed. */
@FunctionalInterface
public interface Progress {
    Progress NONE = (file, done, size) -> {};

    /** @param size bytes of the whole file; -1 where the hub does not say */
    void at(String file, long done, long size);
}
