package io.flowcut.activities.matching;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.mask.FrameMasks;
import io.flowcut.activities.mask.Identity;
import io.flowcut.activities.matching.Tracklet.Sighting;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One identity per object across a shot.
 *
 * <ol>
 *   <li>The last mask of every tracklet is carried to the next frame along the flow. Each tracklet gets at most one of the
 *       masks there, by {@link HungarianAssignment} on IoU; masks without a tracklet begin one. Masks of one {@link Identity} are one tracklet.
 *   <li>In the end, what was not seen for a while is joined ({@link TrackletLinker}), and then the ends of what passes behind
 *       something ({@link Tracklet#isPartOfOneWith}).
 * </ol>
 *
 * <p>Between frames only run lengths are kept, and a mask on the grid of the flow for each tracklet that goes on.
 */
public final class TrackBuilder {
    /** IoU that a mask and a tracklet's last mask, carried along the flow, must exceed; the flow falls behind what is fast. */
    private static final double MIN_IOU = 0.15;

    private final MatchingConfig config;
    private final int power;
    private final boolean joinsParts;
    private final List<Tracklet> tracklets = new ArrayList<>();
    /** The tracklets that go on, with where they are, or are expected. */
    private final Map<Tracklet, GridMask> live = new LinkedHashMap<>();

    private final Map<Identity, Tracklet> identified = new HashMap<>();
    private final List<Homography> camera = new ArrayList<>();
    private int frames;

    /**
     * For masks whose scores are the confidence of a network or of a cut.
     *
     * @param config masks of a score that is too low for it are left out by the caller
     */
    public TrackBuilder(MatchingConfig config) {
        this(config, 1, true);
    }

    private TrackBuilder(MatchingConfig config, int power, boolean joinsParts) {
        this.joinsParts = joinsParts && config.relinkGap() > 0;
        this.config = config;
        this.power = power;
    }

    /**
     * For the masks of the method that the settings name. Those of the default method score by their mean foreground probability. Even junk has
     * more than 0.5 of it, so its square is closer to the IoU.
     */
    public static TrackBuilder of(PipelineConfig method, MatchingConfig config) {
        return method.prediction().named()
                ? ofModel(config)
                : new TrackBuilder(config, method.objectsByNetwork() ? 1 : 2, true);
    }

    /** For the masks of a trained model. It has learned what belongs to one object, so two of its instances are never joined as parts. */
    public static TrackBuilder ofModel(MatchingConfig config) {
        return new TrackBuilder(config, 1, false);
    }

    /**
     * Takes the next frame of the shot.
     *
     * @param masks disjoint masks of frame t; frames must come in order without holes, from 0
     * @param motion motion of frame t; where there is none masks are expected where they were. All fields of a shot have one
     *     size
     */
    public void add(FrameMasks masks, CoarseFlow.Motion motion) {
        if (masks.frame() != frames) {
            throw new IllegalArgumentException("frame " + masks.frame() + " instead of " + frames);
        }
        camera.add(motion.camera());
        Optional<FlowField> back = motion.flow().backward();
        Optional<FlowField> grid = back.or(motion.flow()::forward);
        live.replaceAll((tracklet, mask) -> mask.carry(back));
        live.entrySet()
                .removeIf(one ->
                        one.getValue().area() == 0 || frames - one.getKey().last() > config.maxGap());

        int columns = grid.map(FlowField::width)
                .orElseGet(() -> CoarseFlow.cells(masks.width(), masks.width(), masks.height()));
        int rows = grid.map(FlowField::height)
                .orElseGet(() -> CoarseFlow.cells(masks.height(), masks.width(), masks.height()));
        List<FrameMask> found = new ArrayList<>();
        List<GridMask> cells = new ArrayList<>();
        for (FrameMask mask : masks.masks()) {
            GridMask one = GridMask.of(mask.mask(), columns, rows);
            if (one.area() > 0) {
                found.add(mask);
                cells.add(one);
            }
        }
        Map<Integer, Tracklet> owners = owners(found, cells);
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
            GridMask expected = live.get(owner);
            double stability = expected != null ? expected.iou(cells.get(i)) : frames == 0 ? 1 : 0;
            owner.see(Sighting.of(frames, found.get(i), cells.get(i), stability));
            owner.vote(found.get(i));
            live.put(owner, cells.get(i));
        }
        frames++;
    }

    /** By mask the tracklet that goes on with it, as far as there is one. */
    private Map<Integer, Tracklet> owners(List<FrameMask> found, List<GridMask> masks) {
        Map<Integer, Tracklet> owners = new HashMap<>();
        for (int j = 0; j < found.size(); j++) {
            Tracklet known = identified.get(found.get(j).identity());
            if (known != null) {
                owners.put(j, known);
            }
        }
        List<Tracklet> open = List.copyOf(live.keySet());
        List<GridMask> expected = List.copyOf(live.values());
        double[][] cost = new double[open.size()][masks.size()];
        for (int i = 0; i < cost.length; i++) {
            for (int j = 0; j < cost[i].length; j++) {
                boolean free = !owners.containsKey(j)
                        && !owners.containsValue(open.get(i))
                        && open.get(i).mayBe(found.get(j).identity());
                cost[i][j] = free ? 1 - expected.get(i).iou(masks.get(j)) : 1;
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
        int fewest = Math.min(config.minTrackFrames(), Math.max(1, frames / 2));
        List<Tracklet> linked = new TrackletLinker(config, camera).link(tracklets);
        List<Tracklet> best = (joinsParts ? joinParts(linked) : linked)
                .stream()
                        .filter(one -> one.seen() >= fewest && one.score(power) >= config.minTrackScore())
                        .sorted(Comparator.comparingDouble((Tracklet one) -> one.score(power))
                                .reversed())
                        .toList();
        List<Track> tracks = new ArrayList<>();
        best.forEach(one -> tracks.add(new Track(tracks.size() + 1, one.score(power), one.masks(), one.named())));
        return tracks;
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
