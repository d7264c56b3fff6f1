package io.flowcut.activities.corrections;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Sets;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collections;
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
 * class that it showed. A track stays open to the next labelling if it was marked in single frames, or if it is a trained model's and was only
 * named, accepted or corrected in single frames. Every method throws a failure of type BadInput when it cannot be done. Not thread-safe.
 */
public final class TrackEdits {
    /** A mask that keeps less than this share when an object is taken out of it was that object. */
    static final double SLIVER = 0.2;

    /** From this IoU on, a mask is still the one that a person saw. */
    private static final double SAME = 0.5;

    /** From this IoU on, a model's mask is of the object that a person marks. A mask of two or three objects reaches it. */
    private static final double MARKED = 0.3;

    /** The tracks as they are now, by number. */
    private final Map<Integer, Track> tracks = new TreeMap<>();

    private final Map<Integer, CheckedTrack> checked = new TreeMap<>();
    private final List<List<TrackMask>> removed = new ArrayList<>();

    private final List<Removal> removals = new ArrayList<>();
    private final List<Track> found;
    private final Finder finder;

    private final MaskMarks marks = new MaskMarks();

    private String labelling = "";
    private List<FrameRange> complete;

    /** What has found the tracks. A model's masks keep their scores until a person accepts them, while an edit accepts all others. */
    public enum Finder {
        DETECTOR,
        TRAINED_MODEL,
        OTHER
    }

    /**
     * @param found the tracks of the labelling, without corrections
     * @param complete as {@link CompleteFrames} has them
     */
    public TrackEdits(List<Track> found, Corrections stored, List<FrameRange> complete, Finder finder) {
        this.found = found;
        this.complete = complete;
        this.finder = finder;
        load(stored.on(found));
    }

    private void load(Corrections earlier) {
        tracks.clear();
        checked.clear();
        removed.clear();
        removals.clear();
        removals.addAll(earlier.removals());
        earlier.merge(found).forEach(track -> tracks.put(track.id(), track));
        earlier.tracks().forEach(one -> checked.put(one.id(), one));
        removed.addAll(earlier.removed());
    }

    /** Says that a track and its class are right. */
    public void accept(int id) {
        if (finder == Finder.DETECTOR && !isMarkedOnly(id)) {
            vouchForAll(id, track(id).className());
        } else {
            name(id, track(id).className());
        }
    }

    public void name(int id, String category) {
        if (isLearned() ? checked.containsKey(id) : isMarkedOnly(id)) {
            vouch(id, category, Map.of());
        } else if (isLearned()) {
            // The next model's track is known by this mask.
            TrackMask surest = Collections.max(track(id).masks(), Comparator.comparingDouble(TrackMask::score));
            vouch(id, category, Map.of(surest.frame(), surest.mask()));
        } else if (finder == Finder.DETECTOR) {
            put(id, masks(id), category, layers(id), /* open= */ false, origins(id));
        } else {
            vouchForAll(id, category);
        }
    }

    private void vouchForAll(int id, String category) {
        store(id, MaskMarks.accepted(track(id).masks()), category, layers(id), /* open= */ false, origins(id));
    }

    public void delete(int id) {
        remove(id, origins(id), /* deleted= */ true);
    }

    private void remove(int id, Set<String> madeOf, boolean deleted) {
        // A mark that is taken back says nothing against its object.
        boolean mark = isMarkedOnly(id);
        if (!mark) {
            removed.add(track(id).masks());
        }
        if (!mark || deleted) {
            removals.add(new Removal(
                    mark ? "" : Corrections.digest(track(id).masks()),
                    madeOf,
                    deleted,
                    deleted ? checked.get(id) : null));
        }
        tracks.remove(id);
        checked.remove(id);
    }

    private Set<String> origins(int id) {
        return Optional.ofNullable(checked.get(id))
                .map(CheckedTrack::origins)
                .orElseGet(() -> EditOrigins.found(track(id).masks()));
    }

    private Set<String> origins(List<Integer> ids) {
        return ids.stream().flatMap(id -> origins(id).stream()).collect(Collectors.toSet());
    }

    /** The tracks that {@link #restore} would remove, if that rests on a guess; else none. */
    public List<Track> removedOnAGuess(List<Integer> ids) {
        EditOrigins record = new EditOrigins(corrections(), found);
        Set<String> origins = record.of(ids);
        return EditOrigins.areUncertain(origins)
                ? record.madeOf(origins).stream().map(CheckedTrack::named).toList()
                : List.of();
    }

    /** Takes back all that people did to some tracks, and to those that these were joined with, split from or swapped with. */
    public void restore(List<Integer> ids) {
        Set<Integer> own = new HashSet<>(ids);
        own.retainAll(checked.keySet());
        if (own.isEmpty()) {
            throw badInput("restore", "nobody has corrected these tracks");
        }
        EditOrigins record = new EditOrigins(corrections(), found);
        takeBack(record.without(record.of(own)));
    }

    /** Brings back the tracks that people deleted. */
    public void restoreDeleted() {
        Corrections now = corrections();
        Corrections rest = new EditOrigins(now, found).withoutDeletions(tracks.keySet());
        if (rest.equals(now)) {
            throw badInput("restore", "this video has no deleted track");
        }
        takeBack(rest);
    }

    /** Nobody vouches for the frames of the tracks that change, so these are no longer complete. */
    private void takeBack(Corrections rest) {
        Set<Track> before = new HashSet<>(tracks.values());
        load(rest);
        markIncomplete(Sets.symmetricDifference(before, new HashSet<>(tracks.values())).stream()
                .map(Track::span)
                .toList());
    }

    /** Makes one track of several, with the first one's number and the first class among them. Masks of one frame are united. */
    public void join(List<Integer> ids) {
        if (Set.copyOf(ids).size() != ids.size() || ids.size() < 2) {
            throw badInput("join", "select two or more tracks of one video");
        }
        NavigableMap<Integer, Rle> masks = new TreeMap<>();
        Map<Integer, Integer> layers = new HashMap<>();
        String category = Corrections.OBJECT;
        Set<String> madeOf = origins(ids);
        boolean open = ids.stream().allMatch(this::isMarkedOnly);
        for (int id : ids) {
            masks(id).forEach((frame, mask) -> masks.merge(frame, mask, Rle::or));
            layers(id).forEach((frame, layer) -> layers.merge(frame, layer, Math::max));
            category = category.equals(Corrections.OBJECT) ? track(id).className() : category;
            remove(id, madeOf, /* deleted= */ false);
        }
        put(ids.get(0), masks, category, layers, open, madeOf);
    }

    /** Makes a new track of the masks from a frame on. */
    public void split(int id, int frame) {
        NavigableMap<Integer, Rle> masks = masks(id);
        if (frame <= masks.firstKey() || frame > masks.lastKey()) {
            throw badInput("track " + id, "it must be visible both before and after this frame");
        }
        put(free(), masks.tailMap(frame, true), track(id).className(), layers(id), /* open= */ false, origins(id));
        reshape(id, masks.headMap(frame, false), layers(id), origins(id));
    }

    /** Gives each of two tracks the masks of the other from a frame on. The classes stay with the numbers. */
    public void swap(List<Integer> ids, int frame) {
        if (ids.size() != 2 || ids.get(0).equals(ids.get(1))) {
            throw badInput("swap", "select two tracks of one video");
        }
        List<NavigableMap<Integer, Rle>> masks = ids.stream().map(this::masks).toList();
        if (masks.stream().allMatch(one -> one.firstKey() >= frame)
                || masks.stream().allMatch(one -> one.lastKey() < frame)) {
            throw badInput("swap", "the tracks must be visible both before and after this frame");
        }
        List<Map<Integer, Integer>> layers = ids.stream().map(this::layers).toList();
        Set<String> madeOf = origins(ids);
        for (int own = 0; own < 2; own++) {
            NavigableMap<Integer, Rle> mixed = swapped(masks.get(own), masks.get(1 - own), frame);
            reshape(ids.get(own), mixed, swapped(layers.get(own), layers.get(1 - own), frame), madeOf);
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
        if (masks.isEmpty()) {
            delete(id);
        } else {
            reshape(id, masks, layers(id), origins(id));
        }
    }

    /** Says that some masks of the next edit are interpolated. Nobody has seen them, so they are marked as filled in and do not get the score 1. */
    public void markFilled(Map<Integer, Rle> interpolated) {
        marks.keep(new MaskMarks()
                .on(interpolated).stream()
                        .map(mask -> MaskMarks.found(mask).filledIn())
                        .toList());
    }

    /** Gives a track other masks in some frames; an empty one ends it there. */
    public void fixMasks(int id, Map<Integer, Rle> drawn) {
        if (visible(drawn).isEmpty() && drawn.keySet().containsAll(masks(id).keySet())) {
            delete(id);
        } else {
            replaceMasks(id, drawn);
        }
    }

    private void replaceMasks(int id, Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = masks(id);
        // In a shorter track, the mask may be all that tells which found track it replaces.
        if (isOpen(id) && drawn.size() == 1 && visible(drawn).size() == 1 && (masks.size() > 3 || isMarkedOnly(id))) {
            vouch(id, track(id).className(), drawn);
        } else {
            masks.putAll(drawn);
            reshape(id, visible(masks), layers(id), origins(id));
        }
    }

    /** The track whose mask in a frame is replaced when a person marks its object again. */
    public Optional<Integer> markedAgain(int frame, Rle drawn) {
        return at(frame).stream()
                .filter(seen -> isLearned() || isOpen(seen.track().id()))
                .filter(seen -> seen.pixels().iou(drawn) >= (isOwn(seen) ? SAME : MARKED))
                .max(Comparator.comparingDouble(seen -> seen.pixels().iou(drawn)))
                .map(seen -> seen.track().id());
    }

    /**
     * The track that may show a marked object already: of its mask and the new one, the smaller lies mostly in the other. A trained model's masks do not
     * count, since its fragments give way to a person's masks.
     */
    public Optional<Integer> overlapped(int frame, Rle drawn) {
        return at(frame).stream()
                .filter(seen -> !isLearned() || isOwn(seen))
                .filter(seen -> seen.pixels().liesMostlyIn(drawn) || drawn.liesMostlyIn(seen.pixels()))
                .max(Comparator.comparingDouble(seen -> seen.pixels().iou(drawn)))
                .map(seen -> seen.track().id());
    }

    /** Adds a track, and returns its number. */
    public int add(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = visible(drawn);
        if (masks.isEmpty()) {
            throw badInput("the new track", "it has no mask");
        }
        int id = free();
        put(
                id,
                masks,
                Corrections.OBJECT,
                Map.of(),
                drawn.size() == 1,
                EditOrigins.drawn(
                        CheckedTrack.of(id, masks, Corrections.OBJECT, Map.of()).masks()));
        return id;
    }

    /** Adds a track whose pixels another one loses, and returns its number. */
    public int takeOut(int from, Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = masks(from);
        int id = add(drawn);
        masks.keySet().retainAll(drawn.keySet());
        drawn.forEach((frame, object) -> masks.computeIfPresent(frame, (key, mask) -> rest(mask, List.of(object))));
        checked.computeIfPresent(id, (same, part) -> part.from(origins(from)));
        replaceMasks(from, masks);
        return id;
    }

    private static Rle rest(Rle mask, List<Rle> taken) {
        Rle rest = mask.without(taken);
        return rest.area() < SLIVER * mask.area() ? Rle.empty(mask.width(), mask.height()) : rest;
    }

    /**
     * Says that no object is missing in some frames. The masks that are seen there outlast another labelling. A range accepts their whole
     * tracks, except those of a trained model that go on beyond it.
     */
    public void markComplete(FrameRange frames) {
        complete = FrameRanges.with(complete, List.of(frames));
        boolean single = frames.size() == 1;
        List<Seen<Track>> own = at(frames.first()).stream().filter(this::isOwn).toList();
        for (Track track : List.copyOf(tracks.values())) {
            int id = track.id();
            List<TrackMask> all = track.masks();
            int first = TrackMask.before(all, frames.first());
            Map<Integer, Rle> seen = Pieces.byFrame(all.subList(first, TrackMask.before(all, frames.end())));
            if (single && isLearned()) {
                // A model that has learned from few masks merges neighbours, so what is under a person's mask of its
                // class is no further object.
                List<Rle> drawn = own.stream()
                        .filter(one -> track.mayBeOfClass(one.track().className()))
                        .map(Seen::pixels)
                        .toList();
                seen.replaceAll((frame, mask) -> drawn.contains(mask) ? mask : rest(mask, drawn));
            }
            if (visible(seen).isEmpty() || isMarkedOnly(id)) {
                continue;
            }
            if (single || (seen.size() < all.size() && (isLearned() || checked.containsKey(id)))) {
                vouch(id, category(id), seen);
            } else {
                vouchForAll(id, category(id));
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
        List<Seen<Track>> present = at(seen.frame());
        if (present.stream()
                .anyMatch(one -> one.track().id() == expected && seen.mask().liesMostlyIn(one.pixels()))) {
            return Optional.of(expected);
        }
        return present.stream()
                .filter(one -> one.pixels().iou(seen.mask()) > SAME)
                .max(Comparator.comparingDouble(one -> one.pixels().iou(seen.mask())))
                .map(one -> one.track().id());
    }

    /** The checked track that has these masks and no others. */
    public Optional<Integer> withExactly(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = visible(drawn);
        return checked.keySet().stream().filter(id -> masks(id).equals(masks)).findFirst();
    }

    /** All other tracks count as seen and left, so that none of them gives way to an edited track that it overlaps. Only a trained model's fragments do. */
    public Corrections corrections() {
        NearbyTracks<CheckedTrack> edited = new NearbyTracks<>(List.copyOf(checked.values()), CheckedTrack::own);
        Set<String> left = tracks.values().stream()
                .filter(track -> !checked.containsKey(track.id()) && !(isLearned() && hasFragmentOf(edited, track)))
                .map(track -> Corrections.digest(track.masks()))
                .collect(Collectors.toSet());
        return new Corrections(
                List.copyOf(checked.values()), List.copyOf(removed), left, Set.of(), List.copyOf(removals));
    }

    private static boolean hasFragmentOf(NearbyTracks<CheckedTrack> edited, Track track) {
        return edited.of(track.masks()).stream()
                .anyMatch(one ->
                        track.masks().stream().anyMatch(mask -> one.track().hasFragment(track, mask)));
    }

    private static NavigableMap<Integer, Rle> visible(Map<Integer, Rle> drawn) {
        NavigableMap<Integer, Rle> masks = new TreeMap<>(drawn);
        masks.values().removeIf(mask -> mask.area() == 0);
        return masks;
    }

    private void reshape(int id, NavigableMap<Integer, Rle> masks, Map<Integer, Integer> layers, Set<String> madeOf) {
        String category = track(id).className();
        remove(id, madeOf, /* deleted= */ false);
        if (!masks.isEmpty()) {
            put(id, masks, category, layers, /* open= */ false, madeOf);
        }
    }

    private void put(
            int id,
            Map<Integer, Rle> masks,
            String category,
            Map<Integer, Integer> layers,
            boolean open,
            Set<String> madeOf) {

        Map<Integer, Integer> own = new HashMap<>(layers);
        own.keySet().retainAll(masks.keySet());
        store(id, marks.on(masks), category, own, open, madeOf);
    }

    /** Makes some masks of a track a person's, and leaves the others as they are. */
    private void vouch(int id, String category, Map<Integer, Rle> sure) {
        boolean fresh = !checked.containsKey(id);
        Map<Integer, TrackMask> masks = new TreeMap<>();
        track(id).masks().forEach(mask -> masks.put(mask.frame(), fresh ? MaskMarks.found(mask) : mask));
        marks.keep(List.copyOf(masks.values()));
        MaskMarks.accepted(marks.on(sure)).forEach(mask -> masks.put(mask.frame(), mask));
        store(id, List.copyOf(masks.values()), category, layers(id), fresh || isOpen(id), origins(id));
    }

    private void store(
            int id,
            List<TrackMask> masks,
            String category,
            Map<Integer, Integer> layers,
            boolean open,
            Set<String> madeOf) {
        labelling = open && labelling.isEmpty() ? Corrections.labelling(found) : labelling;
        CheckedTrack now = new CheckedTrack(new Track(id, 1, masks), category, layers, open ? labelling : "", madeOf);
        checked.put(id, now);
        tracks.put(id, now.named());
    }

    private boolean isLearned() {
        return finder == Finder.TRAINED_MODEL;
    }

    private boolean isOpen(int id) {
        return Optional.ofNullable(checked.get(id)).map(CheckedTrack::staysOpen).orElse(isLearned());
    }

    private boolean isOwn(Seen<Track> seen) {
        return checked.containsKey(seen.track().id())
                && Scores.isChecked(seen.mask().score());
    }

    /** Whether a track has only masks that a person marked, of an object that the labelling has not found. */
    private boolean isMarkedOnly(int id) {
        return checked.containsKey(id)
                && isOpen(id)
                && track(id).masks().stream().allMatch(mask -> Scores.isChecked(mask.score()))
                && new NearbyTracks<>(found, Track::masks)
                        .sameAs(track(id).masks())
                        .isEmpty();
    }

    private List<Seen<Track>> at(int frame) {
        return new MasksByFrame<>(List.copyOf(tracks.values()), Track::masks).at(frame);
    }

    /** That which a person gave, or else that which the track shows. */
    private String category(int id) {
        return Optional.ofNullable(checked.get(id)).map(CheckedTrack::category).orElseGet(track(id)::className);
    }

    private int free() {
        return Corrections.free(new HashSet<>(tracks.keySet()));
    }

    private Track track(int id) {
        return Optional.ofNullable(tracks.get(id)).orElseThrow(() -> badInput("track " + id, "there is none"));
    }

    /** The pixels of a track that is being edited. Those that stay as they are get their marks back when they are stored. */
    private NavigableMap<Integer, Rle> masks(int id) {
        List<TrackMask> masks = track(id).masks();
        marks.keep(checked.containsKey(id) ? masks : MaskMarks.edited(masks, finder != Finder.OTHER));
        return Pieces.byFrame(masks);
    }

    private Map<Integer, Integer> layers(int id) {
        return Optional.ofNullable(checked.get(id)).map(CheckedTrack::layers).orElse(Map.of());
    }
}
