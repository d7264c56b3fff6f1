package io.flowcut.activities.track;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides what it means when a track begins inside another one of its shot.
 *
 * <ul>
 *   <li>If the two soon become one again, the model had cut one object in two. They are joined. So is a much smaller one that never leaves the other,
 *       such as a wing that is spread.
 *   <li>If the other one was as large as two objects, had swallowed a track or touched one that has just ended, two individuals have parted. Nothing changes.
 *   <li>Otherwise, if the parts are of similar size and last, the object has divided. Its track ends, and is the parent of two new ones.
 * </ul>
 */
record Divisions(List<Track> tracks, MasksByFrame<Track> masks) {
    /** The share of a first or last mask that lies in the track which it comes from or goes into. */
    private static final double INSIDE = 0.3;

    /** Frames after which two parts that become one again count as two objects. */
    private static final int BRIEF = 16;

    /** Frames for which the parts of a division must be seen, and by which the second one may be found late. */
    private static final int LASTING = 3;

    /** The smaller part of a division relative to the larger one, and the part that took the parent's track relative to the parent. */
    private static final double BALANCED = 0.35;

    private static final double SHRUNK = 0.85;

    /** The area of two individuals relative to a usual one, and that of a track which swallows another relative to its own. */
    private static final double PAIR = 1.7;

    private static final double SWALLOWED = 1.25;

    /** The largest median area of a limb relative to its body, and the share of some frames in which they must touch. */
    private static final double LIMB = 0.6;

    private static final double ATTACHED = 0.7;
    /** A blob that roams over so many of its diameters is an animal, and what parts from it is its reflection or another one. */
    private static final double ROAMING = 5;

    private static final int SAMPLES = 16;

    private Divisions(List<Track> tracks) {
        this(tracks, new MasksByFrame<>(tracks, Track::masks));
    }

    /** The tracks of a shot, with their parents. */
    static List<Track> process(List<Track> tracks, TrackingRules rules, MaskSpill spill, Runnable alive) {
        return new Divisions(new Divisions(tracks).rejoined(spill, alive)).divided(rules, spill, alive);
    }

    private List<Track> rejoined(MaskSpill spill, Runnable alive) {
        Map<Integer, Integer> ids = new HashMap<>();
        for (Track part : inOrder()) {
            Optional<Track> whole = origin(part).map(Seen::track).filter(one -> soonBecomeOne(one, part));
            whole.or(() -> body(part)).ifPresent(one -> ids.put(part.id(), ids.getOrDefault(one.id(), one.id())));
        }
        return ids.isEmpty() ? tracks : rewritten((id, frame) -> ids.getOrDefault(id, id), spill, alive);
    }

    private boolean soonBecomeOne(Track whole, Track part) {
        boolean partLasts = whole.span().end() < part.span().end();
        Track first = partLasts ? whole : part;
        return first.span().end() - part.span().first() <= BRIEF && endsIn(first, partLasts ? part : whole);
    }

    private List<Track> divided(TrackingRules rules, MaskSpill spill, Runnable alive) {
        // For each track, the numbers of its pieces from a frame on.
        Map<Integer, NavigableMap<Integer, Integer>> pieces = new HashMap<>();
        IntBinaryOperator piece = (id, frame) -> Optional.ofNullable(pieces.get(id))
                .map(own -> own.floorEntry(frame))
                .map(Map.Entry::getValue)
                .orElse(id);
        Map<Integer, Integer> parents = new HashMap<>();
        int last = tracks.stream().mapToInt(Track::id).max().orElse(0);
        for (Track child : inOrder()) {
            Optional<Seen<Track>> origin = origin(child)
                    .filter(one -> divides(one, child) && !isPair(one, child))
                    .filter(one -> !rules.needsEvidence()
                            || Fragment.Course.of(one.track().masks()).range() < ROAMING);
            if (origin.isEmpty()) {
                continue;
            }
            int id = origin.get().track().id();
            int frame = origin.get().frame();
            int parent = piece.applyAsInt(id, frame);
            // What has just been born does not divide.
            if (parent == piece.applyAsInt(id, frame - LASTING)) {
                if (pieces.computeIfAbsent(id, any -> new TreeMap<>()).putIfAbsent(frame + 1, ++last) == null) {
                    parents.put(last, parent);
                }
                parents.put(child.id(), parent);
            }
        }
        return parents.isEmpty()
                ? tracks
                : rewritten(piece, spill, alive).stream()
                        .map(track -> track.childOf(parents.getOrDefault(track.id(), 0)))
                        .toList();
    }

    private List<Track> inOrder() {
        return tracks.stream()
                .sorted(Comparator.comparingInt(track -> track.span().first()))
                .toList();
    }

    /** The last mask of another track that a track's first mask lies in. */
    private Optional<Seen<Track>> origin(Track track) {
        TrackMask first = track.masks().get(0);
        return IntStream.rangeClosed(1, Math.min(LASTING, first.frame()))
                .mapToObj(back -> around(first.mask(), first.frame() - back))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** The track that this one is a limb of. What was there from the start, or enters at the border, is an object of its own. */
    private Optional<Track> body(Track limb) {
        TrackMask first = limb.masks().get(0);
        if (first.frame() == 0 || first.mask().touchesBorder()) {
            return Optional.empty();
        }
        FrameRange span = limb.span();
        List<TrackMask> samples = Fragment.sample(limb.masks(), SAMPLES);
        Stream<Track> touched = samples.stream().flatMap(mask -> onlyNeighbour(limb, mask).stream());
        return onlyNeighbour(limb, first)
                .filter(body -> body.className().equals(limb.className()))
                .filter(body -> area(limb, span.first(), span.end()) < LIMB * area(body, span.first(), span.end()))
                .filter(body -> touched.filter(other -> other.id() == body.id()).count() > ATTACHED * SAMPLES);
    }

    /** In a crowd, all that is small touches something larger. */
    private Optional<Track> onlyNeighbour(Track track, TrackMask mask) {
        List<Track> touched = masks.at(mask.frame()).stream()
                .filter(seen -> seen.track().id() != track.id() && touch(mask.mask(), seen.pixels()))
                .map(Seen::track)
                .toList();
        return touched.size() == 1 ? Optional.of(touched.get(0)) : Optional.empty();
    }

    /** Whether a step of a tenth of its size brings a mask onto another. */
    private static boolean touch(Rle one, Rle other) {
        int step = (int) Math.ceil(Math.sqrt((double) one.area()) / 10) + 1;
        if (!one.box().grown(step, step).meets(other.box())) {
            return false;
        }
        BoxedMask moving = BoxedMask.of(one);
        BoxedMask still = BoxedMask.of(other);
        return IntStream.of(-step, step)
                .anyMatch(by -> moving.moved(by, 0).iou(still) > 0
                        || moving.moved(0, by).iou(still) > 0);
    }

    private boolean endsIn(Track track, Track other) {
        Optional<Seen<Track>> fate = around(last(track), track.span().end());
        return fate.isPresent() && fate.get().track().id() == other.id();
    }

    private static Rle last(Track track) {
        return track.masks().getLast().mask();
    }

    private Optional<Seen<Track>> around(Rle mask, int frame) {
        return masks.at(frame).stream()
                .filter(seen -> Rle.intersection(seen.pixels(), mask) > INSIDE * mask.area())
                .max(Comparator.comparingLong(seen -> Rle.intersection(seen.pixels(), mask)));
    }

    private static boolean divides(Seen<Track> parent, Track child) {
        int start = child.span().first();
        double one = area(parent.track(), start, start + LASTING);
        double other = area(child, start, start + LASTING);
        return Math.min(parent.track().span().end(), child.span().end()) >= start + LASTING
                && parent.track().span().first() + LASTING <= parent.frame() + 1
                && Math.min(one, other) > BALANCED * Math.max(one, other)
                && one < SHRUNK * Math.max((double) parent.pixels().area(), area(parent.track(), start - BRIEF, start));
    }

    private boolean isPair(Seen<Track> parent, Track child) {
        Track whole = parent.track();
        int end = parent.frame() + 1;
        List<Track> others = tracks.stream()
                .filter(track -> track.id() != whole.id()
                        && track.span().first() < child.span().first())
                .toList();
        double[] areas = others.stream()
                .mapToDouble(track -> area(track, Math.min(end, track.span().end()) - BRIEF, end))
                .filter(area -> area > 0)
                .toArray();
        double own = area(whole, end - BRIEF, end);
        return (areas.length > 0 && own > PAIR * Median.of(areas))
                || others.stream().anyMatch(track -> {
                    int gone = track.span().end();
                    return gone > end - LASTING
                            ? gone <= end && track.masks().size() > 2 * LASTING && touch(last(track), parent.pixels())
                            : endsIn(track, whole)
                                    && area(whole, gone, gone + LASTING) > SWALLOWED * area(whole, gone - BRIEF, gone);
                });
    }

    /** The median area of a track from one frame to before another; 0 if it is not seen there. */
    private static double area(Track track, int first, int end) {
        List<TrackMask> own = track.masks();
        FrameRange span = track.span();
        double[] areas = IntStream.range(Math.max(first, span.first()), Math.min(end, span.end()))
                .mapToObj(frame -> own.get(TrackMask.before(own, frame)).mask())
                .mapToDouble(Rle::area)
                .toArray();
        return areas.length == 0 ? 0 : Median.of(areas);
    }

    /** Gives each mask the number that its track has in its frame. A new track has the score and class of its first part. */
    private List<Track> rewritten(IntBinaryOperator number, MaskSpill spill, Runnable alive) {
        TrackSheet sheet = new TrackSheet(spill);
        Map<Integer, Double> scores = new HashMap<>();
        int frames = tracks.stream().mapToInt(track -> track.span().end()).max().orElse(0);
        for (int frame = 0; frame < frames; frame++) {
            Map<Integer, List<Seen<Track>>> parts = masks.at(frame).stream()
                    .collect(Collectors.groupingBy(
                            seen -> number.applyAsInt(seen.track().id(), seen.frame())));
            parts.forEach((id, own) -> {
                Seen<Track> first = own.get(0);
                Rle mask = Rle.union(own.stream().map(Seen::pixels).toList());
                sheet.add(id, first.track().named(), first.mask().with(mask));
                scores.putIfAbsent(id, first.track().score());
            });
            alive.run();
        }
        return sheet.tracks().stream()
                .map(track -> track.scored(scores.getOrDefault(track.id(), track.score())))
                .toList();
    }
}
