package io.flowcut.activities.formats.benchmark;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The PNG masks of one video of a dataset.
 *
 * @param masks the folder of the PNGs, which are named as their frames
 * @param images the folder of the frames, where the dataset has one
 * @param ignored the folder of PNGs that mark what does not count in some frames, where the dataset has one
 */
public record Clip(String name, Path masks, Optional<Path> images, Optional<Path> ignored) {

    public Clip(String name, Path masks) {
        this(name, masks, Optional.empty(), Optional.empty());
    }

    /** The frames by their names without ending, in natural order; none where the dataset has no images. */
    public Map<String, Path> frames() {
        return images.map(FrameFiles::of).orElse(Map.of());
    }
}
