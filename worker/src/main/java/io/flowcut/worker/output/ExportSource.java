package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.ReleasedScores;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StoredSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The labels that an export reads, whether the command or the review's page asks for it.
 *
 * @param run empty for a dataset that FlowCut has not labelled
 */
public record ExportSource(DatasetPart dataset, Optional<StoredSummary> run, Optional<ReleasedScores> releasedScores) {
    /** The folder that some labels lie in. */
    public static Location folder(Location source) {
        return source.path()
                .map(path -> path.toAbsolutePath().normalize())
                .map(path -> Location.of(Files.isDirectory(path) ? path : path.resolveSibling("")))
                .orElse(source);
    }

    /** @param work takes copies of labels that lie in S3 */
    public static ExportSource open(FileSystem files, Location source, Optional<String> split, Path work) {
        Location folder = folder(source);
        Optional<StoredSummary> run;
        LabelledDataset whole;
        if (source.path().isPresent()) {
            Path path = source.path().get();
            run = DatasetFinder.isLabels(path) ? folder.path().flatMap(StoredSummary::in) : Optional.empty();
            whole = DatasetFinder.open(path, split);
        } else {
            run = Optional.of(StoredSummary.read(new LabelFiles(files), folder.uri()));
            whole = DatasetFinder.openOutput(files, folder, work);
        }
        DatasetPart dataset =
                new DatasetPart(whole, run.map(StoredSummary::byId).orElse(Map.of()));
        Optional<ReleasedScores> releasedScores = run.map(one -> new ReleasedScores(files, folder, one));
        releasedScores.ifPresent(dataset::scoreEarlierMasks);
        return new ExportSource(dataset, run, releasedScores);
    }
}
