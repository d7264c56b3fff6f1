package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetResult;
import java.util.Optional;

/**
 * What the assembly of a job leaves beside the staged labels for the step that commits them.
 *
 * @param base the version of the output that the labels build on
 * @param ofTheJob the outcomes of the job's own videos, from which the labels are assembled again if the output has changed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StagedOutput(String base, ArtifactRef ofTheJob, DatasetResult result, OutputManifest manifest) {
    private static final String FILE = "assembly.json";

    public void write(FileSystem files, Location staging) {
        files.write(staging.resolve(FILE), out -> out.write(Json.line(this)));
    }

    public static Optional<StagedOutput> find(FileSystem files, Location staging) {
        return files.read(staging.resolve(FILE)).map(content -> Json.own(content, StagedOutput.class));
    }
}
