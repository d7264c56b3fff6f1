package io.flowcut.activities.corrections;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.labels.CvatShape;
import io.flowcut.activities.formats.labels.CvatShape.Polygon;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The present tracks of a video, and the polygons that export writes of them, by which untouched masks are known again. */
final class KnownTracks {
    /** So many keyframes of a track tell whether it is of a video. */
    private static final int ENOUGH = 16;

    /** CVAT keeps two decimals of a corner. */
    private static final double ROUNDING = 0.005;

    /**
     * A mask that was exported.
     *
     * @param track its number; below 0 for one that corrections have removed or replaced, which a file from before them still shows
     * @param mask all of it, also where a higher layer hides it
     */
    record Known(int track, Rle mask) {}

    /** What a task had of a mask: all of it, or what was visible when it was exported. */
    private record Exported(Known known, Rle shown, Supplier<double[]> outline) {
        /** The outline is traced only for a polygon within the mask's box, which spares nearly all other masks of the frame. */
        boolean hasOutline(double[] corners) {
            Box box = shown.box();
            for (int i = 0; i + 1 < corners.length; i += 2) {
                if (Math.rint(corners[i]) < box.left()
                        || Math.rint(corners[i]) > box.right()
                        || Math.rint(corners[i + 1]) < box.top()
                        || Math.rint(corners[i + 1]) > box.bottom()) {
                    return false;
                }
            }
            double[] own = outline.get();
            return own.length == corners.length
                    && IntStream.range(0, own.length).allMatch(i -> Math.abs(own[i] - corners[i]) < ROUNDING);
        }
    }

    private final VideoTracks video;
    private final List<List<TrackMask>> removed;
    private final Map<Integer, Track> tracks = new TreeMap<>();
    private final Map<Integer, List<Exported>> masks = new HashMap<>();

    /** By number, what is seen of the tracks. */
    private final Map<Integer, List<TrackMask>> visible = new HashMap<>();

    /** @param video as it was found, without corrections */
    KnownTracks(VideoTracks video, Corrections stored) {
        this.video = video;
        Corrections corrections = stored.on(video.tracks());
        List<Track> merged = corrections.merge(video.tracks());
        new Occlusion(corrections.tracks()).process(merged).forEach(track -> visible.put(track.id(), track.masks()));
        Set<List<TrackMask>> present = Sets.newIdentityHashSet();
        merged.forEach(track -> present.add(track.masks()));
        removed = new ArrayList<>(ComputedList.of(video.tracks(), Track::masks));
        removed.removeIf(present::contains);
        removed.addAll(0, corrections.removed());
        for (int i = 0; i < removed.size(); i++) {
            for (TrackMask mask : removed.get(i)) {
                add(mask.frame(), new Known(-1 - i, mask.mask()), mask.mask());
            }
        }
        for (Track track : merged) {
            tracks.put(track.id(), track);
            for (TrackMask mask : track.masks()) {
                Known known = new Known(track.id(), mask.mask());
                add(mask.frame(), known, mask.mask());
                Optional<Rle> part = seen(track.id(), mask.frame()).filter(seen -> !seen.equals(mask.mask()));
                part.ifPresent(shown -> add(mask.frame(), known, shown));
            }
        }
    }

    private void add(int frame, Known known, Rle shown) {
        if (shown.area() > 0) {
            masks.computeIfAbsent(frame, first -> new ArrayList<>())
                    .add(new Exported(known, shown, Suppliers.memoize(() -> Outline.of(shown))));
        }
    }

    /** All masks of the track of a known one. */
    List<TrackMask> masks(Known known) {
        return known.track() < 0
                ? removed.get(-1 - known.track())
                : Objects.requireNonNull(tracks.get(known.track())).masks();
    }

    /** By number. */
    Map<Integer, Track> tracks() {
        return tracks;
    }

    /** Whether other tracks hide all of a track's mask, so that no export has it. */
    boolean isHidden(int track, int frame) {
        return seen(track, frame).isEmpty();
    }

    /** The masks of a track without what other tracks hide, as an export has them. */
    List<TrackMask> visible(int track) {
        return visible.getOrDefault(track, List.of());
    }

    /** Another state of the same video. It also knows the masks of this one, so that they stay exact in a file that has them. */
    KnownTracks inState(List<Track> state) {
        List<List<TrackMask>> others = new ArrayList<>(removed);
        others.addAll(visible.values());
        Set<String> all =
                state.stream().map(track -> Corrections.digest(track.masks())).collect(Collectors.toSet());
        return new KnownTracks(
                new VideoTracks(video.videoId(), video.frames(), video.width(), video.height(), state),
                new Corrections(List.of(), others, all));
    }

    private Optional<Rle> seen(int track, int frame) {
        return TrackMask.at(visible(track), frame).map(TrackMask::mask);
    }

    /** The mask that a shape stands for when nobody touched it. Of equal ones, a present track comes before a removed one. */
    Optional<Known> find(int frame, CvatShape shape) {
        return shape.area() instanceof Polygon polygon
                ? masks.getOrDefault(frame, List.of()).reversed().stream()
                        .filter(mask -> mask.hasOutline(polygon.corners()))
                        .findFirst()
                        .map(Exported::known)
                : Optional.empty();
    }

    /**
     * How well the numbered polygons of a task lie on these tracks, as their mean IoU with the nearest mask: about 1 for an export of them, and
     * not much less for other labels of the same video. Empty where the task has none.
     */
    OptionalDouble agreement(CvatTask task) {
        return numbered(task)
                .flatMap(track -> keyframes(track).entrySet().stream().limit(ENOUGH))
                .mapToDouble(shape -> bestIou(shape.getKey(), filled(shape.getValue())))
                .average();
    }

    private double bestIou(int frame, Rle drawn) {
        List<Exported> present = masks.getOrDefault(frame, List.of());
        return present.stream().mapToDouble(one -> one.shown().iou(drawn)).max().orElse(0);
    }

    Rle filled(CvatShape shape) {
        return shape.area().mask(video.width(), video.height());
    }

    /** Whether a task was made of these very tracks: one of its own has their polygons, and no more that FlowCut wrote of other labels. */
    boolean areIn(CvatTask task) {
        return task.tracks().stream().anyMatch(track -> {
            Map<Integer, CvatShape> keyframes = keyframes(track);
            int all = keyframes.size();
            keyframes
                    .entrySet()
                    .removeIf(one -> find(one.getKey(), one.getValue()).isPresent());
            Stream<CvatShape> others = keyframes.values().stream().filter(track::looksUntouched);
            return all - keyframes.size() >= Math.max(1, others.count());
        });
    }

    /** Whether a task has FlowCut's numbers, but is of other labels: of another video, or from before it was labelled again. */
    boolean areForeignTo(CvatTask task) {
        return numbered(task).findAny().isPresent() && !areIn(task);
    }

    /** The tracks of a task that FlowCut wrote; parts that a person drew and grouped have a number too, but other corners. */
    private Stream<CvatTrack> numbered(CvatTask task) {
        Predicate<CvatShape> written = shape -> shape.area() instanceof Polygon polygon && polygon.isOnHalfPixels();
        return task.tracks().stream()
                .filter(track ->
                        track.group() > 0 && keyframes(track).values().stream().anyMatch(written));
    }

    private static Map<Integer, CvatShape> keyframes(CvatTrack track) {
        Map<Integer, CvatShape> keyframes = new TreeMap<>(track.shapes());
        keyframes.values().removeIf(shape -> !shape.keyframe() || shape.outside());
        return keyframes;
    }
}
