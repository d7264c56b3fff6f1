package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.EarlierScores;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.LabelRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The labels that an export reads, whether the command or the review's page asks for it.
 *
 * @param run empty for a dataset that FlowCut has not labelled
 */
public record ExportSource(DatasetPart dataset, Optional<LabelRun> run, Optional<EarlierScores> earlier) {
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
        Optional<LabelRun> run;
        LabelledDataset whole;
        if (source.path().isPresent()) {
            Path path = source.path().get();
            run = DatasetFinder.isLabels(path) ? folder.path().flatMap(LabelRun::in) : Optional.empty();
            whole = DatasetFinder.open(path, split);
        } else {
            run = Optional.of(LabelRun.read(new LabelFiles(files), folder.uri()));
            whole = DatasetFinder.openOutput(files, folder, work);
        }
        DatasetPart dataset = new DatasetPart(whole, run.map(LabelRun::byId).orElse(Map.of()));
        Optional<EarlierScores> earlier = run.map(one -> new EarlierScores(files, folder, one));
        earlier.ifPresent(dataset::scoreEarlierMasks);
        return new ExportSource(dataset, run, earlier);
    }
}
