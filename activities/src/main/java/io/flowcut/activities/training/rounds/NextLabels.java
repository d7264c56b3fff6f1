package io.flowcut.activities.training.rounds;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.rounds.LabelSelector.Selection;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Writes the dataset of the next round of self-training, with what {@link LabelSelector} selects as its labels. Validation and videos stay
 * as they are. The predictions are kept in the store, so that a killed writer does not compute them again.
 */
public record NextLabels(Storage storage) {
    private static final String TRAIN = "train.json";

    private record Description(
            int formatVersion,
            String digest,
            String labelledFrom,
            List<String> labels,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int heldBackWindows,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean evidence,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String terms,
            VideoEvidence.Counts pseudoLabels) {}

    /**
     * Selects labels and writes the dataset.
     *
     * @param output receives train.json, val.json, videos.jsonl and dataset.json; nothing is written when no track passes
     * @param alive called often; what it throws ends the work
     */
    public RoundDataset write(AssembledDataset dataset, LabelSelector selector, OutputFolder output, Runnable alive) {
        List<Selection> selections = selector.select(dataset, frames -> alive.run());
        long segments = selections.stream().mapToLong(Selection::segmentCount).sum();
        return new RoundDataset(
                segments == 0 ? "" : write(dataset, selector.predictor().classes(), selections, output),
                (int) selections.stream().filter(one -> one.segmentCount() > 0).count(),
                segments,
                selections.stream().mapToInt(Selection::confident).sum(),
                selections.stream().mapToInt(Selection::unsure).sum());
    }

    /** @param predicted the classes that the model gives; they follow those of the dataset */
    private String write(
            AssembledDataset dataset, List<String> predicted, List<Selection> selections, OutputFolder output) {
        Set<String> classes = new LinkedHashSet<>(dataset.train().classes());
        classes.addAll(predicted);
        MessageDigest digest = Sha256.begin();
        try (FileSystem.Draft train = output.stage(TRAIN);
                FileSystem.Draft val = output.stage("val.json");
                FileSystem.Draft videos = output.stage("videos.jsonl")) {
            writeSegments(new DigestOutputStream(train.stream(), digest), List.copyOf(classes), selections);
            dataset.copy("val.json", new DigestOutputStream(val.stream(), digest));
            dataset.copy("videos.jsonl", new DigestOutputStream(videos.stream(), digest));
            if (dataset.hasEvidence()) {
                output.write(
                        VideoEvidence.FILE,
                        out -> dataset.copy(VideoEvidence.FILE, new DigestOutputStream(out, digest)));
            }
            String hex = Sha256.finish(digest);
            List.of(train, val, videos).forEach(FileSystem.Draft::commit);
            VideoEvidence.Counts counts = selections.stream()
                    .map(Selection::masks)
                    .reduce(VideoEvidence.Counts.NONE, VideoEvidence.Counts::plus);
            output.write(
                    "dataset.json",
                    Json.line(new Description(
                            1,
                            hex,
                            dataset.digest(),
                            dataset.labels(),
                            dataset.heldBackWindows(),
                            dataset.hasEvidence(),
                            dataset.terms().orElse(""),
                            counts)));
            return hex;
        } catch (IOException e) {
            throw FlowCutException.storage(TRAIN, "the next labels cannot be written: " + e.getMessage(), e);
        }
    }

    private void writeSegments(OutputStream out, List<String> classes, List<Selection> selections) throws IOException {
        String description = "FlowCut labels of a further round";
        try (YouTubeVisWriter writer = new YouTubeVisWriter(out, description, PipelineConfig.MODEL, null, classes)) {
            for (Selection selection : selections) {
                DatasetVideo video = selection.video();
                try (var segments = JsonLines.open(storage.artifacts(), selection.segments(), Segment.class)) {
                    while (segments.hasNext()) {
                        List<Integer> frames = segments.next().frames();
                        List<String> files = ComputedList.of(
                                frames, t -> String.format(Locale.ROOT, "%s/%05d.jpg", video.name(), t));
                        writer.segment(video.width(), video.height(), files, video.name(), frames);
                    }
                }
            }
            long number = 0;
            for (Selection selection : selections) {
                try (var segments = JsonLines.open(storage.artifacts(), selection.segments(), Segment.class)) {
                    while (segments.hasNext()) {
                        writer.objects(++number, segments.next());
                    }
                }
            }
        }
    }

    /**
     * The dataset of a further round.
     *
     * @param digest SHA-256 over its files; empty when no track passed and nothing was written
     * @param confident predicted tracks that reached {@code rounds.minConfidence}
     * @param unsure those that did not
     */
    public record RoundDataset(String digest, int videos, long segments, int confident, int unsure) {

        /** Whether there is anything to train on. */
        public boolean written() {
            return segments > 0;
        }
    }
}
