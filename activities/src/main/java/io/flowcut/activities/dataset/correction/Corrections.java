package io.flowcut.activities.dataset.correction;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackClass;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntBiFunction;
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

    /** The labels of a video: {@link #merge}, without what higher layers hide. */
    public List<Track> apply(List<Track> found) {
        return visible(merge(found));
    }

    /** Puts the checked tracks in the place of what a labelling found of the same objects. */
    public List<Track> merge(List<Track> found) {
        List<Track> all = new ArrayList<>(
                tracks.stream().map(checked -> named(checked, found)).toList());
        Set<Integer> ids = new HashSet<>(all.stream().map(Track::id).toList());
        List<Track> homeless = new ArrayList<>();
        for (Track track : found) {
            unreplaced(track).forEach(piece -> (ids.add(piece.id()) ? all : homeless).add(piece));
        }
        int free = 1;
        for (Track track : homeless) {
            while (!ids.add(free)) {
                free++;
            }
            all.add(new Track(free, track.score(), track.masks(), track.named()));
        }
        all.sort((a, b) -> Integer.compare(a.id(), b.id()));
        return all;
    }

    /** What stays of a track that was found. A correction of ten seconds does not take its object out of the rest of the video. */
    private List<Track> unreplaced(Track track) {
        if (left.contains(digest(track))) {
            return List.of(track);
        }
        Map<Long, List<TrackMask>> pieces = track.masks().stream()
                .collect(Collectors.groupingBy(
                        mask -> edges.stream()
                                .filter(edge -> edge <= mask.frame())
                                .count(),
                        TreeMap::new,
                        Collectors.toList()));
        List<Track> kept = pieces.values().stream()
                .map(masks -> new Track(track.id(), track.score(), masks, track.named()))
                .filter(piece -> left.contains(digest(piece)) || !isKnown(piece))
                .toList();
        return kept.size() == pieces.size() ? List.of(track) : kept;
    }

    /** A person's name always wins. Where they gave none, the track has the class that was found for the same object. */
    static Track named(CheckedTrack checked, List<Track> found) {
        Track track = checked.track();
        TrackClass named = checked.category().equals(OBJECT)
                ? found.stream()
                        .filter(other -> other.named() != null && isSame(other.masks(), track.masks()))
                        .findFirst()
                        .map(Track::named)
                        .orElse(null)
                : new TrackClass(checked.category(), null);
        return new Track(track.id(), track.score(), track.masks(), named);
    }

    /** What is seen of merged tracks; one that is hidden in all its frames is left out. */
    List<Track> visible(List<Track> merged) {
        Map<Integer, Map<Integer, Integer>> layers = new HashMap<>();
        Map<Integer, List<Layer>> layered = new HashMap<>();
        for (CheckedTrack checked : tracks) {
            layers.put(checked.track().id(), checked.layers());
            checked.layers().keySet().forEach(frame -> layered.putIfAbsent(frame, new ArrayList<>()));
        }
        if (layered.isEmpty()) {
            return merged;
        }
        ToIntBiFunction<Track, TrackMask> layer =
                (track, mask) -> layers.getOrDefault(track.id(), Map.of()).getOrDefault(mask.frame(), 0);
        for (Track track : merged) {
            for (TrackMask mask : track.masks()) {
                Optional.ofNullable(layered.get(mask.frame()))
                        .ifPresent(frame -> frame.add(new Layer(layer.applyAsInt(track, mask), mask.mask())));
            }
        }
        List<Track> visible = new ArrayList<>();
        for (Track track : merged) {
            List<TrackMask> masks = track.masks().stream()
                    .map(mask ->
                            below(mask, layer.applyAsInt(track, mask), layered.getOrDefault(mask.frame(), List.of())))
                    .filter(mask -> mask.mask().area() > 0)
                    .toList();
            if (!masks.isEmpty()) {
                visible.add(new Track(track.id(), track.score(), masks, track.named()));
            }
        }
        return visible;
    }

    private record Layer(int number, Rle mask) {}

    private static TrackMask below(TrackMask mask, int layer, List<Layer> frame) {
        Rle rest = mask.mask();
        for (Layer other : frame) {
            rest = other.number() > layer ? rest.without(other.mask()) : rest;
        }
        return new TrackMask(mask.frame(), rest, mask.score());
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
        return found.stream().anyMatch(track -> left.contains(digest(track)) || removed.contains(track.masks()));
    }

    private boolean isKnown(Track track) {
        return tracks.stream()
                        .anyMatch(
                                checked -> isSame(track.masks(), checked.track().masks()))
                || removed.stream().anyMatch(masks -> isSame(track.masks(), masks));
    }

    /** Whether two tracks are one object: they share half the frames of the shorter one, and match there. */
    private static boolean isSame(List<TrackMask> some, List<TrackMask> others) {
        // Most tracks of a long video never meet.
        if (endsBefore(some, others) || endsBefore(others, some)) {
            return false;
        }
        Map<Integer, Rle> byFrame = Pieces.byFrame(others);
        double sum = 0;
        int shared = 0;
        for (TrackMask mask : some) {
            Rle other = byFrame.get(mask.frame());
            if (other != null) {
                sum += mask.mask().iou(other);
                shared++;
            }
        }
        return 2 * shared >= Math.min(some.size(), others.size()) && sum >= Pieces.SAME_OBJECT * shared;
    }

    private static boolean endsBefore(List<TrackMask> some, List<TrackMask> others) {
        return some.isEmpty()
                || others.isEmpty()
                || some.get(some.size() - 1).frame() < others.get(0).frame();
    }

    /** Takes the lowest number that no track has. */
    static int free(Set<Integer> ids) {
        int id = 1;
        while (!ids.add(id)) {
            id++;
        }
        return id;
    }

    static String digest(Track track) {
        Sha256 digest = new Sha256();
        track.masks()
                .forEach(mask -> digest.text(mask.frame() + " " + mask.mask().compressed()));
        return digest.hex();
    }
}
