package io.flowcut.worker.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.evaluation.comparison.AnnotatedTruth;
import io.flowcut.activities.evaluation.comparison.GroundTruth;
import io.flowcut.activities.evaluation.comparison.ModelComparison;
import io.flowcut.activities.evaluation.comparison.PredictedOutput;
import io.flowcut.activities.evaluation.comparison.TrueVideo;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.training.input.AssembledLabels;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.VideoIds;
import io.flowcut.worker.output.ExportSource;
import io.flowcut.worker.output.SummaryReader;
import io.flowcut.worker.report.ComparisonReport;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The output folder of {@code flowcut compare}: it reads the ground truth and the predictions, and writes the summary and the report. */
public final class ComparisonOutput implements AutoCloseable {
    /** Any comparison may replace the files of an earlier one, as long as nobody has changed them. */
    private static final Map<String, String> FILES =
            Maps.toMap(List.of(OutputNames.COMPARISON, OutputNames.REPORT), _ -> "comparison of models");

    /** The steps in which a model runs. */
    private static final Set<String> MODEL_STEPS = Set.of("detect", "predict");

    private static final int NAMED = 3;

    private final Storage storage;
    private final Location folder;
    private final OverwriteGuard guard;
    private final WorkFolder work = new WorkFolder();
    private final LabelSpill spill;

    /**
     * A model or an output to score.
     *
     * @param source as the user gave it
     * @param predictions an output folder
     * @param learned the videos that the model has learned from
     */
    public record Candidate(String name, String source, Location predictions, TrainingVideos learned) {}

    public ComparisonOutput(Storage storage, Location folder, boolean replace) {
        this.storage = storage;
        this.folder = folder;
        guard = new OverwriteGuard(storage.files(), folder, replace);
        spill = new LabelSpill(storage.artifacts());
    }

    /** Refuses a comparison that would overwrite a file which FlowCut did not write, or which was edited since. */
    public void requireFree() {
        guard.requireOwn(FILES);
    }

    /** Whether a place is the output folder of a labelling job. */
    public boolean isLabels(Location place) {
        FileSystem files = storage.files();
        return files.isFolder(place)
                && files.isFile(place.resolve(OutputNames.SUMMARY))
                && files.isFile(new PackedFolder(files, place).labelFile());
    }

    /** @param format as the setting {@code assembly.format} */
    public GroundTruth readTruth(Location place, Optional<String> split, String format) {
        if (storage.files().stat(place).isEmpty()) {
            throw FlowCutException.badInput(place, "no such file or folder");
        }
        GroundTruth truth;
        if (isLabels(place)) {
            ExportSource labels = open(place);
            Map<String, SourceVideo> videos = labels.run().orElseThrow().byId();
            truth = GroundTruth.of(
                    labels.dataset(),
                    labels.run(),
                    name -> Objects.requireNonNull(videos.get(name)).membership());
        } else if (AssembledLabels.isIn(storage.files(), place)) {
            AssembledLabels labels = new AssembledLabels(place.uri(), split.or(() -> Optional.of(Split.VAL)), storage);
            truth = GroundTruth.of(labels, Optional.empty(), labels::membership);
        } else {
            truth = AnnotatedTruth.read(storage, place, format, spill);
        }
        if (truth.videos().isEmpty()) {
            throw FlowCutException.badInput(place, "has no labelled frames");
        }
        return truth.inSplit(place, split);
    }

    private ExportSource open(Location labels) {
        try {
            return ExportSource.open(
                    storage.files(), labels, Optional.empty(), Files.createTempDirectory(work.path(), "labels"));
        } catch (IOException e) {
            throw FlowCutException.storage(work.path(), "cannot be written: " + e.getMessage(), e);
        }
    }

    /**
     * Writes the list of the videos that a model has to predict, and returns its place.
     *
     * @throws FlowCutException of type BadInput when the ground truth does not tell where a video is
     */
    public Location listVideos(Location place, GroundTruth truth) {
        truth.videos().stream()
                .filter(video -> video.uri().isEmpty())
                .findFirst()
                .ifPresent(video -> {
                    throw FlowCutException.badInput(
                            place,
                            "the frames of " + video.name()
                                    + " are not beside its masks; run flowcut predict on them, and compare its output");
                });
        Location list = folder.resolve(OutputNames.COMPARED_VIDEOS);
        storage.files().write(list, out -> {
            for (Map<String, String> row :
                    truth.videos().stream().map(TrueVideo::asRow).distinct().toList()) {
                out.write(Json.line(row));
            }
        });
        return list;
    }

    /** The output folder for the predictions of a model. Its name follows from the settings, so that no model replaces those of another. */
    public Location predictionsOf(String name, PipelineConfig settings) {
        Location place = folder.resolve(OutputNames.PREDICTIONS_OF + VideoIds.safe(name) + "-"
                + Sha256.of(Json.text(settings)).substring(0, 8));
        storage.files().write(place.resolve(OutputNames.STORE_ABOVE), _ -> {});
        return place;
    }

    /** Scores the candidates, and writes the summary and the report. */
    public ComparisonSummary write(Location place, GroundTruth truth, List<Candidate> candidates) {
        List<PredictedOutput> outputs = new ArrayList<>();
        List<ComparisonSummary.Entry> entries = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Candidate candidate : candidates) {
            ExportSource source = open(candidate.predictions());
            DatasetImages images = new DatasetImages(source.dataset(), candidate.predictions(), storage);
            outputs.add(new PredictedOutput(source.dataset(), source.run().orElseThrow(), images, truth));
            entries.add(new ComparisonSummary.Entry(
                    candidate.name(),
                    candidate.source(),
                    candidate.predictions().toString(),
                    millisecondsPerFrame(candidate.predictions())));
            seenInTraining(candidate, outputs.getLast()).ifPresent(notes::add);
        }
        ModelComparison comparison = ModelComparison.of(place, truth, outputs);
        ComparisonSummary summary = ComparisonSummary.of(place, entries, comparison, notes);
        NativeLibraries.load();
        return guard.write(FILES, draft -> {
            draft.write(OutputNames.REPORT, new ComparisonReport(summary, comparison.examples())::write);
            draft.write(OutputNames.COMPARISON, Json.readable(summary));
            return summary;
        });
    }

    private static Optional<String> seenInTraining(Candidate candidate, PredictedOutput output) {
        List<String> seen = output.run().videos().stream()
                .filter(video -> candidate.learned().framesOf(video.digest()).stream()
                        .anyMatch(frames ->
                                FrameRanges.overlap(frames, video.coverage().span())))
                .map(SourceVideo::videoId)
                .toList();
        return seen.isEmpty()
                ? Optional.empty()
                : Optional.of(candidate.name() + " may score too high, since it was trained on the recordings of "
                        + FolderListing.some(seen, NAMED));
    }

    /** Predictions that were all in the store took no time, so the last comparison tells theirs. */
    private @Nullable Double millisecondsPerFrame(Location predictions) {
        return SummaryReader.read(storage.files(), predictions).stream()
                .flatMap(run -> run.steps().stream())
                .filter(step -> MODEL_STEPS.contains(step.step()) && step.computed() > 0)
                .map(step -> Math.round(1e4 * step.seconds() / step.computed()) / 10.0)
                .findFirst()
                .or(() -> earlierTime(predictions))
                .orElse(null);
    }

    private Optional<Double> earlierTime(Location predictions) {
        Optional<byte[]> earlier = storage.files().read(folder.resolve(OutputNames.COMPARISON));
        // With --replace, that file may be anybody's.
        return earlier.filter(_ -> !guard.replace()).stream()
                .flatMap(json -> Json.own(json, JsonNode.class).path("models").valueStream())
                .filter(model -> model.path("predictions").asText().equals(predictions.toString()))
                .map(model -> model.path("millisecondsPerFrame"))
                .filter(JsonNode::isNumber)
                .map(JsonNode::asDouble)
                .findFirst();
    }

    @Override
    public void close() {
        try (work) {
            spill.close();
        }
    }
}
