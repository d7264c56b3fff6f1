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
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

    /**
     * A track as it was drawn, and its class.
     *
     * @param layers by frame, where it is not 0, which is the layer of all that FlowCut finds; a higher layer hides a lower one
     */
    public record CheckedTrack(
            Track track,
            String category,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Integer> layers) {
        public CheckedTrack {
            // JSON of a track on layer 0 has none.
            layers = layers == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(layers));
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
        return Lineage.carry(visible(merge(found)), List.of(found));
    }

    /** Puts the checked tracks in the place of what a labelling found of the same objects. */
    public List<Track> merge(List<Track> found) {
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
        PrimitiveIterator.OfInt free = IntStream.iterate(1, id -> id + 1)
                .filter(id -> !ids.contains(id))
                .iterator();
        homeless.forEach(track -> all.add(track.numbered(free.nextInt())));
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
        // A deleted object stays away also where it is found for a few frames more.
        boolean deleted = same.isEmpty() && !gone.isEmpty() && !left.contains(digest(rest));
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
