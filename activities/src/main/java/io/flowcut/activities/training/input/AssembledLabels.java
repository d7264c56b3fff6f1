package io.flowcut.activities.training.input;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.primitives.Ints;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.Membership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An assembled dataset as other trainers need it: each frame once, with all its objects. Doubtful masks become crowds, and a frame whose other pixels are not known
 * to be background is left out. The masks of one video are in memory at a time. Not thread-safe.
 */
public final class AssembledLabels implements LabelledDataset {

    private final AssembledDataset dataset;
    private final LabelledVideos sources;
    private final List<LabelledVideo> videos = new ArrayList<>();
    private final Map<String, DatasetSide> sides = new HashMap<>();

    /** The positions of each video's segments on its side. */
    private final ListMultimap<String, Integer> segments =
            MultimapBuilder.linkedHashKeys().arrayListValues().build();

    private final List<String> classes;
    private final Map<String, Integer> framesLeftOut = new HashMap<>();
    private @Nullable Labels recent;

    private record Labels(
            LabelledVideo video, List<Integer> frames, List<List<Integer>> clips, List<LabelledTrack> tracks) {}

    /**
     * @param split the only side to read; empty for both
     * @throws FlowCutException of type BadInput when the dataset lacks that side, or no frame is left
     */
    public AssembledLabels(String uri, Optional<String> split, Storage storage) {
        dataset = AssembledDataset.open(uri, storage);
        sources = new LabelledVideos(storage);
        List<String> both = dataset.hasValidationVideos() ? List.of(Split.TRAIN, Split.VAL) : List.of(Split.TRAIN);
        for (String name : split.map(List::of).orElse(both)) {
            DatasetSide side = switch (name) {
                case Split.TRAIN -> dataset.train();
                case Split.VAL -> dataset.val();
                default -> throw FlowCutException.badInput(uri, "has no split " + name + ", only train and val");
            };
            for (int i = 0; i < side.size(); i++) {
                String video = side.origin(i).videoId();
                sides.put(video, side);
                segments.put(video, i);
            }
        }
        classes = sides.values().stream().findAny().map(DatasetSide::classes).orElse(List.of());
        for (String name : segments.keySet()) {
            DatasetVideo source = Objects.requireNonNull(dataset.videos().get(name));
            LabelledVideo video =
                    new LabelledVideo(videos.size(), name, source.width(), source.height(), source.frames());
            if (!dataset.hasEvidence() || !labels(video).frames().isEmpty()) {
                videos.add(video);
            }
        }
        if (videos.isEmpty()) {
            throw FlowCutException.badInput(
                    uri,
                    "objects may be missing in all its frames, which other trainers would learn as background; mark frames as complete in a review, or assemble without --confirm");
        }
    }

    /** Whether a folder is an assembled dataset. */
    public static boolean isIn(FileSystem files, Location folder) {
        return files.isFolder(folder)
                && files.isFile(folder.resolve("dataset.json"))
                && files.isFile(folder.resolve("videos.jsonl"));
    }

    /** What the user should know of an export, a line each. */
    public List<String> notes() {
        int frames = framesLeftOut.values().stream().mapToInt(Integer::intValue).sum();
        if (frames > 0) {
            return List.of("left out: " + Markdown.count(frames, "frame")
                    + " in which objects may be missing, since too few labels are confirmed");
        }
        boolean sorted =
                dataset.hasEvidence() || dataset.videos().values().stream().allMatch(DatasetVideo::annotated);
        return sorted
                ? List.of()
                : List.of("objects that are missing from this dataset count as background; dataset assemble"
                        + " --confirm marks the doubtful ones");
    }

    /** The split and the group of a video, by its name. */
    public Membership membership(String name) {
        DatasetVideo video = Objects.requireNonNull(dataset.videos().get(name));
        return new Membership(video.split(), video.group());
    }

    private DatasetVideo source(LabelledVideo video) {
        return Objects.requireNonNull(dataset.videos().get(video.name()));
    }

    private Labels labels(LabelledVideo video) {
        if (recent == null || !recent.video().equals(video)) {
            recent = read(video);
        }
        return recent;
    }

    private Labels read(LabelledVideo video) {
        DatasetSide side = Objects.requireNonNull(sides.get(video.name()));
        SegmentTracks joined = new SegmentTracks();
        segments.get(video.name()).forEach(position -> joined.add(side.get(position)));
        List<Integer> all = joined.frames();
        VideoEvidence evidence = dataset.evidence(source(video));
        List<TrackMask> doubtful = new ArrayList<>();
        for (int frame : all) {
            Optional<VideoEvidence.Frame> sorted = evidence.at(frame);
            if (sorted.isEmpty() || source(video).isComplete(List.of(frame))) {
                continue;
            }
            if (sorted.get().exhaustive()) {
                List<Rle> objects = joined.at(frame).stream()
                        .map(chain -> chain.masks.get(frame))
                        .toList();
                sorted.get().doubtful().stream()
                        .map(mask -> mask.without(objects))
                        .filter(mask -> mask.area() > 0)
                        .forEach(mask -> doubtful.add(new TrackMask(frame, mask, 0)));
            } else {
                joined.leaveOut(frame);
            }
        }
        framesLeftOut.put(video.name(), all.size() - joined.frames().size());
        return new Labels(video, joined.frames(), joined.clips(), asTracks(joined.chains(), doubtful));
    }

    private List<LabelledTrack> asTracks(List<SegmentTracks.Chain> objects, List<TrackMask> doubtful) {
        List<LabelledTrack> tracks = new ArrayList<>();
        for (SegmentTracks.Chain object : objects) {
            double score = object.first.score();
            List<TrackMask> masks = new ArrayList<>();
            object.masks.forEach((frame, mask) -> masks.add(new TrackMask(frame, mask, score)));
            tracks.add(
                    new LabelledTrack(tracks.size() + 1L, classes.indexOf(object.first.className()) + 1, score, masks));
        }
        doubtful.forEach(mask -> tracks.add(new LabelledTrack(
                tracks.size() + 1L,
                /* category= */ 1,
                /* score= */ 0,
                /* crowd= */ true,
                List.of(mask),
                /* parent= */ 0)));
        return tracks;
    }

    @Override
    public List<VisFile.Category> categories() {
        return VisFile.Category.numbered(classes);
    }

    @Override
    public List<LabelledVideo> videos() {
        return Collections.unmodifiableList(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return new ComputedList<>(
                video.frames(), frame -> video.fileName() + "/" + FrameSource.numbered(frame) + ".jpg");
    }

    @Override
    public Coverage coverage(LabelledVideo video) {
        return new Coverage(LabelledFrames.all(video.frames()), source(video).ignored());
    }

    @Override
    public int[] labelledFrames(LabelledVideo video) {
        return Ints.toArray(labels(video).frames());
    }

    @Override
    public List<FrameRange> complete(LabelledVideo video) {
        return source(video).complete();
    }

    @Override
    public List<List<Integer>> clips(LabelledVideo video) {
        return labels(video).clips();
    }

    @Override
    public boolean isAssembled() {
        return true;
    }

    @Override
    public boolean validates(LabelledVideo video) {
        return source(video).split().equals(Split.VAL);
    }

    @Override
    public Optional<Recording> recording(LabelledVideo video) {
        return Optional.of(new Recording(
                source(video).uri(), source(video).digest(), source(video).fingerprint()));
    }

    @Override
    public Optional<FrameSource> open(LabelledVideo video) {
        return Optional.of(sources.frames(source(video)));
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        return Optional.empty();
    }

    @Override
    public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
        return labels(video).tracks();
    }
}
