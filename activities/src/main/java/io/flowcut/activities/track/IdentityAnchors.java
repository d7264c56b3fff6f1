package io.flowcut.activities.track;

import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Continues the masks that a person gave in a few frames by the tracks of a model. A track that shows a given object in its frame is anchored there, and
 * takes that object's number and class. One that is anchored to two objects has switched between them, and is cut where it met the other track. The given
 * masks stay exact.
 *
 * <p>Many tools number the objects of each image again. Such numbers would have most tracks switch to an object that they never came near. They are then
 * taken to hold for their frame alone.
 */
public final class IdentityAnchors {

    /** To be raised whenever the same tracks give others. */
    public static final int VERSION = 3;

    /** The IoU from which a mask of the model shows a given object. Masks of small objects agree badly. */
    private static final double SAME = 0.2;

    /** Objects may be confused within this share of their size. */
    private static final double NEAR = 0.5;

    /** Only a track whose masks all come from a person has the score 1. */
    private static final double BEST_SCORE = 0.99;

    private final List<Track> given;
    private final List<Track> found;
    private final IntPredicate identified;
    private final MasksByFrame<Track> givenMasks;
    private final MasksByFrame<Track> foundMasks;

    /** For each track of the model, the given objects that it shows, by frame. */
    private final List<NavigableMap<Integer, Track>> anchors = new ArrayList<>();

    /** For each track of the model, the given object that it is from a frame on. */
    private final List<NavigableMap<Integer, Track>> owners = new ArrayList<>();

    /** By their numbers, the given objects without an identity that turn out to be another one. */
    private final Map<Integer, Track> aliases = new HashMap<>();

    private final Map<Integer, Integer> numbers = new HashMap<>();
    private int lastNumber;

    private record Pair(Seen<Track> given, Seen<Track> found, double iou) {}

    /** @param identified whether the number of a given track is an identity, and does not only tell it from the others of its frame */
    public IdentityAnchors(List<Track> given, List<Track> found, IntPredicate identified) {
        this.given = given;
        this.found = found;
        this.identified = identified;
        givenMasks = new MasksByFrame<>(given, Track::masks);
        foundMasks = new MasksByFrame<>(found, Track::masks);
        lastNumber = all().mapToInt(Track::id).max().orElse(0);
    }

    /** Called once. */
    public List<Track> process(MaskSpill spill, Runnable alive) {
        int frames = all().mapToInt(track -> track.span().end()).max().orElse(0);
        found.forEach(track -> anchors.add(new TreeMap<>()));
        for (int frame = 0; frame < frames; frame++) {
            anchor(frame);
            alive.run();
        }
        if (numbersAreImpossible(alive)) {
            return new IdentityAnchors(frameByFrame(), found, id -> false).process(spill, alive);
        }
        anchors.forEach(this::joinAnonymous);
        IntStream.range(0, found.size()).forEach(index -> owners.add(owners(index)));
        // A track of the model keeps its number, unless a given one has that.
        found.forEach(track -> numbers.put(track.id(), track.id()));
        given.forEach(track -> numbers.remove(track.id()));

        TrackSheet sheet = new TrackSheet(spill);
        Set<Integer> continued = new HashSet<>();
        for (int frame = 0; frame < frames; frame++) {
            write(frame, sheet, continued);
            alive.run();
        }
        List<Track> tracks = sheet.tracks();
        tracks.replaceAll(one -> continued.contains(one.id()) ? one.scored(Math.min(one.score(), BEST_SCORE)) : one);
        return Lineage.carry(tracks, List.of(given, found));
    }

    private Stream<Track> all() {
        return Stream.concat(given.stream(), found.stream());
    }

    private void anchor(int frame) {
        List<Pair> pairs = new ArrayList<>();
        for (Seen<Track> one : givenMasks.at(frame)) {
            for (Seen<Track> other : foundMasks.at(frame)) {
                pairs.add(new Pair(one, other, one.pixels().iou(other.pixels())));
            }
        }
        pairs.removeIf(pair -> pair.iou() < SAME);
        pairs.sort(Comparator.comparingDouble(Pair::iou).reversed());
        Set<Integer> shown = new HashSet<>();
        for (Pair pair : pairs) {
            NavigableMap<Integer, Track> own = anchors.get(pair.found().index());
            if (!own.containsKey(frame) && shown.add(pair.given().index())) {
                own.put(frame, pair.given().track());
            }
        }
    }

    /** Whether most switches that the given numbers ask for cannot have happened. */
    private boolean numbersAreImpossible(Runnable alive) {
        int balance = 0;
        for (int index = 0; index < found.size(); index++) {
            Map.Entry<Integer, Track> before = null;
            for (Map.Entry<Integer, Track> anchor : anchors.get(index).entrySet()) {
                Track object = anchor.getValue();
                if (!identified.test(object.id())) {
                    continue;
                }
                // An object that is labelled for the first time may have been born meanwhile.
                if (before != null
                        && before.getValue().id() != object.id()
                        && object.span().first() <= before.getKey()) {
                    balance += maySwitch(index, before.getKey(), anchor.getKey(), object) ? -1 : 1;
                    alive.run();
                }
                before = anchor;
            }
        }
        return balance > 0;
    }

    /** Whether, between two anchors, a track was lost or doubted, or has touched one that had its later object at first. */
    private boolean maySwitch(int index, int first, int last, Track later) {
        List<Track> others = showing(later, first).stream().map(found::get).toList();
        List<TrackMask> all = found.get(index).masks();
        List<TrackMask> own = all.subList(TrackMask.before(all, first), TrackMask.before(all, last + 1));
        // Not every frame need be labelled, so a gap is a step that is much longer than others.
        IntSummaryStatistics steps = IntStream.range(1, own.size())
                .map(i -> own.get(i).frame() - own.get(i - 1).frame())
                .summaryStatistics();
        return steps.getMax() > 2 * steps.getMin()
                || own.stream()
                        .anyMatch(mask -> mask.hasDoubt()
                                || others.stream()
                                        .flatMap(other -> TrackMask.at(other.masks(), mask.frame()).stream())
                                        .anyMatch(other -> mask.mask()
                                                .box()
                                                .grown(NEAR)
                                                .meets(other.mask().box())));
    }

    /** The indices of the model's tracks whose last anchor up to a frame is an object. */
    private Set<Integer> showing(Track object, int frame) {
        Set<Integer> indices = new HashSet<>();
        for (int index = 0; index < found.size(); index++) {
            Map.Entry<Integer, Track> anchor = anchors.get(index).floorEntry(frame);
            if (anchor != null && anchor.getValue().id() == object.id()) {
                indices.add(index);
            }
        }
        return indices;
    }

    /** Each given mask as an object of its own. The first one of a number keeps that. */
    private List<Track> frameByFrame() {
        List<Track> objects = new ArrayList<>();
        for (Track track : given) {
            for (TrackMask mask : track.masks()) {
                int id = mask.frame() == track.span().first() ? track.id() : ++lastNumber;
                objects.add(new Track(id, track.score(), List.of(mask), track.named()));
            }
        }
        return objects;
    }

    /** An object without an identity is the one that its track showed before, or else the first that has an identity. */
    private void joinAnonymous(NavigableMap<Integer, Track> own) {
        Optional<Track> before = own.values().stream()
                .filter(track -> identified.test(track.id()))
                .findFirst();
        for (Map.Entry<Integer, Track> anchor : own.entrySet()) {
            Track object = anchor.getValue();
            Track same = identified.test(object.id()) ? object : before.orElse(object);
            aliases.put(object.id(), same);
            anchor.setValue(same);
            before = Optional.of(same);
        }
    }

    private NavigableMap<Integer, Track> owners(int index) {
        NavigableMap<Integer, Track> own = new TreeMap<>();
        anchors.get(index).forEach((frame, object) -> {
            Map.Entry<Integer, Track> before = anchors.get(index).lowerEntry(frame);
            if (before == null) {
                own.put(0, object);
            } else if (before.getValue().id() != object.id()) {
                own.put(switchFrame(index, before.getKey(), frame, object), object);
            }
        });
        return own;
    }

    /** Between two anchors, the frame in which a track is nearest to the one that had its later object at first; halfway if there is none. */
    private int switchFrame(int index, int first, int last, Track later) {
        Set<Integer> others = showing(later, first);
        int best = (first + last) / 2 + 1;
        double nearest = Double.POSITIVE_INFINITY;
        for (int frame = first + 1; frame <= last; frame++) {
            List<Box> both = foundMasks.at(frame).stream()
                    .filter(seen -> seen.index() == index || others.contains(seen.index()))
                    .map(seen -> seen.pixels().box())
                    .toList();
            if (both.size() == 2 && distance(both.get(0), both.get(1)) < nearest) {
                nearest = distance(both.get(0), both.get(1));
                best = frame;
            }
        }
        return best;
    }

    private static double distance(Box one, Box other) {
        return Math.hypot(
                one.left() + one.right() - other.left() - other.right(),
                one.top() + one.bottom() - other.top() - other.bottom());
    }

    private void write(int frame, TrackSheet sheet, Set<Integer> continued) {
        Set<Integer> present = new HashSet<>();
        List<Seen<Track>> exact = givenMasks.at(frame);
        for (Seen<Track> seen : exact) {
            int id = aliases.getOrDefault(seen.track().id(), seen.track()).id();
            sheet.add(present.add(id) ? id : seen.track().id(), seen.track().named(), seen.mask());
        }
        // Of two tracks that claim one object, that with the nearer anchor keeps it.
        List<Seen<Track>> others = new ArrayList<>(foundMasks.at(frame));
        others.removeIf(seen -> anchors.get(seen.index()).containsKey(frame));
        others.sort(Comparator.comparingInt(seen -> framesToAnchor(seen.index(), frame)));
        for (Seen<Track> seen : others) {
            // An object of another class may overlap a given one.
            Rle rest = seen.pixels()
                    .without(exact.stream()
                            .filter(one -> seen.track().mayBeOfClass(one.track().className()))
                            .map(Seen::pixels)
                            .toList());
            if (2 * rest.area() > seen.pixels().area()) {
                Map.Entry<Integer, Track> claimed = owners.get(seen.index()).floorEntry(frame);
                Optional<Track> owner =
                        Optional.ofNullable(claimed).map(Map.Entry::getValue).filter(one -> present.add(one.id()));
                int id = owner.map(Track::id)
                        .orElseGet(() -> numbers.computeIfAbsent(seen.track().id(), any -> ++lastNumber));
                continued.add(id);
                TrackClass named = owner.map(Track::named).orElse(seen.track().named());
                sheet.add(id, named, seen.mask().with(rest));
            }
        }
    }

    private int framesToAnchor(int index, int frame) {
        return Stream.of(anchors.get(index).floorKey(frame), anchors.get(index).ceilingKey(frame))
                .filter(Objects::nonNull)
                .mapToInt(anchor -> Math.abs(anchor - frame))
                .min()
                .orElse(Integer.MAX_VALUE);
    }
}
