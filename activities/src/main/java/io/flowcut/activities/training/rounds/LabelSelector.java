package io.flowcut.activities.training.rounds;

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
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.track.SegmentBuilder;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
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
 * what people gave.
 */
public record LabelSelector(VideoPredictor predictor, Storage storage, RoundsConfig rounds) {

    /**
     * What was selected of a video.
     *
     * @param confident predicted tracks that reached the confidence
     * @param unsure those that did not
     */
    record Selection(DatasetVideo video, ArtifactRef segments, int segmentCount, int confident, int unsure) {}

    /** Selects from every training video, in the order of the dataset. */
    List<Selection> select(AssembledDataset dataset, StepProgress progress) {
        Map<String, List<LabelledFrames>> ranges = ranges(dataset);
        DatasetSide train = dataset.train();
        Map<String, List<Integer>> byVideo = IntStream.range(0, train.size())
                .boxed()
                .collect(Collectors.groupingBy(index -> train.origin(index).videoId()));
        List<Selection> selections = new ArrayList<>();
        for (DatasetVideo video : dataset.videos().values()) {
            List<Integer> segments = byVideo.getOrDefault(video.name(), List.of());
            List<LabelledFrames> labelled =
                    Objects.requireNonNullElseGet(ranges.get(video.digest()), () -> span(train, segments));
            if (video.split().equals("train") && !labelled.isEmpty()) {
                selections.add(select(video, ComputedList.of(segments, train::get), labelled, progress));
                progress.finished(0);
            }
        }
        return selections;
    }

    /** The frames that the user had labelled, by the digests of the videos. A dataset does not say it, but the label outputs that it names do. */
    private Map<String, List<LabelledFrames>> ranges(AssembledDataset dataset) {
        return dataset.labels().stream()
                .filter(LabelRun::mayBeIn)
                .map(Location::of)
                .filter(storage.files()::isFolder)
                .flatMap(folder -> LabelRun.find(storage.files(), folder).stream())
                .flatMap(run -> run.videos().stream())
                .collect(Collectors.groupingBy(
                        LabelRun.SourceVideo::digest,
                        Collectors.mapping(video -> video.coverage().frames(), Collectors.toList())));
    }

    /** From the first to the last frame of these segments: all that is known to be wanted where a label output is gone. */
    private static List<LabelledFrames> span(DatasetSide train, List<Integer> segments) {
        IntSummaryStatistics frames = segments.stream()
                .flatMap(index -> train.origin(index).frames().stream())
                .collect(Collectors.summarizingInt(Integer::intValue));
        return segments.isEmpty() ? List.of() : List.of(new LabelledFrames(frames.getMin(), frames.getMax() + 1, 1));
    }

    private Selection select(
            DatasetVideo video, List<Example> present, List<LabelledFrames> ranges, StepProgress progress) {
        ArtifactStore store = storage.artifacts();
        if (video.annotated()) {
            // An annotated dataset has all its objects, so a model can only add mistakes.
            List<Segment> same = ComputedList.of(present, one -> new Segment(one.frames(), one.objects()));
            return new Selection(video, JsonLines.store(store, same), same.size(), 0, 0);
        }
        VideoResult predicted = predictor.process(probe(video, ranges, progress), progress);
        View view = View.of(predicted.info(), store);
        try (MaskSpill spill = MaskSpill.beside(store, progress);
                JsonLines writer = new JsonLines(store)) {
            List<Track> confident = VideoTracks.read(store, predicted, spill).tracks().stream()
                    .filter(track -> track.score() >= rounds.minConfidence())
                    .toList();
            IntPredicate wanted =
                    frame -> ranges.stream().anyMatch(range -> range.first() <= frame && frame < range.end());
            Runnable alive = () -> progress.finished(0);
            VideoLabels labels = new VideoLabels(video, present, confident, wanted, writer::write, alive);
            VideoTracks tracks =
                    new VideoTracks(video.name(), video.frames(), video.width(), video.height(), confident);
            Consumer<Segment> offer = pair -> labels.offer(pair.frames(), pair.objects());
            SegmentBuilder.build(tracks, view, predicted.shots(), MatchingConfig.DEFAULT, offer);
            labels.finish(IntStream.range(0, view.frames()).map(view::place));
            int unsure = predicted.trackCount() - confident.size();
            return new Selection(video, writer.commit(), writer.count(), confident.size(), unsure);
        }
    }

    /** The video from the first to the last of its ranges, at the highest of their frame rates. */
    private VideoInfo probe(DatasetVideo video, List<LabelledFrames> ranges, StepProgress progress) {
        int first = ranges.stream().mapToInt(LabelledFrames::first).min().orElseThrow();
        int end = ranges.stream().mapToInt(LabelledFrames::end).max().orElseThrow();
        double step = ranges.stream().mapToDouble(LabelledFrames::step).min().orElseThrow();
        LabelledVideos videos = new LabelledVideos(storage);
        VideoSource source = videos.source(video);
        if (first > 0 || end < video.frames()) {
            source = source.with(source.settings().between(first, end));
        }
        if (step > 1) {
            double rate = new VideoProber(storage).length(source).rate();
            source = source.with(source.settings().at(rate / step));
        }
        VideoInfo info = predictor.probe(source, progress);
        // Otherwise it has changed, which is refused, or was labelled when it was read in another way.
        return info.digest().equals(video.digest()) ? info : videos.info(video);
    }
}
