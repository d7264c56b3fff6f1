package io.flowcut.activities.corrections;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.NearbyTracks.Near;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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
 */
public record Corrections(
        List<CheckedTrack> tracks, List<List<TrackMask>> removed, Set<String> left, Set<Integer> edges) {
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
     */
    public record CheckedTrack(
            Track track,
            String category,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Integer> layers,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String openOn) {
        public CheckedTrack {
            openOn = openOn == null ? "" : openOn;
            // JSON of a track on layer 0 has none.
            layers = layers == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(layers));
        }

        public CheckedTrack(Track track, String category, Map<Integer, Integer> layers) {
            this(track, category, layers, "");
        }

        /** The masks that a person drew or vouched for. Only these may teach a model. */
        public List<TrackMask> own() {
            return track.masks().stream().filter(mask -> mask.score() == 1).toList();
        }

        boolean staysOpen() {
            return !openOn.isEmpty();
        }

        /** Masks that a person checked have the score 1. */
        static CheckedTrack of(
                int id, NavigableMap<Integer, Rle> masks, String category, Map<Integer, Integer> layers) {
            List<TrackMask> sure = masks.entrySet().stream()
                    .map(mask -> new TrackMask(mask.getKey(), mask.getValue(), 1))
                    .toList();
            return new CheckedTrack(new Track(id, 1, sure), category, layers);
        }

        /** The track with the class that a person gave it, if any. */
        Track named() {
            TrackClass given = category.equals(OBJECT) ? null : new TrackClass(category, null);
            return new Track(track.id(), track.score(), track.masks(), given);
        }

        /** A track on layer 0. */
        public CheckedTrack(Track track, String category) {
            this(track, category, Map.of());
        }
    }

    public Corrections {
        tracks = distinct(tracks);
        // Equal corrections are the same JSON.
        left = Collections.unmodifiableSet(new TreeSet<>(left));
        // JSON of videos that were labelled whole has none.
        edges = edges == null ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(edges));
    }

    /** Corrections of a video that was labelled whole. */
    public Corrections(List<CheckedTrack> tracks, List<List<TrackMask>> removed, Set<String> left) {
        this(tracks, removed, left, Set.of());
    }

    /** Earlier versions stored the pieces of a cut track one by one, with the same number. */
    private static List<CheckedTrack> distinct(List<CheckedTrack> stored) {
        Map<Integer, CheckedTrack> distinct = new LinkedHashMap<>();
        int free = stored.stream().mapToInt(one -> one.track().id()).max().orElse(0) + 1;
        for (CheckedTrack one : stored) {
            Track track = one.track();
            CheckedTrack other = distinct.get(track.id());
            if (other == null) {
                distinct.put(track.id(), one);
            } else if (Pieces.fit(Pieces.byFrame(other.track().masks()), Pieces.byFrame(track.masks()))) {
                distinct.put(track.id(), new CheckedTrack(joined(other.track(), track), other.category()));
            } else {
                distinct.put(free, new CheckedTrack(new Track(free, track.score(), track.masks()), one.category()));
                free++;
            }
        }
        return List.copyOf(distinct.values());
    }

    private static Track joined(Track track, Track piece) {
        Map<Integer, TrackMask> masks = new TreeMap<>();
        piece.masks().forEach(mask -> masks.put(mask.frame(), mask));
        track.masks().forEach(mask -> masks.put(mask.frame(), mask));
        return new Track(track.id(), track.score(), List.copyOf(masks.values()));
    }

    /** The labels of a video: {@link #merge}, without what {@link Occlusion} hides. */
    public List<Track> apply(List<Track> found) {
        Corrections present = on(found);
        return Lineage.carry(present.visible(present.mergeAsStored(found)), List.of(found));
    }

    /** The same, with the open tracks continued by a labelling. The numbers of the checked tracks are then those of its labels. */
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
        List<Track> free = new Corrections(all, List.of(), left, edges)
                .mergeAsStored(found).stream()
                        .filter(track -> !staying.contains(track.id()) && !left.contains(digest(track.masks())))
                        .toList();
        all.addAll(OpenTracks.continued(open, free, labelling));
        return new Corrections(all, removed, left, edges);
    }

    static Set<Integer> numbers(List<CheckedTrack> tracks) {
        return tracks.stream().map(one -> one.track().id()).collect(Collectors.toCollection(HashSet::new));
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
                .map(one -> new CheckedTrack(new Track(one.track().id(), 1, one.own()), one.category(), one.layers()))
                .toList();
        return new Corrections(own, deleted(), left, edges);
    }

    /** Puts the checked tracks in the place of what a labelling found of the same objects. */
    public List<Track> merge(List<Track> found) {
        return on(found).mergeAsStored(found);
    }

    private List<Track> mergeAsStored(List<Track> found) {
        NearbyTracks<Track> classed = new NearbyTracks<>(
                found.stream().filter(track -> track.named() != null).toList(), Track::masks);
        NearbyTracks<CheckedTrack> checked =
                new NearbyTracks<>(tracks, one -> one.track().masks());
        NearbyTracks<List<TrackMask>> gone = new NearbyTracks<>(removed, masks -> masks);
        List<Track> all =
                new ArrayList<>(tracks.stream().map(one -> named(one, classed)).toList());
        Set<Integer> ids = new HashSet<>(all.stream().map(Track::id).toList());
        List<Track> homeless = new ArrayList<>();
        for (Track track : found) {
            unreplaced(track, checked, gone).forEach(piece -> (ids.add(piece.id()) ? all : homeless).add(piece));
        }
        // Open tracks take many numbers of a new labelling. The lowest free ones would change with each deletion.
        int beyond = tracks.stream().anyMatch(CheckedTrack::staysOpen)
                ? found.stream().mapToInt(Track::id).max().orElse(0)
                : 0;
        homeless.forEach(
                track -> all.add(track.numbered(ids.add(beyond + track.id()) ? beyond + track.id() : free(ids))));
        all.sort((a, b) -> Integer.compare(a.id(), b.id()));
        return all;
    }

    /**
     * What stays of a track that was found: the pieces of which people said nothing. A correction of ten seconds, of a region or of every
     * second frame does not take its object out of the rest of the video. The pieces have the name that people gave the object.
     */
    private List<Track> unreplaced(
            Track track, NearbyTracks<CheckedTrack> checked, NearbyTracks<List<TrackMask>> gone) {
        if (left.contains(digest(track.masks()))) {
            return List.of(track);
        }
        Map<Long, List<TrackMask>> pieces = track.masks().stream()
                .collect(Collectors.groupingBy(
                        mask -> edges.stream()
                                .filter(edge -> edge <= mask.frame())
                                .count(),
                        TreeMap::new,
                        Collectors.toList()));
        Set<String> names = new HashSet<>();
        List<List<TrackMask>> kept = pieces.values().stream()
                .map(piece -> left.contains(digest(piece))
                        ? piece
                        : unreplaced(piece, checked.of(piece), gone.of(piece), names))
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
            List<TrackMask> piece,
            List<Near<CheckedTrack>> near,
            List<Near<List<TrackMask>>> removedNear,
            Set<String> names) {
        List<SampledTrack> same = new ArrayList<>();
        for (Near<CheckedTrack> checked : near) {
            if (checked.sampled().isSame(piece)) {
                same.add(checked.sampled());
                names.add(checked.track().category());
            }
        }
        List<SampledTrack> gone = removedNear.stream()
                .map(Near::sampled)
                .filter(one -> one.isSame(piece))
                .toList();
        IntPredicate replaced = frame -> same.stream().anyMatch(one -> one.has(frame));
        IntPredicate takenAway = frame -> gone.stream()
                .flatMap(one -> one.standingFor(frame).stream())
                .anyMatch(mask -> !replaced.test(mask.getKey()));
        List<TrackMask> rest = piece.stream()
                .filter(mask -> !replaced.test(mask.frame()) && !takenAway.test(mask.frame()))
                .filter(mask -> near.stream().noneMatch(one -> one.sampled().shows(mask)))
                .toList();
        boolean deleted = same.isEmpty()
                && !gone.isEmpty()
                && piece.size() <= LONGER * (piece.size() - rest.size())
                && !left.contains(digest(rest));
        return deleted ? List.of() : rest;
    }

    /** A person's name always wins. Where they gave none, the track has the class that was found for the same object. */
    private static Track named(CheckedTrack checked, NearbyTracks<Track> found) {
        Track track = checked.track();
        List<Near<Track>> near = checked.category().equals(OBJECT) ? found.of(track.masks()) : List.of();
        if (near.isEmpty()) {
            return checked.named();
        }
        SampledTrack sampled = new SampledTrack(track.masks());
        return near.stream()
                .map(Near::track)
                .filter(other -> sampled.isSame(other.masks()))
                .findFirst()
                .map(other -> new Track(track.id(), track.score(), track.masks(), other.named()))
                .orElseGet(checked::named);
    }

    /** What is seen of merged tracks; one that is hidden in all its frames is left out. */
    List<Track> visible(List<Track> merged) {
        return new Occlusion(tracks).process(merged);
    }

    /** The tracks that people deleted and put nothing in the place of: no checked track shows their object. */
    public List<List<TrackMask>> deleted() {
        MasksByFrame<CheckedTrack> checked =
                new MasksByFrame<>(tracks, one -> one.track().masks());
        Predicate<TrackMask> shown = mask -> checked.at(mask.frame()).stream()
                .anyMatch(seen ->
                        mask.mask().liesMostlyIn(seen.pixels()) || seen.pixels().liesMostlyIn(mask.mask()));
        return removed.stream().filter(masks -> masks.stream().noneMatch(shown)).toList();
    }

    /** Whether all masks lie within a video. */
    boolean fit(VideoInfo video) {
        return Stream.concat(tracks.stream().map(checked -> checked.track().masks()), removed.stream())
                .flatMap(List::stream)
                .allMatch(mask -> mask.frame() < video.frames()
                        && mask.mask().width() == video.width()
                        && mask.mask().height() == video.height());
    }

    /** Whether these were made on some labels: a track that people left or removed is among them, mask for mask. */
    boolean wereMadeOn(List<Track> found) {
        return found.stream()
                .anyMatch(track -> left.contains(digest(track.masks())) || removed.contains(track.masks()));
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
