package io.flowcut.activities.assembly;

import com.fasterxml.jackson.databind.MappingIterator;
import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.Provenance;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Writes selections as a dataset: train.json and val.json (YouTube-VIS, a segment each "video"), videos.jsonl (the
 * videos with their place and side of the split), statistics.json, dataset.json (digest, schema, configuration) and
 * README.md, its card. Segments are streamed; of each video one entry is held. Earlier files stay until all are written.
 *
 * @param labels reaches the label outputs
 */
record TrainingDataset(ArtifactStore store, FileSystem labels) {
    private static final String DESCRIPTION = "dataset.json";

    /** @throws FlowCutException of type BadInput when no segment passed the filters */
    AssemblyResult write(WriteRequest request, OutputFolder output, StepProgress progress) {
        try (WorkFolder work = new WorkFolder()) {
            return write(request, output, progress, work.path());
        }
    }

    /** @param copies folder for the segments, which are read by their places */
    private AssemblyResult write(WriteRequest request, OutputFolder output, StepProgress progress, Path copies) {
        Map<String, List<IndexedVideo>> index = new TreeMap<>();
        Map<String, Path> files = new HashMap<>();
        Dropped dropped = Dropped.NONE;
        List<String> warnings = new ArrayList<>();
        for (SegmentSelection selection : request.selections()) {
            index.put(selection.segments().sha256(), readIndex(selection.index()));
            Path copy = copies.resolve(selection.segments().sha256());
            store.copy(selection.segments(), copy);
            files.put(selection.segments().sha256(), copy);
            dropped = dropped.plus(selection.dropped());
            warnings.addAll(selection.warnings());
        }
        List<DatasetVideo> videos = DatasetVideos.of(index, request.config());
        if (videos.isEmpty()) {
            throw FlowCutException.badInput(
                    request.selections().stream().map(SegmentSelection::labels).collect(Collectors.joining(", ")),
                    "no segment passed the filters; left out: "
                            + dropped.objects().text());
        }
        VideoSegments segments = new VideoSegments(files, request.config());
        Side train = new Side("train", videos, request.classes());
        Side val = new Side("val", videos, request.classes());
        if (val.videos.isEmpty() && request.config().valShare() > 0) {
            warnings.add("only one video: nothing is kept for validation");
        }
        Reviews reviews = new Reviews(labels, request.selections());
        List<Side> sides = List.of(train, val);
        String digest = writeFiles(request, output, segments, sides, reviews, progress);
        Dropped all = dropped.plus(train.dropped).plus(val.dropped);
        output.write(
                "statistics.json", Json.readable(ImmutableMap.of("train", train.statistics, "val", val.statistics)));
        DatasetCard card = new DatasetCard(
                request, digest, train.statistics, val.statistics, methods(videos), reviews, all.objects());
        output.write("README.md", card.markdown().getBytes(StandardCharsets.UTF_8));
        output.write(DESCRIPTION, Json.readable(card.description()));
        List<String> read = request.selections().stream()
                .map(SegmentSelection::read)
                .filter(line -> !line.isEmpty())
                .toList();
        return new AssemblyResult(digest, train.statistics.split(), val.statistics.split(), all, warnings, read);
    }

    private List<IndexedVideo> readIndex(ArtifactRef ref) {
        try (MappingIterator<IndexedVideo> videos =
                Json.COMPACT.readerFor(IndexedVideo.class).readValues(store.open(ref))) {
            return videos.readAll();
        } catch (IOException e) {
            throw FlowCutException.storage(ref.uri(), "not an index of segments: " + e.getMessage(), e);
        }
    }

    private String writeFiles(
            WriteRequest request,
            OutputFolder output,
            VideoSegments segments,
            List<Side> sides,
            Reviews reviews,
            StepProgress progress) {
        output.tidy("");
        MessageDigest digest = Sha256.begin();
        try (FileSystem.Draft trainFile = output.stage("train.json");
                FileSystem.Draft valFile = output.stage("val.json");
                FileSystem.Draft list = output.stage("videos.jsonl")) {
            writeSide(request, sides.get(0), segments, new DigestOutputStream(trainFile.stream(), digest), progress);
            writeSide(request, sides.get(1), segments, new DigestOutputStream(valFile.stream(), digest), progress);
            writeVideos(sides, reviews, new DigestOutputStream(list.stream(), digest));
            // It goes first and comes last: what lies beside it belongs to it.
            output.delete(DESCRIPTION);
            trainFile.commit();
            valFile.commit();
            list.commit();
        } catch (IOException e) {
            throw FlowCutException.storage(request.output(), "the dataset cannot be written: " + e.getMessage(), e);
        }
        return Sha256.finish(digest);
    }

    private void writeSide(
            WriteRequest request, Side side, VideoSegments segments, OutputStream out, StepProgress progress)
            throws IOException {
        String description = "FlowCut training segments of " + request.name() + ", " + side.name;
        String methods = methods(side.videos).stream().map(Provenance::toString).collect(Collectors.joining(", "));
        try (YouTubeVisWriter writer = new YouTubeVisWriter(out, description, methods, null, request.classes())) {
            int passed = 0;
            for (DatasetVideo video : side.videos) {
                IndexedVideo indexed = video.video();
                FrameCounts taken = new FrameCounts();
                Dropped dropped = segments.forEach(video, segment -> {
                    Segment labels = segment.segment();
                    taken.add(labels);
                    side.statistics.add(labels);
                    writer.segment(indexed.width(), indexed.height(), segment.files(), video.name(), labels.frames());
                });
                side.statistics.add(indexed, taken);
                side.dropped = side.dropped.plus(dropped);
                progress.finished(++passed);
            }
            long[] number = new long[1];
            for (DatasetVideo video : side.videos) {
                segments.forEach(video, segment -> writer.objects(++number[0], segment.segment()));
                progress.finished(++passed);
            }
        }
    }

    /** The videos, a line each; the file can be given to {@code flowcut label} as a manifest. */
    private void writeVideos(List<Side> sides, Reviews reviews, OutputStream out) throws IOException {
        try (out) {
            for (Side side : sides) {
                for (DatasetVideo video : side.videos) {
                    Map<String, Object> line = new LinkedHashMap<>();
                    line.put("video_id", video.name());
                    line.put("uri", video.video().uri());
                    line.put("split", side.name);
                    line.put("sha256", video.video().digest());
                    line.put("length", video.video().frames());
                    line.put("width", video.video().width());
                    line.put("height", video.video().height());
                    Optional.ofNullable(video.video().ignored()).ifPresent(pixels -> line.put("ignored", pixels));
                    if (video.sources().stream()
                            .allMatch(source -> source.video().annotated())) {
                        line.put("annotated", true);
                    }
                    if (!reviews.complete(video).isEmpty()) {
                        line.put("complete", reviews.complete(video));
                    }
                    if (!reviews.negatives(video).isEmpty()) {
                        line.put("negatives", reviews.negatives(video));
                    }
                    out.write(Json.line(line));
                }
            }
        }
    }

    private static List<Provenance> methods(List<DatasetVideo> videos) {
        Set<Provenance> methods = new TreeSet<>(Comparator.comparing(Provenance::toString));
        videos.forEach(video ->
                video.sources().forEach(source -> methods.add(source.video().labelledBy())));
        return List.copyOf(methods);
    }

    private static final class Side {
        private final String name;
        private final List<DatasetVideo> videos;
        private final SplitStatistics statistics;
        private Dropped dropped = Dropped.NONE;

        Side(String name, List<DatasetVideo> all, List<String> classes) {
            this.name = name;
            statistics = new SplitStatistics(classes);
            videos = all.stream()
                    .filter(video -> video.validation() == name.equals("val"))
                    .toList();
        }
    }
}
