package io.flowcut.activities.track;

import com.google.common.collect.Maps;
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
import io.flowcut.activities.track.Tracklet.Sighting;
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
import java.util.stream.Collectors;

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
    private final int power;
    private final boolean joinsParts;
    private final TrackingRules rules;
    private final List<Tracklet> tracklets = new ArrayList<>();
    /** The tracklets that go on, with where they are, or are expected. */
    private final Map<Tracklet, Footprint> live = new LinkedHashMap<>();

    private final Map<Identity, Tracklet> identified = new HashMap<>();
    private final NavigableMap<Integer, Homography> camera = new TreeMap<>();
    private int frames;

    /** The flow from the last frame to the next one. */
    private Optional<FlowField> forward = Optional.empty();

    /**
     * @param config masks of a score that is too low for it are left out by the caller
     * @param spill takes the masks of the tracks
     */
    public TrackBuilder(MatchingConfig config, TrackingRules rules, MaskSpill spill) {
        this.spill = spill;
        this.config = config;
        joinsParts = rules.joinsParts() && config.relinkGap() > 0;
        power = rules.scorePower();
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
        live.entrySet()
                .removeIf(one ->
                        one.getValue().area() == 0 || frames - one.getKey().last() > config.maxGap());

        int columns = grid.map(FlowField::width)
                .orElseGet(() -> CoarseFlow.cells(masks.width(), masks.width(), masks.height()));
        int rows = grid.map(FlowField::height)
                .orElseGet(() -> CoarseFlow.cells(masks.height(), masks.width(), masks.height()));
        List<FrameObject> found = new ArrayList<>();
        List<Footprint> cells = new ArrayList<>();
        for (FrameObject mask : masks.objects()) {
            Footprint one = rules.individuals()
                    ? new MovingMask(mask, columns)
                    : rules.keyFrames() ? RigidMask.of(mask, columns, back) : GridMask.of(mask.mask(), columns, rows);
            if (one.area() > 0) {
                found.add(mask);
                cells.add(one);
            }
        }
        Map<Integer, Tracklet> owners = owners(found, cells);
        Set<Integer> shared = rules.individuals() ? divideMerged(found, cells, owners, columns) : Set.of();
        for (int i = 0; i < found.size(); i++) {
            Tracklet owner = owners.get(i);
            if (owner == null) {
                owner = new Tracklet();
                tracklets.add(owner);
            }
            Identity identity = found.get(i).identity();
            if (identity != null) {
                identified.put(identity, owner);
                owner.identify(identity);
            }
            Footprint expected = live.get(owner);
            double stability = expected != null ? expected.likeness(cells.get(i)) : frames == 0 ? 1 : 0;
            if (expected != null) {
                cells.get(i).follow(expected, shared.contains(i));
            }
            owner.see(Sighting.of(frames, found.get(i), cells.get(i), stability));
            owner.vote(found.get(i));
            live.put(owner, cells.get(i));
        }
        frames++;
        int reach = WATCHED + config.relinkGap() + config.maxGap() + COMPARED;
        if (frames - camera.firstKey() == reach + WINDOW) {
            link(frames - WATCHED);
            settle(frames - reach);
        }
    }

    /** Divides each mask in which lost individuals hide among them and its owner. The parts are added to the arguments, and their indices returned. */
    private Set<Integer> divideMerged(
            List<FrameObject> found, List<Footprint> cells, Map<Integer, Tracklet> owners, int columns) {
        Map<Tracklet, MovingMask> expected = Maps.transformValues(live, MovingMask.class::cast);
        List<Tracklet> lost = new ArrayList<>(live.keySet());
        lost.removeAll(new HashSet<>(owners.values()));
        Set<Integer> shared = new HashSet<>();
        new TreeMap<>(owners).forEach((index, owner) -> {
            FrameObject whole = found.get(index);
            List<Tracklet> inside = new ArrayList<>(List.of(owner));
            MovingMask first = Objects.requireNonNull(expected.get(owner));
            lost.stream()
                    .filter(one -> Objects.requireNonNull(expected.get(one)).hidesIn(whole.mask(), first))
                    .forEach(inside::add);
            List<Rle> parts = inside.size() < 2
                    ? List.of()
                    : TrackCombination.divide(
                            whole.mask(),
                            inside.stream()
                                    .map(expected::get)
                                    .map(MovingMask::expected)
                                    .toList());
            if (parts.stream().anyMatch(part -> part.area() == 0)) {
                return;
            }
            for (int i = 0; i < parts.size(); i++) {
                FrameObject part = new FrameObject(parts.get(i), MERGED * whole.score())
                        .with(null, whole.category(), whole.embedding());
                int at = i == 0 ? index : found.size();
                if (i > 0) {
                    found.add(part);
                    cells.add(first);
                }
                found.set(at, part);
                cells.set(at, new MovingMask(part, columns));
                owners.put(at, inside.get(i));
                lost.remove(inside.get(i));
                shared.add(at);
            }
        });
        return shared;
    }

    /** Joins what belongs together among the tracklets that began before a frame. */
    private void link(int before) {
        Map<Boolean, List<Tracklet>> began =
                tracklets.stream().collect(Collectors.partitioningBy(one -> one.first() < before));
        List<Tracklet> linked = new TrackletLinker(config, frame -> Objects.requireNonNull(camera.get(frame)))
                .link(Objects.requireNonNull(began.get(true)));
        tracklets.clear();
        tracklets.addAll(joinsParts ? joinParts(linked) : linked);
        tracklets.addAll(began.get(false));
        identified.replaceAll((identity, tracklet) -> tracklet.current());
        Map<Tracklet, Footprint> expected = new LinkedHashMap<>(live);
        live.clear();
        expected.forEach((tracklet, mask) -> live.putIfAbsent(tracklet.current(), mask));
    }

    private void settle(int before) {
        for (Tracklet one : tracklets) {
            if (one.last() >= before) {
                one.settle(before, spill);
                continue;
            }
            // A shot that goes on asks for no fewer frames.
            double score = one.score(power);
            if (one.seen() >= fewestFrames() && score >= config.minTrackScore()) {
                tracks.add(new Track(tracks.size() + 1, score, one.masks(spill), one.named()));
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
    private Map<Integer, Tracklet> owners(List<FrameObject> found, List<Footprint> masks) {
        Map<Integer, Tracklet> owners = new HashMap<>();
        for (int j = 0; j < found.size(); j++) {
            Tracklet known = identified.get(found.get(j).identity());
            if (known != null) {
                owners.put(j, known);
            }
        }
        List<Tracklet> open = List.copyOf(live.keySet());
        List<Footprint> expected = List.copyOf(live.values());
        Set<Tracklet> taken = new HashSet<>(owners.values());
        double[][] cost = new double[open.size()][masks.size()];
        for (int i = 0; i < cost.length; i++) {
            for (int j = 0; j < cost[i].length; j++) {
                boolean free = !owners.containsKey(j)
                        && !taken.contains(open.get(i))
                        && open.get(i).mayBe(found.get(j).identity());
                cost[i][j] = free ? 1 - expected.get(i).likeness(masks.get(j)) : 1;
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
        return ranked(tracks.stream()
                .filter(track -> track.masks().size() >= fewestFrames())
                .toList());
    }

    /** Numbers tracks from the best one on. */
    static List<Track> ranked(List<Track> tracks) {
        List<Track> numbered = new ArrayList<>(tracks.size());
        tracks.stream()
                .sorted(Comparator.comparingDouble(Track::score).reversed())
                .forEachOrdered(track ->
                        numbered.add(new Track(numbered.size() + 1, track.score(), track.masks(), track.named())));
        return numbered;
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
