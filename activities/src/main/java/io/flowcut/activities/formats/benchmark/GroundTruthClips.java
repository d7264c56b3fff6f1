package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the true masks of many clips in a folder. */
public final class GroundTruthClips {
    private static final String IGNORED = "Ignore";
    private static final String MASKS = "masks";

    /**
     * The truth of a clip.
     *
     * @param masks PNGs named as the frames that have truth
     * @param ignored PNGs of the places that do not count, for some of those frames
     */
    public record TrueClip(String name, Path masks, Optional<Path> ignored) {}

    private GroundTruthClips() {}

    /**
     * The clips of a folder: a folder for each, with its PNGs or with a folder {@code masks} of them. They may lie below
     * {@code Annotations}, as in DAVIS, with the places that do not count below {@code Ignore}.
     *
     * @throws FlowCutException of type BadInput when it holds none
     */
    public static List<TrueClip> in(Path folder) {
        boolean root = DavisFolders.isRoot(folder);
        Path clips = root ? DavisFolders.masks(folder, DavisFolders.UNSUPERVISED) : folder;
        List<String> names = DavisFolders.subfolders(clips);
        if (names.isEmpty()) {
            throw badInput(folder.toString(), "no true masks; expected PNGs, or a folder of them for each clip");
        }
        return names.stream()
                .map(name -> {
                    Path masks = clips.resolve(name).resolve(MASKS);
                    Path ignored = folder.resolve(IGNORED).resolve(name);
                    return new TrueClip(
                            name,
                            Files.isDirectory(masks) ? masks : clips.resolve(name),
                            root && Files.isDirectory(ignored) ? Optional.of(ignored) : Optional.empty());
                })
                .toList();
    }
}
