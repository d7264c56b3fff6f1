package io.flowcut.activities.corrections;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Edits of the tracks of one video, which end as the corrections that the same work in CVAT would give: an edited track is checked, with the
 * class that it showed. Every method throws a failure of type BadInput when it cannot be done. Not thread-safe.
 */
public final class TrackEdits {
    /** A mask that keeps less than this share when an object is taken out of it was that object. */
    private static final double SLIVER = 0.2;

    /** From this IoU on, a mask is still the one that a person saw. */
    private static final double SAME = 0.5;

    /** The tracks as they are now, by number. */
    private final Map<Integer, Track> tracks = new TreeMap<>();

    private final Map<Integer, CheckedTrack> checked = new TreeMap<>();
    private final List<List<TrackMask>> removed;

    private List<FrameRange> complete;

    /**
     * @param found the tracks of the labelling, without corrections
     * @param complete as {@link CompleteFrames} has them
     */
    public TrackEdits(List<Track> found, Corrections earlier, List<FrameRange> complete) {
        this.complete = complete;
        earlier.merge(found).forEach(track -> tracks.put(track.id(), track));
        earlier.tracks().forEach(one -> checked.put(one.track().id(), one));
        removed = new ArrayList<>(earlier.removed());
    }

    /** Says that a track and its class are right. */
    public void accept(int id) {
        name(id, track(id).className());
    }

    public void name(int id, String category) {
        put(id, masks(id), category, layers(id));
    }

    public void delete(int id) {
        removed.add(track(id).masks());
        tracks.remove(id);
        checked.remove(id);
    }

    /** Makes one track of several, with the first one's number and the first class among them. Masks of one frame are united. */
    public void join(List<Integer> ids) {
        if (Set.copyOf(ids).size() != ids.size() || ids.size() < 2) {
            throw badInput("join", "it takes two or more tracks of one video");
        }
        NavigableMap<Integer, Rle> masks = new TreeMap<>();
        Map<Integer, Integer> layers = new HashMap<>();
        String category = Corrections.OBJECT;
        for (int id : ids) {
            masks(id).forEach((frame, mask) -> masks.merge(frame, mask, Rle::or));
            layers(id).forEach((frame, layer) -> layers.merge(frame, layer, Math::max));
            category = category.equals(Corrections.OBJECT) ? track(id).className() : category;
            delete(id);
        }
        put(ids.get(0), masks, category, layers);
    }

    /** Makes a new track of the masks from a frame on. */
    public void split(int id, int frame) {
        NavigableMap<Integer, Rle> masks = masks(id);
        if (frame <= masks.firstKey() || frame > masks.lastKey()) {
            throw badInput("track " + id, "it is not seen on both sides of this frame");
        }
        put(free(), masks.tailMap(frame, true), track(id).className(), layers(id));
        reshape(id, masks.headMap(frame, false));
    }

    /** Gives each of two tracks the masks of the other from a frame on. The classes stay with the numbers. */
    public void swap(List<Integer> ids, int frame) {
        if (ids.size() != 2 || ids.get(0).equals(ids.get(1))) {
            throw badInput("swap", "it takes two tracks of one video");
        }
        List<NavigableMap<Integer, Rle>> masks = ids.stream().map(this::masks).toList();
        if (masks.stream().allMatch(one -> one.firstKey() >= frame)
                || masks.stream().allMatch(one -> one.lastKey() < frame)) {
            throw badInput("swap", "the tracks are not seen on both sides of this frame");
        }
        List<Map<Integer, Integer>> layers = ids.stream().map(this::layers).toList();
        for (int own = 0; own < 2; own++) {
            NavigableMap<Integer, Rle> mixed = swapped(masks.get(own), masks.get(1 - own), frame);
            reshape(ids.get(own), mixed, swapped(layers.get(own), layers.get(1 - own), frame));
        }
    }

    private static <T> NavigableMap<Integer, T> swapped(Map<Integer, T> own, Map<Integer, T> other, int frame) {
        NavigableMap<Integer, T> both = new TreeMap<>(new TreeMap<>(own).headMap(frame));
        both.putAll(new TreeMap<>(other).tailMap(frame));
        return both;
    }

    /** Removes the masks from the frame {@code first} to before {@code end}. */
    public void cut(int id, int first, int end) {
        NavigableMap<Integer, Rle> masks = masks(id);
        if (!masks.keySet().removeIf(frame -> first <= frame && frame < end)) {
            throw badInput("track " + id, "it has no mask in these frames");
        }
        reshape(id, masks);
    }

    /** Gives a track other masks in some frames; an empty one ends it there. */
    public void mend(int id, Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = masks(id);
        masks.putAll(drawn);
        reshape(id, visible(masks));
    }

    /** Adds a track, and returns its number. */
    public int add(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = visible(drawn);
        if (masks.isEmpty()) {
            throw badInput("the new track", "it has no mask");
        }
        int id = free();
        put(id, masks, Corrections.OBJECT, Map.of());
        return id;
    }

    /** Adds a track whose pixels another one loses, and returns its number. */
    public int takeOut(int from, Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = masks(from);
        int id = add(drawn);
        drawn.forEach((frame, object) -> masks.computeIfPresent(frame, (key, mask) -> {
            Rle rest = mask.without(object);
            return rest.area() < SLIVER * mask.area() ? null : rest;
        }));
        reshape(from, masks);
        return id;
    }

    /** Says that no object is missing in some frames. The tracks that are seen there are accepted, so that they outlast another labelling. */
    public void markComplete(FrameRange frames) {
        complete = FrameRanges.with(complete, List.of(frames));
        for (Track track : List.copyOf(tracks.values())) {
            boolean seen =
                    TrackMask.before(track.masks(), frames.first()) < TrackMask.before(track.masks(), frames.end());
            if (seen && !checked.containsKey(track.id())) {
                accept(track.id());
            }
        }
    }

    public void markIncomplete(List<FrameRange> frames) {
        complete = FrameRanges.without(complete, frames);
    }

    public List<FrameRange> complete() {
        return complete;
    }

    /** The track that has a mask now. That of the expected number only needs to hold most of it, since others may hide a part. */
    public Optional<Integer> showing(TrackMask seen, int expected) {
        Map<Integer, Rle> present = new TreeMap<>();
        new MasksByFrame<>(List.copyOf(tracks.values()), Track::masks)
                .at(seen.frame())
                .forEach(one -> present.put(one.track().id(), one.mask().mask()));
        return present.containsKey(expected) && seen.mask().liesMostlyIn(present.get(expected))
                ? Optional.of(expected)
                : present.entrySet().stream()
                        .filter(one -> one.getValue().iou(seen.mask()) > SAME)
                        .max(Comparator.comparingDouble(one -> one.getValue().iou(seen.mask())))
                        .map(Map.Entry::getKey);
    }

    /** The checked track that has these masks and no others. */
    public Optional<Integer> withExactly(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = visible(drawn);
        return checked.keySet().stream().filter(id -> masks(id).equals(masks)).findFirst();
    }

    /** All other tracks count as seen and left, so that none of them gives way to an edited track that it overlaps. */
    public Corrections corrections() {
        Set<String> left = tracks.values().stream()
                .filter(track -> !checked.containsKey(track.id()))
                .map(track -> Corrections.digest(track.masks()))
                .collect(Collectors.toSet());
        return new Corrections(List.copyOf(checked.values()), List.copyOf(removed), left);
    }

    private static NavigableMap<Integer, Rle> visible(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = new TreeMap<>(drawn);
        masks.values().removeIf(mask -> mask.area() == 0);
        return masks;
    }

    private void reshape(int id, NavigableMap<Integer, Rle> masks) {
        reshape(id, masks, layers(id));
    }

    private void reshape(int id, NavigableMap<Integer, Rle> masks, Map<Integer, Integer> layers) {
        String category = track(id).className();
        delete(id);
        if (!masks.isEmpty()) {
            put(id, masks, category, layers);
        }
    }

    private void put(int id, NavigableMap<Integer, Rle> masks, String category, Map<Integer, Integer> layers) {
        Map<Integer, Integer> own = new HashMap<>(layers);
        own.keySet().retainAll(masks.keySet());
        CheckedTrack now = CheckedTrack.of(id, masks, category, own);
        checked.put(id, now);
        tracks.put(id, now.named());
    }

    private int free() {
        return Corrections.free(new HashSet<>(tracks.keySet()));
    }

    private Track track(int id) {
        return Optional.ofNullable(tracks.get(id)).orElseThrow(() -> badInput("track " + id, "there is none"));
    }

    private NavigableMap<Integer, Rle> masks(int id) {
        return Pieces.byFrame(track(id).masks());
    }

    private Map<Integer, Integer> layers(int id) {
        return Optional.ofNullable(checked.get(id)).map(CheckedTrack::layers).orElse(Map.of());
    }
}
