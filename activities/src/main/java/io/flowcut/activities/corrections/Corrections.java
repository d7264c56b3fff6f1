package io.flowcut.activities.corrections;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What people corrected in the labels of a video. It holds for every later labelling of that video, whatever tracks that finds.
 *
 * @param tracks tracks that people corrected, drew or approved
 * @param removed masks of the tracks that these replaced, and of those that people deleted
 * @param left digests of the tracks that people saw and left as they are
 * @param edges frames at which a labelled range began or ended when people corrected it; they saw no labels beyond these
 * @param removals why each track was removed; releases up to 0.5.0 did not record it
 */
public record Corrections(
        List<CheckedTrack> tracks,
        List<List<TrackMask>> removed,
        Set<String> left,
        Set<Integer> edges,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Removal> removals) {
    /** What FlowCut's own tracks are called, and those that people gave no class. */
    public static final String OBJECT = ClassNames.NONE;

    public static final Corrections NONE = new Corrections(List.of(), List.of(), Set.of());

    /** A deleted object stays away also where it is found for longer, up to so many times. */
    private static final int LONGER = 10;

    /**
     * A track as people saw or drew it, and its class. Masks with a score below 1 are a model's, which nobody has vouched for.
     *
     * @param layers by frame, where it is not 0, which is the layer of all that FlowCut finds; a higher layer hides a lower one
     * @param openOn for an open track, the digest of the labelling that people saw; another one continues it, as {@link OpenTracks} says. Empty
     *     where all its masks stay
     * @param madeOf the digests of the found or drawn tracks that edits have made it of; empty where a release up to 0.5.0 saved it
     */
    public record CheckedTrack(
            Track track,
            String category,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Integer> layers,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String openOn,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> madeOf) {
        public CheckedTrack {
            madeOf = madeOf == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(madeOf));
            openOn = openOn == null ? "" : openOn;
            // JSON of a track on layer 0 has none.
            layers = layers == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(layers));
        }

        public CheckedTrack(Track track, String category, Map<Integer, Integer> layers) {
            this(track, category, layers, "", Set.of());
        }

        CheckedTrack with(Track other) {
            return new CheckedTrack(other, category, layers, openOn, madeOf);
        }

        CheckedTrack from(Set<String> origins) {
            return new CheckedTrack(track, category, layers, openOn, origins);
        }

        /** What an edit of this track is made of. */
        Set<String> origins() {
            return madeOf.isEmpty() ? EditOrigins.unrecorded(masks()) : madeOf;
        }

        int id() {
            return track.id();
        }

        List<TrackMask> masks() {
            return track.masks();
        }

        /** The masks that a person drew or vouched for. Only these may teach a model. */
        public List<TrackMask> own() {
            return track.masks().stream()
                    .filter(mask -> Scores.isChecked(mask.score()))
                    .toList();
        }

        /** Whether a mask of another track is only a fragment of this object. A mask of another class is an object of its own, such as a helmet. */
        boolean hasFragment(Track other, TrackMask mask) {
            return other.mayBeOfClass(category)
                    && TrackMask.at(masks(), mask.frame())
                            .filter(own -> Scores.isChecked(own.score()))
                            .filter(own -> Rle.intersection(own.mask(), mask.mask())
                                    > (1 - TrackEdits.SLIVER) * mask.mask().area())
                            .isPresent();
        }

        boolean staysOpen() {
            return !openOn.isEmpty();
        }

        /** A track of a person's masks, which come in the order of their frames. */
        static CheckedTrack of(int id, Map<Integer, Rle> masks, String category, Map<Integer, Integer> layers) {
            return new CheckedTrack(new Track(id, 1, new MaskMarks().on(masks)), category, layers);
        }

        /** The track with the class that a person gave it, if any. */
        Track named() {
            TrackClass given = category.equals(OBJECT) ? null : new TrackClass(category, null);
            return new Track(track.id(), track.score(), track.masks(), given);
        }
    }

    public Corrections {
        tracks = distinct(tracks);
        removals = removals == null ? List.of() : List.copyOf(removals);
        // Equal corrections are the same JSON.
        left = Collections.unmodifiableSet(new TreeSet<>(left));
        // JSON of videos that were labelled whole has none.
        edges = edges == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(edges));
    }

    /** Corrections of a video that was labelled whole. */
    public Corrections(List<CheckedTrack> tracks, List<List<TrackMask>> removed, Set<String> left) {
        this(tracks, removed, left, Set.of());
    }

    /** Corrections that are only applied, and never restored. */
    public Corrections(List<CheckedTrack> tracks, List<List<TrackMask>> removed, Set<String> left, Set<Integer> edges) {
        this(tracks, removed, left, edges, List.of());
    }

    /** Earlier versions stored the pieces of a cut track one by one, with the same number. */
    private static List<CheckedTrack> distinct(List<CheckedTrack> stored) {
        Map<Integer, CheckedTrack> distinct = new LinkedHashMap<>();
        int last = stored.stream().mapToInt(CheckedTrack::id).max().orElse(0);
        for (CheckedTrack one : stored) {
            CheckedTrack other = distinct.putIfAbsent(one.id(), one);
            if (other != null && Pieces.fit(Pieces.byFrame(other.masks()), Pieces.byFrame(one.masks()))) {
                Map<Integer, TrackMask> masks = new TreeMap<>();
                one.masks().forEach(mask -> masks.put(mask.frame(), mask));
                other.masks().forEach(mask -> masks.put(mask.frame(), mask));
                Track joined = new Track(one.id(), other.track().score(), List.copyOf(masks.values()));
                distinct.put(one.id(), new CheckedTrack(joined, other.category(), Map.of()));
            } else if (other != null) {
                Track apart = new Track(++last, one.track().score(), one.masks());
                distinct.put(last, new CheckedTrack(apart, one.category(), Map.of()));
            }
        }
        return List.copyOf(distinct.values());
    }

    /** The labels of a video: {@link #merge}, without what {@link Occlusion} hides. */
    public List<Track> apply(List<Track> found) {
        Corrections present = on(found);
        return Lineage.carry(new Occlusion(present.tracks).process(present.mergeAsStored(found)), List.of(found));
    }

    /** These corrections, with the open tracks continued by a labelling job. The numbers of the checked tracks are then those of its labels. */
    public Corrections on(List<Track> found) {
        String labelling = tracks.stream().anyMatch(CheckedTrack::staysOpen) ? labelling(found) : "";
        List<CheckedTrack> open = tracks.stream()
                .filter(one -> one.staysOpen() && !one.openOn().equals(labelling))
                .toList();
        if (open.isEmpty()) {
            return this;
        }
        List<CheckedTrack> all = new ArrayList<>(tracks);
        all.removeAll(open);
        Set<Integer> staying = numbers(all);
        // What a person marked outweighs what they deleted, which may have been a poor track of the same object.
        List<Track> free = new Corrections(all, List.of(), left, edges).mergeAsStored(found);
        free.removeIf(track -> staying.contains(track.id()) || isLeft(track.masks()));
        all.addAll(OpenTracks.continued(open, free, labelling));
        return new Corrections(all, removed, left, edges, removals);
    }

    static Set<Integer> numbers(List<CheckedTrack> tracks) {
        return tracks.stream().map(CheckedTrack::id).collect(Collectors.toCollection(HashSet::new));
    }

    static String labelling(List<Track> found) {
        Sha256 digest = new Sha256();
        found.forEach(track -> digest.text(digest(track.masks())));
        return digest.hex();
    }

    /** What a model may learn from: a person's own masks, which no labelling continues, and the deleted tracks. */
    Corrections taught() {
        List<CheckedTrack> own = tracks.stream()
                .filter(one -> !one.own().isEmpty())
                .map(one -> new CheckedTrack(new Track(one.id(), 1, one.own()), one.category(), one.layers()))
                .toList();
        return new Corrections(own, deleted(), left, edges);
    }

    /** Puts the checked tracks in the place of what a labelling found of the same objects. */
    public List<Track> merge(List<Track> found) {
        return on(found).mergeAsStored(found);
    }

    private List<Track> mergeAsStored(List<Track> found) {
        NearbyTracks<Track> classed = new NearbyTracks<>(found, one -> one.named() == null ? List.of() : one.masks());
        NearbyTracks<CheckedTrack> checked = new NearbyTracks<>(tracks, CheckedTrack::masks);
        NearbyTracks<List<TrackMask>> gone = new NearbyTracks<>(removed, masks -> masks);
        List<Track> all = new ArrayList<>(ComputedList.of(tracks, one -> named(one, classed)));
        Set<Integer> ids = numbers(tracks);
        List<Track> homeless = new ArrayList<>();
        for (Track track : found) {
            unreplaced(track, checked, gone).forEach(piece -> (ids.add(piece.id()) ? all : homeless).add(piece));
        }
        // Open tracks take many numbers of a new labelling. The lowest free ones would change with each deletion.
        boolean open = tracks.stream().anyMatch(CheckedTrack::staysOpen);
        int beyond = open ? found.stream().mapToInt(Track::id).max().orElse(0) : 0;
        homeless.forEach(one -> all.add(one.numbered(ids.add(beyond + one.id()) ? beyond + one.id() : free(ids))));
        all.sort(Comparator.comparingInt(Track::id));
        return all;
    }

    /**
     * What stays of a track that was found: the pieces of which people said nothing. A correction of ten seconds, of a region or of every
     * second frame does not take its object out of the rest of the video. The pieces have the name that people gave the object.
     */
    private List<Track> unreplaced(
            Track track, NearbyTracks<CheckedTrack> checked, NearbyTracks<List<TrackMask>> gone) {
        if (isLeft(track.masks())) {
            return List.of(track);
        }
        Map<Long, List<TrackMask>> pieces = new TreeMap<>();
        for (TrackMask mask : track.masks()) {
            long passed = edges.stream().filter(edge -> edge <= mask.frame()).count();
            pieces.computeIfAbsent(passed, none -> new ArrayList<>()).add(mask);
        }
        Set<String> names = new HashSet<>();
        List<List<TrackMask>> kept = pieces.values().stream()
                .map(piece -> isLeft(piece) ? piece : unreplaced(track, piece, checked, gone, names))
                .filter(piece -> !piece.isEmpty())
                .toList();
        if (kept.stream().mapToInt(List::size).sum() == track.masks().size()) {
            return List.of(track);
        }
        TrackClass named = names.size() == 1 && !names.contains(OBJECT)
                ? new TrackClass(names.iterator().next(), null)
                : track.named();
        return kept.stream()
                .map(piece -> new Track(track.id(), track.score(), piece, named))
                .toList();
    }

    /** @param names gets the classes of the checked tracks of the same object */
    private List<TrackMask> unreplaced(
            Track track,
            List<TrackMask> piece,
            NearbyTracks<CheckedTrack> checked,
            NearbyTracks<?> gone,
            Set<String> names) {
        List<SampledTrack<CheckedTrack>> same = checked.sameAs(piece);
        List<? extends SampledTrack<?>> taken = gone.sameAs(piece);
        same.forEach(one -> names.add(one.track().category()));
        IntPredicate replaced = frame -> same.stream().anyMatch(one -> one.has(frame));
        IntPredicate takenAway = frame -> taken.stream()
                .flatMap(one -> one.standingFor(frame).stream())
                .anyMatch(mask -> !replaced.test(mask.frame()));
        List<TrackMask> rest = checked.without(piece);
        rest.removeIf(mask -> replaced.test(mask.frame()) || takenAway.test(mask.frame()));
        checked.of(piece).forEach(one -> rest.removeIf(mask -> one.track().hasFragment(track, mask)));
        boolean mostlyGone =
                same.isEmpty() && !taken.isEmpty() && piece.size() <= LONGER * (piece.size() - rest.size());
        return mostlyGone && !isLeft(rest) ? List.of() : rest;
    }

    private boolean isLeft(List<TrackMask> masks) {
        return left.contains(digest(masks));
    }

    /** A person's name always wins. Where they gave none, the track has the class that was found for the same object. */
    private static Track named(CheckedTrack checked, NearbyTracks<Track> found) {
        Track track = checked.named();
        if (track.named() != null) {
            return track;
        }
        SampledTrack<Track> own = new SampledTrack<>(track, track.masks());
        Stream<Track> near = found.of(track.masks()).stream().map(SampledTrack::track);
        Optional<Track> same = near.filter(other -> own.isSame(other.masks())).findFirst();
        return new Track(
                track.id(), track.score(), track.masks(), same.map(Track::named).orElse(null));
    }

    /** The tracks that people deleted and put nothing in the place of: no checked track shows their object. */
    public List<List<TrackMask>> deleted() {
        MasksByFrame<CheckedTrack> checked = new MasksByFrame<>(tracks, CheckedTrack::masks);
        Predicate<TrackMask> shown = mask -> checked.at(mask.frame()).stream()
                .anyMatch(seen ->
                        mask.mask().liesMostlyIn(seen.pixels()) || seen.pixels().liesMostlyIn(mask.mask()));
        return removed.stream().filter(masks -> masks.stream().noneMatch(shown)).toList();
    }

    /** Whether all masks lie within a video. */
    boolean fit(VideoInfo video) {
        return fit(video.frames(), video.width(), video.height());
    }

    boolean fit(int frames, int width, int height) {
        return Stream.concat(tracks.stream().map(CheckedTrack::masks), removed.stream())
                .flatMap(List::stream)
                .allMatch(mask -> mask.frame() < frames
                        && mask.mask().width() == width
                        && mask.mask().height() == height);
    }

    /** Whether these were made on some labels: a track that people left or removed is among them, mask for mask. */
    boolean wereMadeOn(List<Track> found) {
        return found.stream().map(Track::masks).anyMatch(masks -> isLeft(masks) || removed.contains(masks));
    }

    /** Takes the lowest number that no track has. */
    static int free(Set<Integer> ids) {
        int id = 1;
        while (!ids.add(id)) {
            id++;
        }
        return id;
    }

    static String digest(List<TrackMask> track) {
        Sha256 digest = new Sha256();
        track.forEach(mask -> digest.text(mask.frame() + " " + mask.mask().compressed()));
        return digest.hex();
    }
}
