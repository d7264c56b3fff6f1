package io.flowcut.activities.output;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;

/** Opens the files of label outputs and datasets. */
public record LabelFiles(FileSystem files) {
    /** Opens a file of the folder with this URI. It is a BadInput when that is not there, or the URI is of no known kind. */
    public InputStream open(String folder, String name) {
        return files.open(Location.of(folder).resolve(name))
                .orElseThrow(
                        () -> badInput(folder, "no " + name + " there; expected the output folder of flowcut label"));
    }

    /** The SHA-256 of a file. */
    public String digest(String folder, String name) {
        try (InputStream in = open(folder, name)) {
            return new Sha256().stream(in).hex();
        } catch (IOException e) {
            throw badInput(folder, name + " cannot be read: " + e.getMessage());
        }
    }
}
