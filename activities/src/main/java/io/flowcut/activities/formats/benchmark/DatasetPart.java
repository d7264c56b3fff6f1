package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A dataset with what its run.json says was labelled. It can be narrowed to one video, to one class, and to some frames. */
public final class DatasetPart implements LabelledDataset {

    private final LabelledDataset all;
    private final Map<String, SourceVideo> sources;

    /** The chosen videos, with their indices in the whole dataset. */
    private final List<LabelledVideo> originals;

    /** The frames that remain of some videos, by their names. */
    private final Map<String, BitSet> kept = new HashMap<>();

    private boolean classes = true;
    private boolean onlyComplete;
    private boolean thinned;
    private MaskScores earlierScores = (video, track) -> track.masks();

    /** Gives the masks of a track their scores. */
    public interface MaskScores {
        List<TrackMask> of(String video, LabelledTrack track);
    }

    /** @param sources what run.json says of the videos, by their names */
    public DatasetPart(LabelledDataset all, Map<String, SourceVideo> sources) {
        this.all = all;
        this.sources = sources;
        originals = new ArrayList<>(all.videos());
    }

    /** @throws FlowCutException of type BadInput when there is no such video */
    public void keepVideo(String name) {
        originals.removeIf(video -> !video.name().equals(name));
        if (originals.isEmpty()) {
            throw badInput(name, "no video of the dataset has this name");
        }
    }

    public void dropVideos(Set<String> names) {
        originals.removeIf(video -> names.contains(video.name()));
    }

    /** Gives all objects the same class. */
    public void dropClasses() {
        classes = false;
    }

    /** Keeps the frames that a person marked as complete, and the videos that have some. */
    public void keepCompleteFrames() {
        onlyComplete = true;
        originals.removeIf(video -> completeOfOriginal(video).isEmpty());
    }

    /** Leaves out the frames with a mask that FlowCut has filled in and no person has checked, and then the videos that have no frame left. */
    public void dropFilledFrames() {
        for (LabelledVideo video : videos()) {
            BitSet frames = new BitSet();
            IntStream.of(labelledFrames(video)).forEach(frames::set);
            eachTrack(video)
                    .forEach(track -> track.masks().stream()
                            .filter(mask -> mask.filled() && !Scores.isChecked(mask.score()))
                            .forEach(mask -> frames.clear(mask.frame())));
            kept.put(video.name(), frames);
        }
        dropVideosWithoutFrames();
    }

    /** Keeps the first of every so many labelled frames of each video. The tracks still have the masks of the other frames. */
    public void keepEvery(int step) {
        thinned = true;
        for (LabelledVideo video : videos()) {
            int[] labelled = labelledFrames(video);
            BitSet frames = new BitSet();
            IntStream.range(0, labelled.length).filter(i -> i % step == 0).forEach(i -> frames.set(labelled[i]));
            kept.put(video.name(), frames);
        }
    }

    /**
     * Leaves out the frames without objects of some videos, unless a person marked them as complete, and then the videos that have no frame left.
     *
     * @return the number of frames that each video has lost, by its name
     */
    public Map<String, Integer> dropEmptyFrames(Predicate<String> names) {
        Map<String, Integer> lost = new LinkedHashMap<>();
        for (LabelledVideo video :
                videos().stream().filter(one -> names.test(one.name())).toList()) {
            int[] labelled = labelledFrames(video);
            BitSet frames = new BitSet();
            framesWithObjects(video).forEach(frames::set);
            IntStream.of(labelled)
                    .filter(frame -> FrameRanges.contain(complete(video), frame))
                    .forEach(frames::set);
            if (frames.cardinality() < labelled.length) {
                lost.put(video.name(), labelled.length - frames.cardinality());
                kept.put(video.name(), frames);
            }
        }
        dropVideosWithoutFrames();
        return lost;
    }

    private void dropVideosWithoutFrames() {
        originals.removeIf(video ->
                kept.containsKey(video.name()) && kept.get(video.name()).isEmpty());
    }

    /** Some frames of a dataset, and the videos that have any of them. */
    public static DatasetPart ofFrames(LabelledDataset all, BiPredicate<LabelledVideo, Integer> wanted) {
        DatasetPart part = new DatasetPart(all, Map.of());
        for (LabelledVideo video : all.videos()) {
            BitSet frames = new BitSet();
            IntStream.of(all.labelledFrames(video))
                    .filter(frame -> wanted.test(video, frame))
                    .forEach(frames::set);
            part.kept.put(video.name(), frames);
        }
        part.dropVideosWithoutFrames();
        return part;
    }

    /** Takes the scores of the masks from elsewhere, in tracks that are {@link #checkedAsWhole}. */
    public void scoreEarlierMasks(MaskScores scores) {
        earlierScores = scores;
    }

    /** Some videos of a dataset. */
    public static DatasetPart of(LabelledDataset all, Predicate<LabelledVideo> wanted) {
        DatasetPart part = new DatasetPart(all, Map.of());
        part.originals.removeIf(wanted.negate());
        return part;
    }

    @Override
    public List<FrameRange> complete(LabelledVideo video) {
        return completeOfOriginal(originals.get(video.index()));
    }

    private List<FrameRange> completeOfOriginal(LabelledVideo video) {
        return sources.containsKey(video.name()) ? sources.get(video.name()).complete() : all.complete(video);
    }

    @Override
    public List<List<Integer>> clips(LabelledVideo video) {
        if (!isAssembled()) {
            return LabelledDataset.super.clips(video);
        }
        Set<Integer> labelled = Set.copyOf(Ints.asList(labelledFrames(video)));
        return all.clips(originals.get(video.index())).stream()
                .map(clip -> thinned ? clip.stream().filter(labelled::contains).toList() : clip)
                .filter(clip -> !clip.isEmpty() && labelled.containsAll(clip))
                .distinct()
                .toList();
    }

    @Override
    public boolean isAssembled() {
        return all.isAssembled();
    }

    @Override
    public boolean validates(LabelledVideo video) {
        return all.validates(originals.get(video.index()));
    }

    @Override
    public Optional<Recording> recording(LabelledVideo video) {
        return all.recording(originals.get(video.index()));
    }

    @Override
    public Optional<FrameSource> open(LabelledVideo video) {
        return all.open(originals.get(video.index()));
    }

    @Override
    public List<VisFile.Category> categories() {
        return classes ? all.categories() : List.of(VisFile.FOREGROUND);
    }

    @Override
    public Optional<String> namedBy() {
        return all.namedBy().filter(model -> classes);
    }

    @Override
    public Set<Long> checked(LabelledVideo video) {
        return all.checked(originals.get(video.index()));
    }

    @Override
    public List<LabelledVideo> videos() {
        return new ComputedList<>(originals.size(), i -> {
            LabelledVideo video = originals.get(i);
            return new LabelledVideo(i, video.name(), video.width(), video.height(), video.frames());
        });
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return all.frameNames(originals.get(video.index()));
    }

    @Override
    public FrameRange listed(LabelledVideo video) {
        return all.listed(originals.get(video.index()));
    }

    @Override
    public Coverage coverage(LabelledVideo video) {
        return Optional.ofNullable(sources.get(video.name()))
                .filter(source -> source.frames() == video.frames())
                .map(SourceVideo::coverage)
                .orElseGet(() -> all.coverage(originals.get(video.index())));
    }

    @Override
    public int[] labelledFrames(LabelledVideo video) {
        IntStream labelled = sources.containsKey(video.name())
                ? coverage(video).frames().frames()
                : IntStream.of(all.labelledFrames(originals.get(video.index())));
        BitSet remaining = kept.get(video.name());
        return labelled.filter(frame -> remaining == null || remaining.get(frame))
                .filter(frame -> !onlyComplete || FrameRanges.contain(complete(video), frame))
                .toArray();
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        return all.image(originals.get(video.index()), frame);
    }

    @Override
    public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
        IntPredicate complete = frame -> FrameRanges.contain(complete(video), frame);
        Set<Long> unscored = all.checkedAsWhole(originals.get(video.index()));
        return () -> Streams.stream(all.eachTrack(originals.get(video.index())))
                .map(track -> unscored.contains(track.id()) ? withScores(video, track) : track)
                .map(track -> classes ? track : withoutClass(track))
                .map(track -> onlyComplete ? track.only(complete) : Optional.of(track))
                .flatMap(Optional::stream)
                .iterator();
    }

    private LabelledTrack withScores(LabelledVideo video, LabelledTrack track) {
        List<TrackMask> masks = earlierScores.of(video.name(), track);
        return new LabelledTrack(track.id(), track.category(), track.score(), track.crowd(), masks, track.parent());
    }

    private static LabelledTrack withoutClass(LabelledTrack track) {
        return new LabelledTrack(
                track.id(), VisFile.FOREGROUND.id(), track.score(), track.crowd(), track.masks(), track.parent());
    }
}
