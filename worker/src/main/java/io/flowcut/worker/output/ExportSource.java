package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.ReleasedScores;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The labels that an export reads, whether the command or the review's page asks for it.
 *
 * @param run empty for a dataset that FlowCut has not labelled
 */
public record ExportSource(DatasetPart dataset, Optional<StoredSummary> run, Optional<ReleasedScores> releasedScores) {
    private static final int NAMED = 3;

    /**
     * Leaves out the frames that a trainer must not learn as background: those in which nothing was found by a method that can miss whole objects. A COCO
     * file also serves as a list of predictions, so it keeps the empty frames of a trained model.
     *
     * @throws FlowCutException of type BadInput when no frame is left
     */
    public void leaveOutDoubtfulBackground(ExportFormat format, Location target, Consumer<String> note) {
        boolean folder = format.isTrainingFolder(target);
        if (run.isEmpty() || !(folder || format == ExportFormat.coco)) {
            return;
        }
        Set<String> doubted = run.get().videos().stream()
                .filter(video -> {
                    Provenance method = run.get().labelledBy(video);
                    return !method.knowsBackground() && (folder || method.has(Provenance.Source.VIDEO_ALONE));
                })
                .map(StoredSummary.SourceVideo::videoId)
                .collect(Collectors.toSet());
        Map<String, Integer> lost = dataset.dropEmptyFrames(doubted::contains);
        if (lost.isEmpty()) {
            return;
        }
        String frames = Markdown.count(
                        lost.values().stream().mapToLong(Integer::longValue).sum(), "frame")
                + " in which nothing was found, of " + FolderListing.some(List.copyOf(lost.keySet()), NAMED)
                + "; they may show objects, so they count as background only if you mark them as complete in a review";
        if (dataset.videos().isEmpty()) {
            throw FlowCutException.badInput(target, "nothing to write: there are only " + frames);
        }
        note.accept("left out: " + frames);
    }

    /**
     * Checks that all videos were searched for the same classes. Formats that are not laid out for a trainer only get a note.
     *
     * @throws FlowCutException of type BadInput when a trainer would learn the objects of a class as background
     */
    public void checkSearchedClasses(ExportFormat format, Location source, Location target, Consumer<String> note) {
        Set<String> exported =
                dataset.videos().stream().map(LabelledVideo::name).collect(Collectors.toSet());
        List<SearchedClasses> groups = run.map(StoredSummary::searchedClasses).orElse(List.of()).stream()
                .map(group -> group.among(exported::contains))
                .toList();
        groups.stream().flatMap(group -> group.gap(groups).stream()).findFirst().ifPresent(gap -> {
            if (format.isTrainingFolder(target) || format == ExportFormat.coco) {
                throw SearchedClasses.refusal(source, gap, SearchedClasses.LABEL_AGAIN);
            }
            note.accept(gap + ", so such objects have no labels there");
        });
    }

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
