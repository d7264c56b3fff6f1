package io.flowcut.activities.track;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One identity per object across a shot.
 *
 * <ol>
 *   <li>The last mask of every tracklet is carried to the next frame along the flow. Each tracklet gets at most one of the
 *       masks there, by {@link HungarianAssignment} on their {@linkplain Footprint#likeness likeness}; masks without a tracklet begin one. Masks of one {@link Identity} are one tracklet.
 *   <li>In the end, what was not seen for a while is joined ({@link TrackletLinker}), and then the ends of what passes behind
 *       something ({@link Tracklet#isPartOfOneWith}).
 * </ol>
 *
 * <p>A shot may last for days. So the second step is also taken every thousand frames, and what lies further back than a link can reach
 * then settles: its masks go to a {@link MaskSpill}, and a tracklet that has ended becomes a track. Time and memory for a frame stay the same.
 */
public final class TrackBuilder {
    /** IoU that a mask and a tracklet's last mask, carried along the flow, must exceed; the flow falls behind what is fast. */
    private static final double MIN_IOU = 0.15;

    /** The factor of the score of a mask that was divided among individuals. */
    private static final double MERGED = 0.7;

    /** Frames from one settling to the next. */
    private static final int WINDOW = 1000;

    /** Frames that a tracklet is watched before it is linked; also the longest that an {@link Identity} lasts. */
    private static final int WATCHED = 240;

    /** Frames of the end of a tracklet that are left when another one may still be linked to it. */
    private static final int COMPARED = 60;

    private final MaskSpill spill;
    private final List<Track> tracks = new ArrayList<>();
    private final MatchingConfig config;
    private final TrackingRules rules;
    private final List<Tracklet> tracklets = new ArrayList<>();
    /** The tracklets that go on, with where they are, or are expected. */
    private final Map<Tracklet, Footprint> live = new LinkedHashMap<>();

    private final Map<Identity, Tracklet> identified = new HashMap<>();
    private final NavigableMap<Integer, Homography> camera = new TreeMap<>();
    private int frames;

    /** The flow from the last frame to the next one. */
    private Optional<FlowField> forward = Optional.empty();

    /** An object of the present frame, and whether it was found in one mask with others. */
    private record Found(FrameObject object, Footprint cells, boolean shared) {}

    /** @param config masks of a score that is too low for it are left out by the caller */
    public TrackBuilder(MatchingConfig config, TrackingRules rules, MaskSpill spill) {
        this.spill = spill;
        this.config = config;
        this.rules = rules;
    }

    /**
     * Takes the next frame of the shot.
     *
     * @param masks masks of frame t, disjoint unless it is a key frame; frames must come in order without holes, from 0
     * @param motion motion of frame t; where there is none masks are expected where they were. All fields of a shot have one
     *     size
     */
    public void add(FrameObjects masks, CoarseFlow.Motion motion) {
        if (masks.frame() != frames) {
            throw new IllegalArgumentException("frame " + masks.frame() + " instead of " + frames);
        }
        camera.put(frames, motion.camera());
        Optional<FlowField> back = motion.flow().backward();
        Optional<FlowField> grid = back.or(motion.flow()::forward);
        live.replaceAll((tracklet, mask) -> mask.carry(forward, back));
        forward = motion.flow().forward();
        live.values().removeIf(expected -> expected.area() == 0);
        live.keySet().removeIf(tracklet -> frames - tracklet.last() > config.maxGap());

        int columns = grid.map(FlowField::width)
                .orElseGet(() -> CoarseFlow.cells(masks.width(), masks.width(), masks.height()));
        int rows = grid.map(FlowField::height)
                .orElseGet(() -> CoarseFlow.cells(masks.height(), masks.width(), masks.height()));
        List<Found> found = new ArrayList<>();
        for (FrameObject mask : masks.objects()) {
            Footprint cells = switch (rules.input()) {
                case INDIVIDUALS -> new MovingMask(mask, columns);
                case KEY_FRAMES, PROMPTS -> RigidMask.of(mask, columns, back);
                case EVERY_FRAME, IDENTIFIED -> GridMask.of(mask.mask(), columns, rows);
            };
            if (cells.area() > 0) {
                found.add(new Found(mask, cells, false));
            }
        }
        Map<Integer, Tracklet> owners = owners(found);
        if (rules.individuals()) {
            divideMerged(found, owners, columns);
        }
        for (int i = 0; i < found.size(); i++) {
            Found one = found.get(i);
            Tracklet owner = owners.get(i);
            if (owner == null) {
                owner = new Tracklet(spill);
                tracklets.add(owner);
            }
            if (one.object().identity() != null) {
                identified.put(one.object().identity(), owner);
            }
            Footprint expected = live.put(owner, one.cells());
            double stability = frames == 0 ? 1 : 0;
            if (expected != null) {
                stability = expected.likeness(one.cells());
                one.cells().follow(expected, one.shared());
            }
            owner.see(frames, one.object(), one.cells(), stability);
        }
        frames++;
        int reach = WATCHED + config.relinkGap() + config.maxGap() + COMPARED;
        if (frames - camera.firstKey() == reach + WINDOW) {
            link(frames - WATCHED);
            settle(frames - reach);
        }
    }

    /** Divides each mask in which lost individuals hide among them and its owner. The parts are added to the arguments. */
    private void divideMerged(List<Found> found, Map<Integer, Tracklet> owners, int columns) {
        Function<Tracklet, MovingMask> expected = one -> (MovingMask) Objects.requireNonNull(live.get(one));
        List<Tracklet> lost = new ArrayList<>(live.keySet());
        lost.removeAll(new HashSet<>(owners.values()));
        new TreeMap<>(owners).forEach((index, owner) -> {
            FrameObject whole = found.get(index).object();
            MovingMask first = expected.apply(owner);
            List<Tracklet> inside = new ArrayList<>(List.of(owner));
            lost.stream()
                    .filter(one -> expected.apply(one).hidesIn(whole.mask(), first))
                    .forEach(inside::add);
            List<Rle> places =
                    ComputedList.of(inside, one -> expected.apply(one).expected());
            List<Rle> parts = inside.size() < 2 ? List.of() : TrackCombination.divide(whole.mask(), places);
            if (parts.stream().anyMatch(part -> part.area() == 0)) {
                return;
            }
            for (int i = 0; i < parts.size(); i++) {
                FrameObject part = new FrameObject(parts.get(i), MERGED * whole.score())
                        .with(null, whole.category(), whole.embedding());
                Found shared = new Found(part, new MovingMask(part, columns), true);
                if (i == 0) {
                    found.set(index, shared);
                } else {
                    owners.put(found.size(), inside.get(i));
                    found.add(shared);
                    lost.remove(inside.get(i));
                }
            }
        });
    }

    /** Joins what belongs together among the tracklets that began before a frame. */
    private void link(int before) {
        List<Tracklet> watched =
                tracklets.stream().filter(one -> one.first() < before).toList();
        tracklets.removeIf(one -> one.first() < before);
        IntFunction<Homography> motion = frame -> Objects.requireNonNull(camera.get(frame));
        List<Tracklet> linked = new TrackletLinker(config.relinkGap(), motion).link(watched);
        tracklets.addAll(0, rules.joinsParts() && config.relinkGap() > 0 ? joinParts(linked) : linked);
        identified.replaceAll((identity, tracklet) -> tracklet.current());
        Map<Tracklet, Footprint> expected = new LinkedHashMap<>(live);
        live.clear();
        expected.forEach((tracklet, mask) -> live.putIfAbsent(tracklet.current(), mask));
    }

    private void settle(int before) {
        for (Tracklet one : tracklets) {
            if (one.last() >= before) {
                one.settle(before);
                continue;
            }
            // A shot that goes on asks for no fewer frames.
            double score = one.score(rules.scorePower());
            if (one.seen() >= fewestFrames() && score >= config.minTrackScore()) {
                tracks.add(new Track(tracks.size() + 1, score, one.masks(), one.named()));
            }
            one.sightings().clear();
        }
        tracklets.removeIf(one -> one.sightings().isEmpty());
        identified.values().removeIf(one -> one.sightings().isEmpty());
        camera.headMap(before).clear();
    }

    private int fewestFrames() {
        return Math.min(config.minTrackFrames(), Math.max(1, frames / 2));
    }

    /** By mask the tracklet that goes on with it, as far as there is one. */
    private Map<Integer, Tracklet> owners(List<Found> found) {
        Map<Integer, Tracklet> owners = new HashMap<>();
        for (int j = 0; j < found.size(); j++) {
            Tracklet known = identified.get(found.get(j).object().identity());
            if (known != null) {
                owners.put(j, known);
            }
        }
        List<Tracklet> open = List.copyOf(live.keySet());
        List<Footprint> expected = List.copyOf(live.values());
        Set<Tracklet> taken = new HashSet<>(owners.values());
        double[][] cost = new double[open.size()][found.size()];
        for (int i = 0; i < cost.length; i++) {
            for (int j = 0; j < cost[i].length; j++) {
                boolean free = !owners.containsKey(j)
                        && !taken.contains(open.get(i))
                        && open.get(i).mayBe(found.get(j).object().identity());
                cost[i][j] = free ? 1 - expected.get(i).likeness(found.get(j).cells()) : 1;
            }
        }
        int[] partners = HungarianAssignment.solve(cost);
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] >= 0 && 1 - cost[i][partners[i]] > MIN_IOU) {
                owners.put(partners[i], open.get(i));
            }
        }
        return owners;
    }

    /** The tracks of the shot, the best first; to be called once, after the last frame. No pixel is in two tracks. */
    public List<Track> finish() {
        link(frames);
        settle(frames);
        tracks.removeIf(track -> track.masks().size() < fewestFrames());
        return ranked(tracks);
    }

    /** Numbers tracks from the best one on. */
    static List<Track> ranked(List<Track> tracks) {
        List<Track> bestFirst = new ArrayList<>(tracks);
        bestFirst.sort(Comparator.comparingDouble(Track::score).reversed());
        for (int i = 0; i < bestFirst.size(); i++) {
            bestFirst.set(i, bestFirst.get(i).numbered(i + 1));
        }
        return bestFirst;
    }

    /** Joins the tracklets that are parts of one object, the longest first. */
    private static List<Tracklet> joinParts(List<Tracklet> all) {
        List<Tracklet> whole = new ArrayList<>(all);
        whole.sort(Comparator.comparingInt(Tracklet::seen).reversed());
        boolean joined = true;
        while (joined) {
            joined = false;
            for (int i = 0; i < whole.size(); i++) {
                for (int j = i + 1; j < whole.size(); j++) {
                    Tracklet one = whole.get(i);
                    Tracklet other = whole.get(j);
                    if (one.mayShareAnObjectWith(other) && one.isPartOfOneWith(other)) {
                        one.join(whole.remove(j--));
                        joined = true;
                    }
                }
            }
        }
        return whole;
    }
}
