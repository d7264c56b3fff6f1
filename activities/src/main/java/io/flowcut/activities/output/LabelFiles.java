package io.flowcut.activities.output;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.video.input.MovedVideos;
import java.io.IOException;
import java.io.InputStream;

/** Opens the files of label outputs and datasets. */
public record LabelFiles(FileSystem files) {
    /**
     * Opens a file of an output folder.
     *
     * @param folder URI of the folder
     * @param name name of the file in it
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it is not there, or the URI is of no known
     *     kind
     */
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

    /**
     * Where a video lies now that the outputs in a folder were made from.
     *
     * @param recorded its URI at that time
     */
    public String video(String folder, String recorded) {
        return new MovedVideos(files, Location.of(folder)).find(recorded);
    }
}
