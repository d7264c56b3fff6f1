package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.ArtifactStore;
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
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes the dataset of the next round of self-training, with what {@link LabelSelector} selects as its labels. Validation and videos stay
 * as they are. The predictions are kept in the store, so that a killed writer does not compute them again.
 */
public record NextLabels(Storage storage) {
    private static final String TRAIN = "train.json";

    private record Description(int formatVersion, String digest, String labelledFrom, List<String> labels) {}

    /**
     * Selects labels and writes the dataset.
     *
     * @param output receives train.json, val.json, videos.jsonl and dataset.json; nothing is written when no track passes
     * @param alive called often; what it throws ends the work
     */
    public RoundDataset write(AssembledDataset dataset, LabelSelector selector, OutputFolder output, Runnable alive) {
        Map<DatasetVideo, LabelSelector.Selection> selections = selector.select(dataset, frames -> alive.run());
        long segments = 0;
        int videos = 0;
        int confident = 0;
        int unsure = 0;
        for (LabelSelector.Selection selection : selections.values()) {
            segments += selection.segmentCount();
            videos += selection.segmentCount() > 0 ? 1 : 0;
            confident += selection.confident();
            unsure += selection.unsure();
        }
        String digest = segments == 0 ? "" : write(dataset, selector.classes(dataset), selections, output);
        return new RoundDataset(digest, videos, segments, confident, unsure);
    }

    private String write(
            AssembledDataset dataset,
            List<String> classes,
            Map<DatasetVideo, LabelSelector.Selection> selections,
            OutputFolder output) {
        MessageDigest digest = Sha256.begin();
        try (FileSystem.Draft train = output.stage(TRAIN);
                FileSystem.Draft val = output.stage("val.json");
                FileSystem.Draft videos = output.stage("videos.jsonl")) {
            writeSegments(new DigestOutputStream(train.stream(), digest), classes, selections);
            Files.copy(dataset.file("val.json"), new DigestOutputStream(val.stream(), digest));
            Files.copy(dataset.file("videos.jsonl"), new DigestOutputStream(videos.stream(), digest));
            String hex = Sha256.finish(digest);
            List.of(train, val, videos).forEach(FileSystem.Draft::commit);
            output.write("dataset.json", Json.line(new Description(1, hex, dataset.digest(), dataset.labels())));
            return hex;
        } catch (IOException e) {
            throw FlowCutException.storage(TRAIN, "the next labels cannot be written: " + e.getMessage(), e);
        }
    }

    private void writeSegments(
            OutputStream out, List<String> classes, Map<DatasetVideo, LabelSelector.Selection> selections)
            throws IOException {
        ArtifactStore store = storage.artifacts();
        try (YouTubeVisWriter writer =
                new YouTubeVisWriter(out, "FlowCut labels of a further round", PipelineConfig.MODEL, null, classes)) {
            for (Map.Entry<DatasetVideo, LabelSelector.Selection> entry : selections.entrySet()) {
                DatasetVideo video = entry.getKey();
                try (JsonLines.Reader<Segment> segments =
                        JsonLines.open(store, entry.getValue().segments(), Segment.class)) {
                    while (segments.hasNext()) {
                        List<Integer> frames = segments.next().frames();
                        writer.segment(video.width(), video.height(), files(video, frames), video.name(), frames);
                    }
                }
            }
            long number = 0;
            for (LabelSelector.Selection selection : selections.values()) {
                try (JsonLines.Reader<Segment> segments = JsonLines.open(store, selection.segments(), Segment.class)) {
                    while (segments.hasNext()) {
                        writer.objects(++number, segments.next());
                    }
                }
            }
        }
    }

    private static List<String> files(DatasetVideo video, List<Integer> frames) {
        return frames.stream()
                .map(frame -> String.format(Locale.ROOT, "%s/%05d.jpg", video.name(), frame))
                .toList();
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
