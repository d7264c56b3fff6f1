package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the videos that an output folder was made from, when both were moved or copied together, such as to another machine.
 * The place that was recorded counts as long as something lies there.
 *
 * @param folder the output folder, where it lies now
 */
public record MovedVideos(FileSystem files, Location folder) {
    /**
     * Where a video lies now. That it is the same one is for the caller to check, by its digest.
     *
     * @param recorded its URI when the outputs were made
     * @return the same URI also where nothing is found, so that messages name it
     */
    public String find(String recorded) {
        Optional<Path> before = Location.of(recorded).path();
        if (before.isEmpty() || folder.path().isEmpty() || isThere(before.get())) {
            return recorded;
        }
        // The longest end of the old path that is found in, beside or above the folder is the likeliest.
        Path names = before.get().toAbsolutePath();
        Path start = folder.path().get().toAbsolutePath().normalize();
        for (int skipped = 0; skipped < names.getNameCount(); skipped++) {
            Path end = names.subpath(skipped, names.getNameCount());
            for (Path above = start; above != null; above = above.getParent()) {
                if (isThere(above.resolve(end))) {
                    return Location.of(above.resolve(end)).uri();
                }
            }
        }
        return recorded;
    }

    private boolean isThere(Path path) {
        return files.stat(Location.of(path)).isPresent();
    }
}
