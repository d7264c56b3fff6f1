package io.flowcut.activities.training.rounds;

import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.track.SegmentBuilder;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.UnreadableVideos;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Selects the labels of the next round. The training videos are labelled as by {@code flowcut predict}, in the ranges that the user had labelled.
 * The tracks of at least {@code rounds.minConfidence} replace the pseudo-labels, whether these had the object or not. {@link VideoLabels} keeps
 * what people gave, and {@link DeletedTracks} keeps out what they deleted.
 */
public record LabelSelector(VideoPredictor predictor, Storage storage, RoundsConfig rounds) {

    /**
     * What was selected of a video.
     *
     * @param confident predicted tracks that reached the confidence
     * @param unsure those that did not
     * @param masks those of these tracks, and of the ones that lie on refuted pseudo-labels
     */
    record Selection(
            DatasetVideo video,
            ArtifactRef segments,
            int segmentCount,
            int confident,
            int unsure,
            VideoEvidence.Counts masks) {}

    /** Selects from every training video that can be read, in the order of the dataset. */
    List<Selection> select(AssembledDataset dataset, StepProgress progress) {
        Map<Location, StoredSummary> outputs = outputs(dataset);
        Map<String, List<LabelledFrames>> ranges = ranges(outputs.values());
        DeletedTracks deleted = new DeletedTracks(storage.files(), outputs);
        DatasetSide train = dataset.train();
        Map<String, List<Integer>> byVideo = IntStream.range(0, train.size())
                .boxed()
                .collect(Collectors.groupingBy(index -> train.origin(index).videoId()));
        UnreadableVideos unreadable = new UnreadableVideos(dataset, Split.TRAIN, storage.files());
        List<Selection> selections = new ArrayList<>();
        for (DatasetVideo video : dataset.videos(Split.TRAIN)) {
            List<Integer> segments = byVideo.getOrDefault(video.name(), List.of());
            List<LabelledFrames> labelled =
                    Objects.requireNonNullElseGet(ranges.get(video.digest()), () -> span(train, segments));
            if (!labelled.isEmpty()) {
                List<Example> present = ComputedList.of(segments, train::get);
                VideoEvidence evidence = dataset.evidence(video);
                unreadable
                        .tryReading(video, () -> select(video, evidence, present, labelled, deleted, progress))
                        .ifPresent(selections::add);
                progress.finished(0);
            }
        }
        return selections;
    }

    /** The label outputs that a dataset names, as far as they are still there. */
    private Map<Location, StoredSummary> outputs(AssembledDataset dataset) {
        Map<Location, StoredSummary> outputs = new LinkedHashMap<>();
        dataset.labels().stream()
                .filter(StoredSummary::mayBeIn)
                .map(Location::of)
                .filter(storage.files()::isFolder)
                .forEach(folder ->
                        StoredSummary.find(storage.files(), folder).ifPresent(run -> outputs.put(folder, run)));
        return outputs;
    }

    /** The frames that the user had labelled, by the digests of the videos. A dataset does not say it, but its label outputs do. */
    private static Map<String, List<LabelledFrames>> ranges(Collection<StoredSummary> outputs) {
        return outputs.stream()
                .flatMap(run -> run.videos().stream())
                .collect(Collectors.groupingBy(
                        StoredSummary.SourceVideo::digest,
                        Collectors.mapping(video -> video.coverage().frames(), Collectors.toList())));
    }

    /** From the first to the last frame of these segments: all that is known to be wanted where a label output is gone. */
    private static List<LabelledFrames> span(DatasetSide train, List<Integer> segments) {
        IntSummaryStatistics frames = segments.stream()
                .flatMap(index -> train.origin(index).frames().stream())
                .collect(Collectors.summarizingInt(Integer::intValue));
        return segments.isEmpty() ? List.of() : List.of(new LabelledFrames(frames.getMin(), frames.getMax() + 1, 1));
    }

    /** A dataset of confirmed pseudo-labels keeps its choice of frames, and goes on holding its windows back. */
    private static boolean isTaught(int frame, VideoEvidence evidence) {
        return evidence.frames().isEmpty() || (evidence.at(frame).isPresent() && !evidence.holdsBack(frame));
    }

    /** Whether most of its masks in the frames of the dataset lie on refuted ones. */
    private static boolean isRefuted(Track track, VideoEvidence evidence) {
        return evidence.frames().stream()
                        .flatMap(frame -> TrackMask.at(track.masks(), frame.frame()).stream()
                                .map(mask -> frame.refuted().stream().anyMatch(mask.mask()::liesMostlyIn)))
                        .mapToInt(refuted -> refuted ? 1 : -1)
                        .sum()
                > 0;
    }

    private Selection select(
            DatasetVideo video,
            VideoEvidence evidence,
            List<Example> present,
            List<LabelledFrames> ranges,
            DeletedTracks deleted,
            StepProgress progress) {
        ArtifactStore store = storage.artifacts();
        if (video.annotated()) {
            // An annotated dataset has all its objects, so a model can only add mistakes.
            List<Segment> same = ComputedList.of(present, one -> new Segment(one.frames(), one.objects()));
            return new Selection(video, JsonLines.store(store, same), same.size(), 0, 0, VideoEvidence.Counts.NONE);
        }
        List<VideoResult> runs = new RangePredictor(predictor, storage).process(video, ranges, progress);
        try (MaskSpill spill = MaskSpill.beside(store, progress);
                JsonLines writer = new JsonLines(store)) {
            List<Track> undeleted = deleted.without(
                    video,
                    runs.stream()
                            .flatMap(run -> VideoTracks.read(store, run, spill).tracks().stream())
                            .toList());
            Map<Boolean, List<Track>> byRefuted =
                    undeleted.stream().collect(Collectors.partitioningBy(track -> isRefuted(track, evidence)));
            List<Track> confident = byRefuted.getOrDefault(false, List.of()).stream()
                    .filter(track -> track.score() >= rounds.minConfidence())
                    .toList();
            IntPredicate wanted =
                    frame -> ranges.stream().anyMatch(range -> range.first() <= frame && frame < range.end())
                            && video.has(frame)
                            && isTaught(frame, evidence);
            Runnable alive = () -> progress.finished(0);
            VideoLabels labels = new VideoLabels(video, present, confident, wanted, writer::write, alive);
            VideoTracks tracks =
                    new VideoTracks(video.name(), video.frames(), video.width(), video.height(), confident);
            Consumer<Segment> offer = pair -> labels.offer(pair.frames(), pair.objects());
            IntStream.Builder distinct = IntStream.builder();
            for (VideoResult run : runs) {
                View view = View.of(run.info(), store);
                SegmentBuilder.build(tracks, view, run.shots(), MatchingConfig.DEFAULT, offer);
                IntStream.range(0, view.frames()).map(view::place).forEach(distinct);
            }
            labels.finish(distinct.build());
            int unsure = undeleted.size() - confident.size();
            long refuted = masks(byRefuted.getOrDefault(true, List.of()));
            VideoEvidence.Counts counts = new VideoEvidence.Counts(
                    masks(confident),
                    masks(undeleted) - masks(confident) - refuted,
                    refuted,
                    evidence.counts().heldBack());
            int withObjects = writer.count() - labels.backgroundExamples();
            return new Selection(video, writer.commit(), withObjects, confident.size(), unsure, counts);
        }
    }

    private static long masks(List<Track> tracks) {
        return tracks.stream().mapToLong(track -> track.masks().size()).sum();
    }
}
