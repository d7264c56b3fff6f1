package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;

/** The segments of a labelling run in either layout, one at a time and video by video. Not thread-safe. */
interface SegmentSource extends AutoCloseable {
    /** @param digest the SHA-256 that run.json gives its segments */
    static SegmentSource open(LabelFiles files, String folder, String digest) {
        PackedFolder packed = new PackedFolder(files.files(), Location.of(folder));
        if (!packed.isPacked()) {
            return new SegmentFile(files, folder, digest);
        }
        if (!files.digest(folder, OutputNames.PACKED).equals(digest)) {
            throw FlowCutException.badInput(
                    folder, OutputNames.PACKED + " is not the one that run.json beside it describes; label again");
        }
        return new PackedSegments(packed);
    }

    /** The names of the classes, in the order of their numbers. */
    List<String> classes();

    /** The next segment; empty after the last. */
    Optional<SegmentFile.Entry> next();

    @Override
    default void close() {}
}
