package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.OmeSet;
import io.flowcut.activities.image.Tiff;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Lets the files of an OME set count as one video, for which the first that is met stands. */
final class StackSets {
    private final FileSystem files;
    private final Set<Location> others = new HashSet<>();

    StackSets(FileSystem files) {
        this.files = files;
    }

    /** Whether a video is no part of one that was met before. */
    boolean isNew(Location video) {
        if (has(video)) {
            return false;
        }
        Optional<OmeSet> set = Tiff.isNamedLikeOne(video.name())
                ? files.stat(video).flatMap(entry -> OmeSet.of(files, entry))
                : Optional.empty();
        set.map(OmeSet::otherFiles)
                .orElse(Set.of())
                .forEach(name -> others.add(video.parent().resolve(name)));
        // A TIFF file that has the metadata may be the video of another position.
        set.flatMap(OmeSet::metadataFile)
                .filter(name -> !Tiff.isNamedLikeOne(name))
                .ifPresent(name -> others.add(video.parent().resolve(name)));
        return true;
    }

    /** Whether a file belongs to a video that was met. */
    boolean has(Location file) {
        return others.contains(file);
    }
}
