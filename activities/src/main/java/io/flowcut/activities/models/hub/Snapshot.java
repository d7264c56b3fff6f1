package io.flowcut.activities.models.hub;

import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Files of a model as they were at one commit.
 *
 * @param licence as the model's card has it, such as apache-2.0; "unknown" where it has none or the card is not at hand
 * @param files by their names at the hub, in the order in which they were asked for; those that are not there are left out
 * @param offline the variable that kept the hub from being asked, so that the model may have more files than the cache;
 *     empty where the hub was asked
 */
public record Snapshot(String model, String commit, String licence, Map<String, Path> files, String offline) {
    /** @throws FlowCutException of type MissingModel that says why it is not there */
    public Path file(String name) {
        Path file = files.get(name);
        if (file == null) {
            String uncached = name + " is not in the cache, and " + offline + " allows no download";
            throw HubFailure.missing(model, offline.isEmpty() ? "has no " + name : uncached);
        }
        return file;
    }
}
