package io.flowcut.activities.formats.export;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.LabelledDataset.Recording;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.output.ClassCoverage;
import io.flowcut.activities.output.FrameSample;
import io.flowcut.activities.output.Placement;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.Thumbnails;
import io.flowcut.activities.output.VideoEnds;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Which frames of an export are in which split. */
final class ExportSplit {
    /** The folder of the frames that are in neither split. */
    static final String GAP = "gap";

    private static final double VAL_SHARE = 0.2;

    /** By the index of a video. */
    private final List<Placement> placements;

    private ExportSplit(List<Placement> placements) {
        this.placements = placements;
    }

    /** As {@link Placement#of}. */
    Optional<String> of(LabelledVideo video, int frame) {
        return placements.get(video.index()).of(frame);
    }

    /** Whether a video is in no split at all, as a test video is. */
    boolean leavesOut(LabelledVideo video) {
        return placements.get(video.index()).equals(Placement.LEFT_OUT);
    }

    /** Whether an export has any of the validation videos of an assembled dataset. */
    static boolean isGiven(Export export) {
        return export.dataset().videos().stream().anyMatch(export.dataset()::validates);
    }

    /** The split of an assembled dataset. */
    static ExportSplit given(Export export) {
        LabelledDataset dataset = export.dataset();
        if (!isGiven(export)) {
            export.note("nothing is kept for validation, since the dataset has all these videos in its training split");
        }
        noteUntrainedClasses(export);
        return new ExportSplit(dataset.videos().stream()
                .map(video -> dataset.validates(video) ? Placement.VALIDATION : Placement.TRAINING)
                .toList());
    }

    /** Names the classes that the given split has only in validation. */
    private static void noteUntrainedClasses(Export export) {
        LabelledDataset dataset = export.dataset();
        // An export of the validation split alone is not meant for training.
        if (!isGiven(export) || dataset.videos().stream().allMatch(dataset::validates)) {
            return;
        }
        ClassCoverage coverage = new ClassCoverage();
        for (LabelledVideo video : dataset.videos()) {
            IntStream labelled = IntStream.of(dataset.labelledFrames(video));
            coverage.add(framesByClass(dataset, video, labelled).keySet(), dataset.validates(video));
        }
        coverage.warning().ifPresent(export::note);
    }

    /** Those of some frames that show an object of each class. A crowd teaches no class. */
    private static Map<String, BitSet> framesByClass(LabelledDataset dataset, LabelledVideo video, IntStream among) {
        BitSet wanted = among.collect(BitSet::new, BitSet::set, BitSet::or);
        Map<Integer, String> names = dataset.categoryNames();
        Map<String, BitSet> frames = new HashMap<>();
        for (LabelledTrack track : dataset.eachTrack(video)) {
            String name = names.getOrDefault(track.category(), ClassNames.NONE);
            track.masks().stream()
                    .filter(mask -> !track.crowd() && mask.mask().area() > 0 && wanted.get(mask.frame()))
                    .forEach(mask ->
                            frames.computeIfAbsent(name, any -> new BitSet()).set(mask.frame()));
        }
        return frames;
    }

    /**
     * The split that {@link Split} chooses.
     *
     * @param framesWithObjects the frames of a video in which the format keeps an object
     */
    static ExportSplit chosen(
            Export export, DatasetImages images, Function<LabelledVideo, IntStream> framesWithObjects) {
        LabelledDataset dataset = export.dataset();
        List<Recording> recordings = dataset.videos().stream()
                .map(video -> images.recording(video).orElseGet(() -> folderOf(dataset, video)))
                .toList();
        ListMultimap<String, LabelledVideo> byContent = Multimaps.index(
                dataset.videos(), video -> recordings.get(video.index()).digest());
        List<Split.Video> videos = new ArrayList<>();
        for (LabelledVideo video : dataset.videos()) {
            Recording recording = recordings.get(video.index());
            Membership listed =
                    images.source(video).map(SourceVideo::membership).orElse(Membership.DEFAULT);
            videos.add(new Split.Video(
                    recording.digest(),
                    recording.uri(),
                    video.frames(),
                    framesWithObjects.apply(video).findAny().isPresent(),
                    Optional.of(listed.split()).filter(split -> !split.isEmpty()),
                    listed,
                    new VideoReader(dataset, images, video, byContent.get(recording.digest()), framesWithObjects)));
        }
        List<Placement> placements =
                new Split(VAL_SHARE, AssemblyConfig.DEFAULT.seed(), export::note, SignOfLife::give).placeEach(videos);
        if (videos.stream().anyMatch(video -> video.listed().split().equals(Split.TEST))) {
            export.note("left out: the videos that their list has put into the split test, and copies of them");
        }
        if (placements.stream()
                .noneMatch(one -> one.range(Split.VAL, Integer.MAX_VALUE).isPresent())) {
            export.note(Split.whyNone(videos.stream()
                    .filter(Split.Video::hasObjects)
                    .map(Split.Video::listed)
                    .toList()));
        }
        return new ExportSplit(placements);
    }

    /** Segments of one video are videos of their own in a training dataset, but their frames share a folder. */
    private static Recording folderOf(LabelledDataset dataset, LabelledVideo video) {
        String first = dataset.frameNames(video).get(0);
        String folder = first.contains("/") ? first.substring(0, first.lastIndexOf('/')) : "/" + video.name();
        return new Recording(folder, folder, "");
    }

    /** @param ofSameContent the video itself, and its other ranges, regions or segments */
    private record VideoReader(
            LabelledDataset dataset,
            DatasetImages images,
            LabelledVideo video,
            List<LabelledVideo> ofSameContent,
            Function<LabelledVideo, IntStream> frames)
            implements Split.Reader {
        @Override
        public Optional<FrameSample> sample() {
            return images.sample(video);
        }

        @Override
        public Optional<VideoEnds> ends() {
            return VideoEnds.areReachedBy(labelled(), video.frames()) ? images.ends(video) : Optional.empty();
        }

        @Override
        public List<Thumbnails> thumbnails() {
            return labelled().stream()
                    .flatMap(range -> images.thumbnails(video, range).stream())
                    .toList();
        }

        private List<FrameRange> labelled() {
            return FrameRanges.with(
                    ofSameContent.stream()
                            .map(one -> dataset.coverage(one).span())
                            .toList(),
                    List.of());
        }

        /** Segments count their frames from their own beginnings, so they cannot be split by time. */
        @Override
        public IntStream framesWithObjects() {
            return ofSameContent.size() > 1 && images.recording(video).isEmpty()
                    ? IntStream.empty()
                    : frames.apply(video);
        }

        @Override
        public Map<String, BitSet> framesByClass() {
            return ExportSplit.framesByClass(dataset, video, frames.apply(video));
        }
    }
}
