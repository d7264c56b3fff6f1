package io.flowcut.activities.corrections;

import com.google.common.collect.Sets;
import io.flowcut.activities.corrections.KnownTracks.Known;
import io.flowcut.activities.formats.labels.CvatFrames;
import io.flowcut.activities.formats.labels.CvatShape;
import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An object as a task of CVAT has it: a track, or all tracks of a group. A polygon that comes back as it went out stands for the mask that it
 * was made of, and so do the frames between two such keyframes; every other shape is filled.
 *
 * @param tracks what it is made of
 * @param masks by frame
 * @param known how many untouched masks it has of each track, by the numbers of {@link Known}
 */
record CvatObject(List<CvatTrack> tracks, NavigableMap<Integer, Rle> masks, Map<Integer, Integer> known) {
    /** What a task does not show at all. */
    static final CvatObject NOWHERE = new CvatObject(List.of(), new TreeMap<>(), Map.of());

    /**
     * The object that some tracks are. They are parts, which add up, or pieces of a track that CVAT cut at the border of two jobs. Where both
     * pieces show a frame, the one that a person corrected counts.
     */
    static CvatObject of(List<CvatTrack> group, CvatFrames frames, KnownTracks present) {
        Map<Integer, Integer> known = new TreeMap<>();
        Set<Rle> untouched = Sets.newIdentityHashSet();
        List<Map<Integer, Rle>> parts = new ArrayList<>();
        for (CvatTrack track : group) {
            Map<Integer, Rle> piece = new TreeMap<>();
            read(track, frames, present, piece::put, (frame, mask) -> {
                piece.put(frame, mask.mask());
                untouched.add(mask.mask());
                known.merge(mask.track(), 1, Integer::sum);
            });
            piece.values().removeIf(mask -> mask.area() == 0);
            BinaryOperator<Rle> corrected = (here, there) -> untouched.contains(here) == untouched.contains(there)
                    ? here.or(there)
                    : untouched.contains(here) ? there : here;
            Optional<Map<Integer, Rle>> part =
                    parts.stream().filter(one -> Pieces.fit(one, piece)).findFirst();
            part.ifPresentOrElse(
                    one -> piece.forEach((frame, mask) -> one.merge(frame, mask, corrected)), () -> parts.add(piece));
        }
        NavigableMap<Integer, Rle> masks = new TreeMap<>();
        parts.forEach(part -> part.forEach((frame, mask) -> masks.merge(frame, mask, Rle::or)));
        return new CvatObject(group, masks, known);
    }

    /** Tells of the mask of a track in each frame: one that was drawn, or one that nobody touched. */
    private static void read(
            CvatTrack track,
            CvatFrames frames,
            KnownTracks present,
            BiConsumer<Integer, Rle> drawn,
            BiConsumer<Integer, Known> untouched) {
        NavigableMap<Integer, CvatShape> shapes = track.shapes();
        NavigableMap<Integer, Optional<Known>> keyframes = new TreeMap<>();
        shapes.forEach((frame, shape) -> {
            if (shape.keyframe() || frame.equals(shapes.firstKey())) {
                keyframes.put(frame, shape.outside() ? Optional.empty() : present.find(frame, shape));
            }
        });
        keyframes.forEach((frame, here) -> {
            Map.Entry<Integer, Optional<Known>> next = keyframes.higherEntry(frame);
            int end = next == null ? Math.max((int) frames.last(), shapes.lastKey()) + 1 : next.getKey();
            NavigableMap<Integer, CvatShape> span = shapes.subMap(frame, true, end, false);
            boolean goesOn = next != null && next.getValue().map(Known::track).equals(here.map(Known::track));
            boolean ends =
                    next == null || Objects.requireNonNull(shapes.get(end)).outside();
            // A keyframe goes with a deleted frame, and CVAT repeats the one before it.
            boolean lostKeyframe = ends && span.size() > 1 && span.size() < Math.floorDiv(end - frame, frames.step());
            if (here.isPresent() && (goesOn || lostKeyframe)) {
                int id = here.get().track();
                List<TrackMask> all = present.masks(here.get());
                for (TrackMask mask : all.subList(TrackMask.before(all, frame), TrackMask.before(all, end))) {
                    untouched.accept(mask.frame(), new Known(id, mask.mask()));
                }
                return;
            }
            span.forEach((at, shape) -> {
                if (at.equals(frame) && here.isPresent()) {
                    untouched.accept(frame, here.get());
                } else if (!shape.outside()) {
                    drawn.accept(at, present.filled(shape));
                }
            });
        });
    }

    /** In how many keyframes it has exactly the mask of a track. */
    long keyframesOf(Track track) {
        return track.masks().stream()
                .filter(mask -> Objects.equals(mask.mask(), masks.get(mask.frame())))
                .filter(mask -> before(mask.frame())
                        .anyMatch(shape -> shape.getKey() == mask.frame()
                                && shape.getValue().keyframe()))
                .count();
    }

    /** Its class, as far as a person gave one; they all agree. */
    String label() {
        return tracks.get(0).label();
    }

    /** Its layer in the frames where that is not 0; of parts, that of the one in front. */
    Map<Integer, Integer> layers() {
        Map<Integer, Integer> layers = new TreeMap<>();
        for (int frame : masks.keySet()) {
            before(frame)
                    .filter(shape -> !shape.getValue().outside())
                    .mapToInt(shape -> shape.getValue().layer())
                    .max()
                    .ifPresent(layer -> layers.put(frame, layer));
        }
        layers.values().removeIf(layer -> layer == 0);
        return layers;
    }

    /** The last shape of each of its tracks up to a frame. */
    Stream<Map.Entry<Integer, CvatShape>> before(int frame) {
        return tracks.stream().flatMap(track -> Stream.ofNullable(track.shapes().floorEntry(frame)));
    }

    /** Whether it is a track that FlowCut wrote and nobody touched, going by its polygons alone. */
    boolean looksUntouched() {
        Predicate<CvatTrack> untouched = piece ->
                piece.shapes().values().stream().filter(CvatShape::keyframe).allMatch(piece::looksUntouched);
        return tracks.get(0).group() > 0 && tracks.stream().allMatch(untouched);
    }
}
