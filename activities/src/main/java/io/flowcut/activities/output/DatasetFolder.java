package io.flowcut.activities.output;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import java.util.List;
import java.util.function.Function;

/** The folder of a training dataset. An earlier dataset stays whole until all files of the next one are written. */
public record DatasetFolder(FileSystem files, Location folder) {
    public static final String DESCRIPTION = "dataset.json";
    public static final String VIDEOS = "videos.jsonl";
    public static final String EVIDENCE = "evidence.jsonl";

    private static final String RESULT = "dataset";
    private static final List<String> FILES = List.of(
            DESCRIPTION,
            "train.json",
            "val.json",
            VIDEOS,
            "statistics.json",
            "README.md",
            EVIDENCE,
            OutputNames.PSEUDO_LABELS);

    public <T> T publish(Function<OutputFolder, T> writer) {
        return OverwriteGuard.publish(files, folder, RESULT, FILES, DESCRIPTION, writer);
    }

    /** Refuses any file at the places of a dataset, except those of an assembly that was stopped before it finished. */
    public void requireFree(boolean replace) {
        OverwriteGuard guard = new OverwriteGuard(files, folder, replace);
        guard.requireAbsent(List.of(DESCRIPTION));
        guard.requireOwn(Maps.toMap(FILES, place -> RESULT));
    }

    /** Gives records to the files of a dataset that a release up to 0.9.0 has assembled. */
    public void recordReleased() {
        RecordedFiles recorded = RecordedFiles.in(files, folder);
        if (!recorded.paths().contains(DESCRIPTION)) {
            recorded.find(DESCRIPTION)
                    .ifPresent(last -> recorded.adoptUpTo(last, FILES, OverwriteGuard.digest(RESULT)));
            recorded.finish();
        }
    }
}
