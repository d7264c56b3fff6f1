package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells an annotated dataset by its files and folders. */
public final class DatasetFiles {
    private static final Pattern LABELS = Pattern.compile("(?is).*\\.(json|txt|csv|ya?ml|names|xml)");

    private DatasetFiles() {}

    /** Whether a place may hold such a dataset, and is no output of FlowCut's. */
    public static boolean isDataset(FileSystem files, Location place) {
        if (!files.isFile(place)) {
            return !isOutput(files, place) && hasLabelFile(files, place);
        }
        if (Set.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS, OutputNames.PACKED)
                        .contains(place.name())
                && isOutput(files, place.parent())) {
            // Its pseudo-labels would pass for ground truth.
            throw FlowCutException.badInput(
                    place, "is part of an output of flowcut label; pass the output folder instead");
        }
        return true;
    }

    private static boolean isOutput(FileSystem files, Location folder) {
        return Stream.of(OutputNames.SUMMARY, OutputNames.SEGMENTS, OutputNames.PACKED)
                .anyMatch(name -> files.stat(folder.resolve(name)).isPresent());
    }

    private static boolean hasLabelFile(FileSystem files, Location folder) {
        boolean[] found = {false};
        files.walk(
                folder,
                entry -> found[0] |= LABELS.matcher(entry.location().name()).matches()
                        && !("/" + entry.location().in(folder)).contains("/."));
        return found[0];
    }
}
