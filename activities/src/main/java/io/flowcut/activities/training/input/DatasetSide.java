package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.workflows.error.FlowCutException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The segments with objects of one side of the split: {@code train.json} or {@code val.json}. Masks are read when asked for. In datasets of
 * earlier releases, a segment lacks the objects that moved too far between its frames.
 */
public final class DatasetSide extends AbstractList<Example> {

    /** Masks of this IoU in two segments show one object. They differ where a video was labelled more than once. */
    public static final double SAME = 0.5;

    private final VisFile file;
    private final Map<String, DatasetVideo> videos;
    private final Map<Long, List<VisFile.Entry>> objects;
    private final List<VisFile.Video> segments;

    /** For each complete frame of a video, the most objects that one of its segments has. */
    private final Map<Place, Integer> fullest = new HashMap<>();

    private record Place(String video, int frame) {}

    DatasetSide(VisFile file, Map<String, DatasetVideo> videos) {
        this.file = file;
        this.videos = videos;
        objects = file.byVideo();
        segments = file.videos().values().stream()
                .filter(entry -> objects.containsKey(entry.id()))
                .toList();
        segments.forEach(entry -> file.origin(entry).ifPresent(origin -> count(entry, origin)));
    }

    private void count(VisFile.Video entry, VisFile.Origin origin) {
        DatasetVideo video = videos.get(origin.videoId());
        if (video != null && video.isComplete(origin.frames())) {
            int count = objects.getOrDefault(entry.id(), List.of()).size();
            origin.frames().forEach(frame -> fullest.merge(new Place(video.name(), frame), count, Math::max));
        }
    }

    @Override
    public int size() {
        return segments.size();
    }

    /** @throws FlowCutException of type BadInput when it is not one of the dataset's videos, or an object is not seen in every frame */
    @Override
    public Example get(int index) {
        VisFile.Video entry = segments.get(index);
        VisFile.Origin origin = origin(index);
        DatasetVideo video = videos.get(origin.videoId());
        if (video == null) {
            throw malformed(entry, ".source_video: videos.jsonl has no " + origin.videoId());
        }
        if (video.width() != entry.width() || video.height() != entry.height()) {
            String size = entry.width() + "x" + entry.height();
            throw malformed(entry, ": " + size + ", but the video has " + video.width() + "x" + video.height());
        }
        List<Integer> frames = origin.frames();
        for (int frame : frames) {
            if (frame >= video.frames()) {
                throw malformed(entry, ".frames: " + frame + ", but the video has " + video.frames());
            }
        }
        List<SegmentObject> found = new ArrayList<>();
        for (VisFile.Entry object : objects.getOrDefault(entry.id(), List.of())) {
            List<Optional<Rle>> masks = file.masks(object, entry);
            if (masks.contains(Optional.empty())) {
                throw badInput(file, "annotations[" + object.index() + "]: no mask in one of the segment's frames");
            }
            VisFile.Category category = Objects.requireNonNull(file.categories().get(object.categoryId()));
            found.add(new SegmentObject(object.score(), ComputedList.of(masks, Optional::get), category.name()));
        }
        boolean complete = video.isComplete(frames);
        for (int frame : frames) {
            complete &= found.size() == fullest.getOrDefault(new Place(video.name(), frame), 0);
        }
        return new Example(video, frames, found, complete);
    }

    /** Each labelled frame once, with the objects of all segments that hold it; a model would learn those that one lacks as background. */
    List<Example> singleFrames() {
        Map<Place, List<Integer>> indices = new LinkedHashMap<>();
        for (int index = 0; index < size(); index++) {
            VisFile.Origin origin = origin(index);
            for (int frame : new LinkedHashSet<>(origin.frames())) {
                indices.computeIfAbsent(new Place(origin.videoId(), frame), any -> new ArrayList<>())
                        .add(index);
            }
        }
        return ComputedList.of(
                List.copyOf(indices.entrySet()), one -> merged(one.getKey().frame(), one.getValue()));
    }

    private Example merged(int frame, List<Integer> indices) {
        List<Example> holding = indices.stream().map(this::get).toList();
        List<Found> found = new ArrayList<>();
        for (Example segment : holding) {
            Example part = segment.part(segment.frames().indexOf(frame), 1);
            int first = found.size();
            part.objects().forEach(object -> found.add(new Found(first, object)));
        }
        found.sort(Comparator.comparingDouble(one -> -one.object().score()));
        Stream<SegmentObject> distinct =
                Suppression.greedy(found, Found::repeats).map(Found::object);
        DatasetVideo video = holding.get(0).video();
        return new Example(video, List.of(frame), distinct.toList(), video.isComplete(List.of(frame)));
    }

    /** @param segment the same number for the objects of one segment, which are different ones however much they overlap */
    private record Found(int segment, SegmentObject object) {

        boolean repeats(Found other) {
            return segment != other.segment
                    && object.masks().get(0).iou(other.object.masks().get(0)) > SAME;
        }
    }

    /** The names of the classes, in the order of their numbers. */
    public List<String> classes() {
        return file.categories().values().stream()
                .map(VisFile.Category::name)
                .distinct()
                .toList();
    }

    /** The video and the frames of a segment, without reading its masks. */
    public VisFile.Origin origin(int index) {
        VisFile.Video entry = segments.get(index);
        if (entry.length() < 2) {
            throw malformed(entry, ": a segment needs two frames");
        }
        String absent = ": no source_video; expected what flowcut dataset assemble writes";
        return file.origin(entry).orElseThrow(() -> malformed(entry, absent));
    }

    private FlowCutException malformed(VisFile.Video entry, String cause) {
        return badInput(file, "videos[" + entry.index() + "]" + cause);
    }
}
