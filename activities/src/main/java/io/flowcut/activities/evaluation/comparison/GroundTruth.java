package io.flowcut.activities.evaluation.comparison;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.LabelledDataset.Recording;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.SplitNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The labels that models are scored against.
 *
 * @param masks whether all objects have masks
 * @param notes what the user should know of how they were read
 */
public record GroundTruth(List<TrueVideo> videos, List<String> classes, boolean masks, List<String> notes) {
    /**
     * An output of FlowCut's, or the validation split of an assembled dataset. In an output, only generated clips and the frames that a person has marked are complete.
     *
     * @param run empty for an assembled dataset
     */
    public static GroundTruth of(
            LabelledDataset dataset, Optional<StoredSummary> run, Function<String, Membership> memberships) {
        Map<String, SourceVideo> sources = run.map(StoredSummary::byId).orElse(Map.of());
        List<TrueVideo> videos = new ArrayList<>();
        for (LabelledVideo video : dataset.videos()) {
            Recording recording = Optional.ofNullable(sources.get(video.name()))
                    .map(source -> new Recording(source.uri(), source.digest(), ""))
                    .or(() -> dataset.recording(video))
                    .orElseThrow();
            boolean exhaustive = dataset.isAssembled()
                    || run.filter(one -> one.labelledBy().isGroundTruth()).isPresent();
            List<FrameRange> complete =
                    exhaustive ? List.of(new FrameRange(0, video.frames())) : dataset.complete(video);
            int[] frames = dataset.labelledFrames(video);
            if (frames.length > 0) {
                videos.add(new TrueVideo(
                        video.name(),
                        memberships.apply(video.name()),
                        recording.uri(),
                        recording.digest(),
                        frames,
                        () -> ComputedList.of(dataset.frameNames(video), Location::stemOfPath),
                        size -> labels(dataset, video, complete, size)));
            }
        }
        List<String> classes =
                dataset.categories().stream().map(VisFile.Category::name).toList();
        return new GroundTruth(videos, classes, /* masks= */ true, List.of());
    }

    private static IntFunction<LabelledFrame> labels(
            LabelledDataset dataset, LabelledVideo video, List<FrameRange> complete, FrameSize size) {
        TracksByFrame tracks = new TracksByFrame(dataset, video, size);
        Optional<Rle> unseen = Optional.ofNullable(dataset.coverage(video).ignored())
                .map(pixels -> pixels.resized(size.width(), size.height()));
        return frame -> {
            // The crowds of an assembled dataset are doubtful masks of any class.
            Rle ignored = Stream.concat(
                            unseen.stream(),
                            tracks.crowds(frame).stream().map(crowd -> Objects.requireNonNull(crowd.mask())))
                    .reduce(Rle::or)
                    .orElse(null);
            return new LabelledFrame(tracks.objects(frame), List.of(), ignored, FrameRanges.contain(complete, frame));
        };
    }

    /**
     * Keeps the videos of one split: the chosen one, or else the test split, or else the validation split. Without any of them, all videos stay.
     *
     * @throws FlowCutException of type BadInput when the chosen split has no video
     */
    public GroundTruth inSplit(Location place, Optional<String> chosen) {
        Predicate<String> exists = split ->
                videos.stream().anyMatch(video -> video.membership().split().equals(split));
        Optional<String> split = chosen.map(name -> SplitNames.of(name).orElse(name))
                .or(() -> Stream.of(SplitNames.TEST, SplitNames.VAL)
                        .filter(exists)
                        .findFirst());
        if (split.isEmpty()) {
            return this;
        }
        if (!exists.test(split.get())) {
            throw FlowCutException.badInput(place, "has no videos in the split " + split.get());
        }
        List<TrueVideo> kept = videos.stream()
                .filter(video -> video.membership().split().equals(split.get()))
                .toList();
        List<String> all = new ArrayList<>(notes);
        if (kept.size() < videos.size() && chosen.isEmpty()) {
            all.add("only the split " + split.get() + " of the ground truth is scored; --split chooses another");
        }
        return new GroundTruth(kept, classes, masks, all);
    }
}
