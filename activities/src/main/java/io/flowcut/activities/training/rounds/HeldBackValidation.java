package io.flowcut.activities.training.rounds;

import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.assembly.VideoEvidence.Window;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.ModelCheck;
import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.evaluation.frames.Scorecard;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.evaluation.frames.VideoScorer;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.Example;
import io.flowcut.activities.training.input.UnreadableVideos;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Labels the windows that a dataset holds back as {@code flowcut predict} would, and gives the mean of their {@link ModelCheck}s. */
public record HeldBackValidation(AssembledDataset dataset, VideoPredictor predictor, Storage storage) {

    private static final int MOST_WINDOWS = 16;

    private record Place(DatasetVideo video, int index) {}

    /**
     * @param scores against the confirmed tracks
     * @param check the mean of the windows' checks
     */
    public record Result(Scorecard scores, double check) {}

    /** Empty where no window can be read. */
    public Optional<Result> process(ScoringRules rules, ValidationSamples samples, StepProgress progress) {
        UnreadableVideos unreadable = new UnreadableVideos(dataset, Split.TRAIN, storage.files());
        List<Place> all = dataset.videos().values().stream()
                .filter(video -> !unreadable.contains(video.name()))
                .flatMap(video -> IntStream.range(
                                0, dataset.evidence(video).heldBack().size())
                        .mapToObj(i -> new Place(video, i)))
                .toList();
        int count = Math.min(MOST_WINDOWS, all.size());
        DoubleSummaryStatistics scores = new DoubleSummaryStatistics();
        List<VideoScorer.Scored> windows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Place place = all.get((int) ((long) i * all.size() / count));
            Window window = dataset.evidence(place.video()).heldBack().get(place.index());
            FrameRange range = window.range();
            LabelledFrames frames = new LabelledFrames(
                    range.first(),
                    range.end(),
                    (range.size() - 1.0) / (window.frames().size() - 1));
            Optional<VideoResult> labelled = unreadable.tryReading(
                    place.video(),
                    () -> new RangePredictor(predictor, storage)
                            .process(place.video(), List.of(frames), progress)
                            .get(0));
            if (labelled.isEmpty()) {
                continue;
            }
            VideoResult result = labelled.get();
            try (MaskSpill spill = MaskSpill.beside(storage.artifacts(), progress)) {
                List<Track> predicted = VideoTracks.read(storage.artifacts(), result, spill).tracks().stream()
                        .filter(track -> new Coverage(frames, place.video().ignored()).meets(track.masks()))
                        .toList();
                ModelCheck check = new ModelCheck();
                check.add(window, predicted, result);
                scores.accept(check.score());
                // At a reduced frame rate, rounding may give the model a few other frames than the labels had.
                VideoScorer scorer = new VideoScorer(rules);
                window.frames().stream()
                        .map(VideoEvidence.Frame::frame)
                        .filter(result.info().labelled()::contains)
                        .forEach(frame -> scorer.add(
                                new LabelledFrame(at(frame, window.tracks()), List.of(), null, /* complete= */ true),
                                at(frame, predicted)));
                windows.add(scorer.finish(place.video().name(), place.video().group()));
                samples.offer(i, count, firstFrame(place.video(), window), at(range.first(), predicted));
            }
        }
        return windows.isEmpty()
                ? Optional.empty()
                : Optional.of(new Result(new Scorecard(rules, windows), scores.getAverage()));
    }

    private static List<FrameInstance> at(int frame, List<Track> tracks) {
        return tracks.stream()
                .flatMap(track -> TrackMask.at(track.masks(), frame)
                        .filter(mask -> mask.mask().area() > 0)
                        .stream()
                        .map(mask -> FrameInstance.of(
                                track.id(),
                                track.named() == null ? null : track.named().name(),
                                mask.score(),
                                mask.mask())))
                .toList();
    }

    private static Example firstFrame(DatasetVideo video, Window window) {
        int frame = window.range().first();
        List<SegmentObject> objects = window.tracks().stream()
                .flatMap(track -> TrackMask.at(track.masks(), frame).stream())
                .map(mask -> new SegmentObject(mask.score(), List.of(mask.mask())))
                .toList();
        return new Example(video, List.of(frame), objects, /* complete= */ false);
    }
}
