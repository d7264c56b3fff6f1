package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The segments of one side of the split: {@code train.json} or {@code val.json}. Masks are read when asked for. */
public final class DatasetSide {
    private final VisFile file;
    private final Map<String, DatasetVideo> videos;
    private final List<VisFile.Video> segments = new ArrayList<>();
    private final Map<Long, List<VisFile.Entry>> objects;

    /** For each complete frame of a video, the most objects that one of its segments has. */
    private final Map<List<Object>, Integer> fullest = new HashMap<>();

    DatasetSide(VisFile file, Map<String, DatasetVideo> videos) {
        this.file = file;
        this.videos = Map.copyOf(videos);
        objects = file.byVideo();
        for (VisFile.Video entry : file.videos().values()) {
            if (objects.containsKey(entry.id())) {
                segments.add(entry);
                file.origin(entry)
                        .filter(this::isInCompleteFrames)
                        .ifPresent(origin -> origin.frames()
                                .forEach(frame ->
                                        fullest.merge(List.of(origin.videoId(), frame), count(entry), Math::max)));
            }
        }
    }

    private boolean isInCompleteFrames(VisFile.Origin origin) {
        DatasetVideo video = videos.get(origin.videoId());
        return video != null && video.isComplete(origin.frames());
    }

    private int count(VisFile.Video entry) {
        return objects.getOrDefault(entry.id(), List.of()).size();
    }

    /** Whether a segment has all objects of complete frames. In datasets of earlier releases, it lacks those that moved too far. */
    boolean isComplete(int index) {
        VisFile.Origin origin = origin(index);
        return isInCompleteFrames(origin)
                && origin.frames().stream()
                        .allMatch(frame -> count(segments.get(index))
                                == fullest.getOrDefault(List.of(origin.videoId(), frame), 0));
    }

    /** Number of segments that hold an object. */
    public int size() {
        return segments.size();
    }

    /**
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it is not one of the dataset's videos,
     *     or an object is not seen in every frame
     */
    public LabelledSegment segment(int index) {
        VisFile.Video entry = segments.get(index);
        VisFile.Origin origin = origin(entry);
        DatasetVideo video = videos.get(origin.videoId());
        String place = "videos[" + entry.index() + "]";
        if (video == null) {
            throw badInput(file.toString(), place + ".source_video: videos.jsonl has no " + origin.videoId());
        }
        if (video.width() != entry.width() || video.height() != entry.height()) {
            throw badInput(
                    file.toString(),
                    place + ": " + entry.width() + "x" + entry.height() + ", but the video has " + video.width() + "x"
                            + video.height());
        }
        for (int frame : origin.frames()) {
            if (frame >= video.frames()) {
                throw badInput(file.toString(), place + ".frames: " + frame + ", but the video has " + video.frames());
            }
        }
        List<Segment.SegmentObject> found = new ArrayList<>();
        for (VisFile.Entry object : objects.getOrDefault(entry.id(), List.of())) {
            found.add(new Segment.SegmentObject(object.score(), masks(object, entry), className(object)));
        }
        return new LabelledSegment(video, new Segment(origin.frames(), found));
    }

    /** The names of the classes, in the order of their numbers. */
    public List<String> classes() {
        return file.categories().values().stream()
                .map(VisFile.Category::name)
                .distinct()
                .toList();
    }

    private String className(VisFile.Entry object) {
        return Objects.requireNonNull(file.categories().get(object.categoryId()))
                .name();
    }

    /** The video and the frames of a segment, without reading its masks. */
    public VisFile.Origin origin(int index) {
        return origin(segments.get(index));
    }

    private VisFile.Origin origin(VisFile.Video entry) {
        String place = "videos[" + entry.index() + "]";
        if (entry.length() < 2) {
            throw badInput(file.toString(), place + ": a segment needs two frames");
        }
        return file.origin(entry)
                .orElseThrow(() -> badInput(
                        file.toString(), place + ": no source_video; expected what flowcut dataset assemble writes"));
    }

    private List<Rle> masks(VisFile.Entry object, VisFile.Video entry) {
        List<Rle> masks = new ArrayList<>(entry.length());
        for (Optional<Rle> mask : file.masks(object, entry)) {
            masks.add(mask.orElseThrow(() -> badInput(
                    file.toString(), "annotations[" + object.index() + "]: no mask in one of the segment's frames")));
        }
        return masks;
    }

    /** A few frames of a video and the objects that are labelled in them. */
    public record LabelledSegment(DatasetVideo video, Segment segment) {}
}
