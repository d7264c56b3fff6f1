package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import java.util.List;
import java.util.Optional;

/**
 * Says that staged labels build on the published ones, and may lack their unchanged files. Their label file is then stored in a folder of its own,
 * so that they are never taken for complete labels.
 *
 * @param base the digest of the published labels that they build on; empty where no run.json has told it
 * @param removedMasks the videos whose published masks are to go; empty where the staged masks replace all published ones. Only a worker of release 0.9.0 reads it, when it
 *     publishes these labels during an upgrade
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StagedChanges(String base, Optional<List<String>> removedMasks) {
    private static final String FILE = "changes.json";

    /** The folder that has the label file. */
    public static Location folder(Location staging) {
        return staging.resolve("changes");
    }

    /** @param labelFile the name of annotations.json or packed.json, which is finished in the staging folder */
    public void stage(FileSystem files, Location staging, String labelFile) {
        files.write(folder(staging).resolve(FILE), out -> out.write(Json.line(this)));
        files.move(staging.resolve(labelFile), folder(staging).resolve(labelFile));
    }
}
