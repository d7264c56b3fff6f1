package io.flowcut.activities.corrections;

import io.flowcut.activities.formats.labels.CvatFrames;
import io.flowcut.activities.formats.labels.CvatShape;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.track.VideoTracks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out which objects of a task are which tracks of one state of its video, and what the task has made of these. */
final class CvatMatching {
    private final CvatTask task;
    private final KnownTracks present;
    private final CvatFrames frames;

    /** How many tracks have a shape in a frame, for the frames where any has. */
    private final NavigableMap<Integer, Integer> shapes = new TreeMap<>();

    private final Map<Integer, Track> unmatched;
    private final IdentityHashMap<CvatObject, Track> matched = new IdentityHashMap<>();

    CvatMatching(CvatTask task, VideoTracks video, KnownTracks present) {
        this.task = task;
        this.present = present;
        frames = task.frames(video);
        task.tracks().forEach(track -> track.shapes().keySet().forEach(frame -> shapes.merge(frame, 1, Integer::sum)));
        unmatched = new TreeMap<>(present.tracks());
    }

    /**
     * An object after the corrections.
     *
     * @param label its label in CVAT; empty where the task does not show it
     * @param before the present track that it was
     * @param masks in the order of their frames; none when it was deleted
     * @param layers by frame, where it is not 0
     */
    record Match(
            Optional<String> label, Optional<Track> before, Map<Integer, Rle> masks, Map<Integer, Integer> layers) {

        boolean keepsMasks() {
            return before.filter(track -> Pieces.areEqual(track.masks(), masks)).isPresent();
        }
    }

    /**
     * The objects of the task. Tracks with one number are one object, as grouping means in CVAT's exports of instances, unless people gave them
     * different classes: a rider and a horse stay two.
     */
    List<CvatObject> objects() {
        Map<Object, List<CvatTrack>> groups = new LinkedHashMap<>();
        for (CvatTrack track : task.tracks()) {
            if (!track.shapes().isEmpty()) {
                String category = CvatImport.category(track.label());
                Object key = track.group() == 0 ? groups.size() : List.of(track.group(), category);
                groups.computeIfAbsent(key, first -> new ArrayList<>()).add(track);
            }
        }
        return groups.values().stream()
                .map(group -> CvatObject.of(group, frames, present))
                .toList();
    }

    /**
     * Some objects of the task, and those present tracks that they lack. Called once.
     *
     * @param foreign whether the task was made of other labels of the video, so that its numbers say nothing, and nobody took away what it lacks
     */
    List<Match> process(List<CvatObject> objects, boolean foreign) {
        Collection<Track> free = unmatched.values();
        // What was drawn has no number, and comes back with every further export of the task.
        match(objects, one -> free.stream().filter(track -> Pieces.areEqual(track.masks(), one.masks())));
        if (foreign) {
            match(objects, one -> free.stream().filter(track -> Pieces.overlap(one.masks(), track.masks())));
        } else {
            match(objects, one -> numbered(one).filter(track -> one.known().containsKey(track.id())));
            // Who merges, splits or groups tracks in CVAT takes their number away; corrections may give it to another.
            match(objects, this::mostlyKnown);
            match(objects, one -> free.stream().filter(track -> one.keyframesOf(track) > 0));
            match(objects, this::numbered);
        }
        List<Match> matches = new ArrayList<>();
        for (CvatObject object : objects) {
            Optional<Track> before = Optional.ofNullable(matched.get(object));
            NavigableMap<Integer, Rle> masks =
                    before.map(track -> completed(object, track)).orElse(object.masks());
            matches.add(new Match(Optional.of(object.label()), before, masks, object.layers()));
        }
        // What cannot be read takes nothing away.
        Set<Integer> unread = task.tracks().stream()
                .filter(track -> track.shapes().isEmpty())
                .map(CvatTrack::group)
                .collect(Collectors.toSet());
        for (Track track : unmatched.values()) {
            boolean unseen = foreign
                    || unread.contains(track.id())
                    || track.masks().stream().allMatch(mask -> present.isHidden(track.id(), mask.frame()));
            Map<Integer, Rle> masks = unseen ? Pieces.byFrame(track.masks()) : completed(CvatObject.NOWHERE, track);
            matches.add(new Match(Optional.empty(), Optional.of(track), masks, Map.of()));
        }
        return matches;
    }

    /** How many keyframes {@link #process} found unchanged. */
    long unchangedKeyframes() {
        return matched.entrySet().stream()
                .mapToLong(pair -> pair.getKey().keyframesOf(pair.getValue()))
                .sum();
    }

    /** Gives each object that has no track yet the first of its candidates. */
    private void match(List<CvatObject> objects, Function<CvatObject, Stream<Track>> candidates) {
        for (CvatObject object : objects) {
            if (!matched.containsKey(object)) {
                candidates.apply(object).findFirst().ifPresent(track -> {
                    matched.put(object, track);
                    unmatched.remove(track.id());
                });
            }
        }
    }

    /** The tracks of which an object has untouched masks, that with the most first. */
    private Stream<Track> mostlyKnown(CvatObject object) {
        return object.known().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .flatMap(known -> Stream.ofNullable(unmatched.get(known.getKey())));
    }

    private Stream<Track> numbered(CvatObject object) {
        return Stream.ofNullable(unmatched.get(object.tracks().get(0).group()));
    }

    /** The masks of an object, and those that it had in frames of which the task says nothing. */
    private NavigableMap<Integer, Rle> completed(CvatObject object, Track before) {
        NavigableMap<Integer, Rle> had = Pieces.byFrame(before.masks());
        NavigableMap<Integer, Rle> completed = new TreeMap<>(object.masks());
        had.forEach((frame, mask) -> {
            boolean hidden = !object.tracks().isEmpty() && present.isHidden(before.id(), frame);
            if (hidden || (frames.shows(frame) && isDeleted(frame, object, before.id(), had.keySet()))) {
                completed.putIfAbsent(frame, mask);
            }
        });
        had.forEach((frame, mask) -> {
            if (!frames.shows(frame) && !isGone(frame, had, completed)) {
                completed.putIfAbsent(frame, mask);
            }
        });
        return completed;
    }

    /**
     * Whether an object lacks a frame because the frame was deleted in CVAT. The export does not name such frames; it has no shapes on them,
     * whereas a track otherwise goes on until an outside shape ends it. A track whose first frames were deleted begins late, as one does whose
     * first keyframes a person removed; but then it counts as edited, and other tracks hardly begin late with it.
     */
    private boolean isDeleted(int frame, CvatObject object, int track, Set<Integer> had) {
        List<Map.Entry<Integer, CvatShape>> last = object.before(frame).toList();
        if (last.stream().anyMatch(shape -> shape.getKey() == frame)) {
            return false;
        }
        if (last.stream().anyMatch(shape -> !shape.getValue().outside())) {
            return true;
        }
        Map.Entry<Integer, Integer> next = shapes.ceilingEntry(frame);
        boolean endedByAPerson = last.stream().anyMatch(shape -> had.contains(shape.getKey()));
        return !endedByAPerson
                && object.known().containsKey(track)
                && next != null
                && next.getKey() > frame
                && object.masks().containsKey(next.getKey())
                && (next.getValue() > 1 || object.tracks().stream().allMatch(CvatTrack::uploaded));
    }

    /** Whether a person took an object away on both sides of a frame that the task steps over. */
    private boolean isGone(int frame, Map<Integer, Rle> had, Map<Integer, Rle> has) {
        if (!frames.stepsOver(frame)) {
            return false;
        }
        List<Integer> sides = List.of(frames.before(frame), frames.before(frame) + frames.step());
        return sides.stream().anyMatch(had::containsKey) && sides.stream().noneMatch(has::containsKey);
    }
}
