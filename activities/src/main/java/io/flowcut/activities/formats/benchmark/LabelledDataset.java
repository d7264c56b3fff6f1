package io.flowcut.activities.formats.benchmark;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Videos with masks of their objects, whatever they are stored as. Masks are read a video at a time. Whatever is
 * malformed throws a {@link FlowCutException} of type BadInput that names the file and the place.
 */
public interface LabelledDataset {
    /**
     * @param index in the dataset, from 0
     * @param name unique in the dataset; may hold {@code /}
     */
    record LabelledVideo(int index, String name, int width, int height, int frames) {
        /** Its name as that of one file or folder: a {@code /} becomes {@code _}. */
        public String fileName() {
            return SafeNames.require(name.replace('/', '_'), "a video");
        }
    }

    /**
     * @param id its id or label, unique in the video
     * @param score how sure the label is; 1 for truth
     * @param masks its masks by frame, at most one a frame; may be empty
     * @param parent the id of the track that it divided from; 0 where there is none
     */
    record LabelledTrack(long id, int category, double score, boolean crowd, List<TrackMask> masks, long parent) {

        /** One that is no crowd and has no parent. */
        public LabelledTrack(long id, int category, double score, List<TrackMask> masks) {
            this(id, category, score, /* crowd= */ false, masks, 0);
        }

        /** The track in some frames; empty if it has masks only in others. */
        public Optional<LabelledTrack> in(IntPredicate frames) {
            return masks.stream().allMatch(mask -> frames.test(mask.frame())) ? Optional.of(this) : only(frames);
        }

        /** The track in some frames, and without its parent, which may lie in others. Empty where it has no mask in them. */
        Optional<LabelledTrack> only(IntPredicate frames) {
            List<TrackMask> some =
                    masks.stream().filter(mask -> frames.test(mask.frame())).toList();
            return some.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new LabelledTrack(id, category, score, crowd, some, 0));
        }
    }

    /** Kinds of objects; a single one where the dataset tells none apart. */
    default List<VisFile.Category> categories() {
        return List.of(VisFile.FOREGROUND);
    }

    default Map<Integer, String> categoryNames() {
        return categories().stream().collect(Collectors.toMap(VisFile.Category::id, VisFile.Category::name));
    }

    /** Like {@link #categoryNames}, but empty where the dataset tells no kinds apart. */
    default Map<Integer, String> classNames() {
        return categories().equals(List.of(VisFile.FOREGROUND)) ? Map.of() : categoryNames();
    }

    /** The model that gave the tracks their classes, where FlowCut named them. */
    default Optional<String> namedBy() {
        return Optional.empty();
    }

    /** The ids of the tracks of a video whose class a person gave in FlowCut's labels. */
    default Set<Long> namedByPeople(LabelledVideo video) {
        return Set.of();
    }

    /** The ids of the tracks of a video that a person checked in FlowCut's labels. The masks that they gave or accepted have the score 1. */
    default Set<Long> checked(LabelledVideo video) {
        return Set.of();
    }

    /** Those of them that an earlier release wrote, in which all masks have the score 1. */
    default Set<Long> checkedAsWhole(LabelledVideo video) {
        return Set.of();
    }

    List<LabelledVideo> videos();

    /** Names of a video's frames with their endings, relative to the folder of all videos. */
    List<String> frameNames(LabelledVideo video);

    /** The frames that the dataset's own files list, which hold all masks of the video. They leave out the frames around a clip. */
    default FrameRange listed(LabelledVideo video) {
        return new FrameRange(0, video.frames());
    }

    /** The frames and pixels that were looked at. */
    default Coverage coverage(LabelledVideo video) {
        return Coverage.all(video.frames());
    }

    /** The frames that have labels, ascending. An export of images leaves the others out: their objects would pass for background. */
    default int[] labelledFrames(LabelledVideo video) {
        return coverage(video).frames().frames().toArray();
    }

    /** The labelled frames in which some object has a mask, ascending. */
    default IntStream framesWithObjects(LabelledVideo video) {
        BitSet frames = new BitSet();
        tracks(
                video,
                track -> track.masks().stream()
                        .filter(mask -> mask.mask().area() > 0)
                        .forEach(mask -> frames.set(mask.frame())));
        return IntStream.of(labelledFrames(video)).filter(frames::get);
    }

    /** The frames in which a person says that no object is missing. */
    default List<FrameRange> complete(LabelledVideo video) {
        return List.of();
    }

    /** The sequences of labelled frames through which each object keeps its track. They may overlap. */
    default List<List<Integer>> clips(LabelledVideo video) {
        return List.of(Ints.asList(labelledFrames(video)));
    }

    /** Whether {@code dataset assemble} made it. It then has a split, and its crowds are doubtful pseudo-labels. */
    default boolean isAssembled() {
        return false;
    }

    /** Whether an assembled dataset keeps a video for validation. */
    default boolean validates(LabelledVideo video) {
        return false;
    }

    /** The file or folder that a video's frames come from, with its digest and the fingerprint of its frames, which may be empty. */
    record Recording(String uri, String digest, String fingerprint) {}

    /** Empty unless the dataset itself knows the place of a video. */
    default Optional<Recording> recording(LabelledVideo video) {
        return Optional.empty();
    }

    /** Opens a video, where the dataset itself knows its place. */
    default Optional<FrameSource> open(LabelledVideo video) {
        return Optional.empty();
    }

    /** The image of a frame; empty where the dataset is without. */
    Optional<Path> image(LabelledVideo video, int frame);

    /** The objects of a video in the order of the dataset. Each is read when it is reached, so only one need be in memory. */
    Iterable<LabelledTrack> eachTrack(LabelledVideo video);

    default void tracks(LabelledVideo video, Consumer<LabelledTrack> consumer) {
        eachTrack(video).forEach(consumer);
    }

    default List<LabelledTrack> tracks(LabelledVideo video) {
        return Lists.newArrayList(eachTrack(video));
    }
}
