package io.flowcut.activities.assembly;

import com.fasterxml.jackson.databind.MappingIterator;
import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.DatasetFolder;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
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
 * README.md, its card. Segments are streamed; of each video one entry is held.
 * A dataset of confirmed pseudo-labels also gets their evidence, and an image of samples.
 */
record TrainingDataset(Storage storage) {
    private static final String DESCRIPTION = "dataset.json";
    private static final int NAMED = 3;

    /** @throws FlowCutException of type BadInput when no segment passed the filters */
    AssemblyResult write(WriteRequest request, StepProgress progress) {
        try (WorkFolder work = new WorkFolder()) {
            return new DatasetFolder(storage.files(), Location.of(request.output()))
                    .publish(draft -> write(request, draft, progress, work.path()));
        }
    }

    /** @param copies folder for the segments, which are read by their places */
    private AssemblyResult write(WriteRequest request, OutputFolder output, StepProgress progress, Path copies) {
        Map<String, List<IndexedVideo>> index = new TreeMap<>();
        Dropped dropped = Dropped.NONE;
        List<String> warnings = new ArrayList<>();
        for (SegmentSelection selection : request.selections()) {
            index.put(selection.segments().sha256(), readIndex(selection.index()));
            storage.artifacts()
                    .copy(
                            selection.segments(),
                            copies.resolve(selection.segments().sha256()));
            dropped = dropped.plus(selection.dropped());
            warnings.addAll(selection.warnings());
        }
        ExpiredVideos expired = new ExpiredVideos(
                storage,
                request.selections().stream()
                        .map(selection -> Location.of(selection.labels()))
                        .toList(),
                index.values().stream().flatMap(List::stream).toList(),
                progress);
        Reviews reviews = new Reviews(storage.files(), request.selections());
        warnings.addAll(UnsearchedVideos.removeFrom(index, request, reviews, expired::contains));
        VideoSegments segments = new VideoSegments(copies, request.config());
        VideoSamples samples = new VideoSamples(storage, reviews, segments, progress);
        Split split = new Split(
                request.config().valShare(), request.config().seed(), warnings::add, () -> progress.finished(0));
        List<DatasetVideo> all = DatasetVideos.of(index, split, samples::of, expired::contains);
        List<String> tests = index.values().stream()
                .flatMap(List::stream)
                .filter(video -> video.givenSplit().equals(Optional.of(Split.TEST)))
                .map(IndexedVideo::videoId)
                .toList();
        String testSplit = "a test split is not used for training or validation, so these videos and their"
                + " copies are left out: "
                + FolderListing.some(tests, NAMED);
        if (!tests.isEmpty()) {
            warnings.add(testSplit);
        }
        List<DatasetVideo> videos =
                all.stream().filter(video -> !expired.contains(video.video())).toList();
        List<String> expiredNames = all.stream()
                .filter(video -> expired.contains(video.video()))
                .map(DatasetVideo::name)
                .toList();
        warnings.addAll(expired.warnings(expiredNames));
        if (videos.stream().noneMatch(DatasetVideo::hasObjects)) {
            String cause = all.stream().noneMatch(DatasetVideo::hasObjects) && dropped.equals(Dropped.NONE)
                    ? "the labels have no segment with an object, so there is nothing to learn from"
                    : "no segment passed the filters; left out: "
                            + dropped.objects().text();
            throw FlowCutException.badInput(
                    request.selections().stream().map(SegmentSelection::labels).collect(Collectors.joining(", ")),
                    tests.isEmpty()
                            ? cause
                            : testSplit
                                    + "; nothing else is left, so rename the test split if it is meant for training");
        }

        Side train = new Side("train", videos, request);
        Side val = new Side("val", videos, request);
        if (val.videos.isEmpty()
                && !request.config().confirm()
                && request.config().valShare() > 0) {
            List<IndexedVideo> withObjects = videos.stream()
                    .filter(DatasetVideo::hasObjects)
                    .map(DatasetVideo::video)
                    .toList();
            warnings.add(Split.whyNone(Lists.transform(withObjects, IndexedVideo::membership)));
        } else if (train.videos.stream()
                .anyMatch(video -> video.video().givenSplit().equals(Optional.of(Split.VAL)))) {
            warnings.add("images of a given validation split are used for training, since "
                    + (request.config().valShare() == 0 ? "assembly.valShare is 0" : "no other split was given"));
        }

        EvidenceWriter evidence = new EvidenceWriter();

        MessageDigest content = Sha256.begin();
        try (FileSystem.Draft trainFile = output.stage("train.json");
                FileSystem.Draft valFile = output.stage("val.json");
                FileSystem.Draft evidenceFile = output.stage(VideoEvidence.FILE);
                FileSystem.Draft list = output.stage("videos.jsonl")) {
            dropped = dropped.plus(
                    train.writeSegments(segments, new DigestOutputStream(trainFile.stream(), content), progress));
            dropped = dropped.plus(
                    val.writeSegments(segments, new DigestOutputStream(valFile.stream(), content), progress));
            try (OutputStream out = new DigestOutputStream(list.stream(), content)) {
                Map<String, DatasetVideo> ends = videos.stream()
                        .filter(DatasetVideo::isEndOfAnother)
                        .collect(Collectors.toMap(DatasetVideo::folder, video -> video));
                train.writeVideos(reviews, ends, out);
                val.writeVideos(reviews, Map.of(), out);
            }
            evidence.write(videos, segments, new DigestOutputStream(evidenceFile.stream(), content), progress);
            List.of(trainFile, valFile, list).forEach(FileSystem.Draft::commit);
            if (!evidence.isEmpty()) {
                evidenceFile.commit();
                output.write(OutputNames.PSEUDO_LABELS, evidence.sheet().png(storage));
                warnings.addAll(evidence.sheet().warnings());
            }
        } catch (IOException e) {
            throw FlowCutException.storage(request.output(), "the dataset cannot be written: " + e.getMessage(), e);
        }
        String digest = Sha256.finish(content);
        output.write(
                "statistics.json", Json.readable(ImmutableMap.of("train", train.statistics, "val", val.statistics)));
        DatasetCard card = new DatasetCard(
                request,
                digest,
                train.statistics,
                val.statistics,
                methods(videos),
                reviews,
                dropped.objects(),
                expiredNames,
                evidence);
        output.write("README.md", card.markdown().getBytes(StandardCharsets.UTF_8));
        output.write(DESCRIPTION, Json.readable(card.description()));
        List<String> read = request.selections().stream()
                .map(SegmentSelection::read)
                .filter(line -> !line.isEmpty())
                .toList();
        return new AssemblyResult(digest, train.statistics.split(), val.statistics.split(), dropped, warnings, read);
    }

    private List<IndexedVideo> readIndex(ArtifactRef ref) {
        try (MappingIterator<IndexedVideo> videos = Json.COMPACT
                .readerFor(IndexedVideo.class)
                .readValues(storage.artifacts().open(ref))) {
            return videos.readAll();
        } catch (IOException e) {
            throw FlowCutException.storage(ref.uri(), "not an index of segments: " + e.getMessage(), e);
        }
    }

    private static List<Provenance> methods(List<DatasetVideo> videos) {
        Set<Provenance> methods = new TreeSet<>(Comparator.comparing(Provenance::toString));
        videos.forEach(video ->
                video.sources().forEach(source -> methods.add(source.video().labelledBy())));
        return List.copyOf(methods);
    }

    /** One side of the split. Its statistics are complete when its segments are written. */
    private static final class Side {
        private final String name;
        private final WriteRequest request;
        private final List<DatasetVideo> videos;
        private final SplitStatistics statistics;

        Side(String name, List<DatasetVideo> all, WriteRequest request) {
            this.name = name;
            this.request = request;
            statistics = new SplitStatistics(request.classes());
            videos = all.stream()
                    .filter(video -> video.validation() == name.equals("val"))
                    .toList();
        }

        /** Returns what it left out. */
        Dropped writeSegments(VideoSegments segments, OutputStream out, StepProgress progress) throws IOException {
            String description = "FlowCut training segments of " + request.name() + ", " + name;
            String methods = Joiner.on(", ").join(methods(videos));
            Dropped dropped = Dropped.NONE;
            try (YouTubeVisWriter writer = new YouTubeVisWriter(out, description, methods, null, request.classes())) {
                int passed = 0;
                for (DatasetVideo video : videos) {
                    IndexedVideo known = video.video();
                    FrameCounts taken = new FrameCounts();
                    dropped = dropped.plus(segments.forEach(video, segment -> {
                        Segment labels = segment.segment();
                        taken.add(labels);
                        statistics.add(labels);
                        writer.segment(known.width(), known.height(), segment.files(), video.name(), labels.frames());
                    }));
                    statistics.add(video, taken);
                    progress.finished(++passed);
                }
                long[] number = new long[1];
                for (DatasetVideo video : videos) {
                    segments.forEach(video, segment -> writer.objects(++number[0], segment.segment()));
                    progress.finished(++passed);
                }
            }
            return dropped;
        }

        /**
         * The videos, a line each; the file can be given to {@code flowcut label} as a manifest. So a video that is split by time has one line too.
         *
         * @param ends the validation parts of such videos, by the names of their training parts
         */
        void writeVideos(Reviews reviews, Map<String, DatasetVideo> ends, OutputStream out) throws IOException {
            for (DatasetVideo video : Iterables.filter(videos, one -> !one.isEndOfAnother())) {
                IndexedVideo known = video.video();
                Map<String, Object> line = new LinkedHashMap<>();
                line.put("video_id", video.name());
                line.put("uri", known.uri());
                line.put("split", name);
                if (!video.group().isEmpty()) {
                    line.put("group", video.group());
                }
                line.put("sha256", known.digest());
                if (!reviews.fingerprint(known).isEmpty()) {
                    line.put("fingerprint", reviews.fingerprint(known));
                }
                line.put("length", known.frames());
                line.put("width", known.width());
                line.put("height", known.height());
                if (!video.isWhole()) {
                    line.put("range", video.range());
                }
                Optional.ofNullable(known.ignored()).ifPresent(pixels -> line.put("ignored", pixels));
                if (video.sources().stream().allMatch(source -> source.video().annotated())) {
                    line.put("annotated", true);
                }
                if (2
                                * reviews.labelled(known).stream()
                                        .mapToLong(FrameRange::size)
                                        .sum()
                        <= known.frames()) {
                    line.put("clips", true);
                }
                if (!reviews.complete(video).isEmpty()) {
                    line.put("complete", reviews.complete(video));
                }
                if (!reviews.negatives(video).isEmpty()) {
                    line.put("negatives", reviews.negatives(video));
                }
                DatasetVideo end = ends.get(video.name());
                if (end != null) {
                    line.put(
                            "validation",
                            ImmutableMap.of(
                                    "video_id",
                                    end.name(),
                                    "range",
                                    end.range(),
                                    "complete",
                                    reviews.complete(end),
                                    "negatives",
                                    reviews.negatives(end)));
                }
                out.write(Json.line(line));
            }
        }
    }
}
