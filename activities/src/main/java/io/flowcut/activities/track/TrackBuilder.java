package io.flowcut.activities.track;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.track.FrameLinker.Link;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One identity per object across a shot, in two steps.
 *
 * <ol>
 *   <li>Objects are linked from frame to frame into tracklets ({@link FrameLinker}). Masks of one {@link Identity} are one tracklet, and a mask that
 *       holds several individuals is divided among them ({@link Contacts}).
 *   <li>The tracklets are checked where they have met ({@link Crossings}), and joined where an object was not seen for a while
 *       ({@link TrackletLinker}), or has passed behind something ({@link Tracklet#isPartOfOneWith}). With a count, they end as so many
 *       {@link Individuals}. {@code matching.relinkGap=0} switches the joining off.
 * </ol>
 *
 * <p>A shot may last for days. So the second step is also taken every thousand frames, and what lies further back than a link can reach
 * then settles: its masks go to a {@link MaskSpill}, and a tracklet that has ended becomes a track. Time and memory for a frame stay the same.
 */
public final class TrackBuilder {
    /** The factor of the score of a mask that was divided among individuals. */
    private static final double MERGED = 0.7;

    /** The likeness that links two masks of a detector. What stays visible of an object that is being occluded changes quickly. */
    private static final double LEAST_FOR_MASKS = 0.05;

    /** Frames from one settling to the next. */
    private static final int WINDOW = 1000;

    /** Frames that a tracklet is watched before it is linked; also the longest that an {@link Identity} lasts. */
    private static final int WATCHED = 240;

    /** Frames of the end of a tracklet that are left when another one may still be linked to it. */
    private static final int COMPARED = 60;

    private final MatchingConfig config;
    private final TrackingRules rules;
    private final MaskSpill spill;
    private final FrameLinker<Tracklet> linker;
    private final Crossings crossings;
    private final TrackletLinker joiner;
    private final IntToDoubleFunction clock;
    private final DetectedTracks detected;
    private final List<Tracklet> tracklets = new ArrayList<>();
    private final List<Fragment> finished = new ArrayList<>();
    private final Map<Identity, Tracklet> identified = new HashMap<>();
    private final NavigableMap<Integer, Homography> camera = new TreeMap<>();
    private int frames;

    /** The flow from the last frame to the next one. */
    private Optional<FlowField> forward = Optional.empty();

    /** An object of the present frame, with the tracklet that goes on with it. */
    private record Association(FrameObject object, Footprint cells, Optional<Tracklet> owner) {}

    /** @param config masks of a score that is too low for it are left out by the caller */
    public TrackBuilder(MatchingConfig config, TrackingRules rules, MaskSpill spill) {
        this(config, rules, spill, frame -> frame, new DetectionTally());
    }

    /** @param clock the time of each frame that was added, in {@linkplain TrackingRules#STEPS_A_SECOND steps}; it matters only for detections */
    TrackBuilder(
            MatchingConfig config,
            TrackingRules rules,
            MaskSpill spill,
            IntToDoubleFunction clock,
            DetectionTally tally) {
        this.clock = clock;
        detected = new DetectedTracks(rules, clock, spill, tally);
        this.config = config;
        this.rules = rules;
        this.spill = spill;
        linker = rules.linksByTime()
                ? new FrameLinker<>(
                        (frame, later) ->
                                later - frame <= rules.maxGap(config) && TrackingRules.isBrief(clock, frame, later),
                        rules.detectsMasks() ? LEAST_FOR_MASKS : FrameLinker.LEAST_LIKENESS)
                : new FrameLinker<>(config.maxGap());
        crossings = new Crossings(rules.individuals());
        joiner = new TrackletLinker(
                config.relinkGap(),
                rules,
                rules.linksByTime() ? clock : frame -> frame,
                frame -> Objects.requireNonNull(camera.get(frame)),
                tally);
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
        linker.advance(forward, back);
        forward = motion.flow().forward();
        int columns = grid.map(FlowField::width)
                .orElseGet(() -> CoarseFlow.cells(masks.width(), masks.width(), masks.height()));
        int rows = grid.map(FlowField::height)
                .orElseGet(() -> CoarseFlow.cells(masks.height(), masks.width(), masks.height()));
        List<Link<Tracklet>> open = new ArrayList<>();
        for (Association one :
                rules.individuals() ? individuals(masks, columns) : objects(masks, columns, rows, back)) {
            Tracklet owner = one.owner().orElseGet(this::begin);
            Link<Tracklet> link = linker.link(owner, one.cells());
            owner.see(
                    frames,
                    rules.linksByTime() ? withRecentEmbedding(one.object(), owner) : one.object(),
                    one.cells(),
                    frames == 0 ? 1 : link.stability());
            if (one.object().identity() != null) {
                identified.put(one.object().identity(), owner);
            } else if (!rules.prompts()) {
                open.add(link);
            }
        }
        crossings.add(frames, open);
        frames++;
        int reach = WATCHED + rules.mostFrames(joiner.longestGap()) + rules.maxGap(config) + COMPARED;
        if (frames - camera.firstKey() == reach + WINDOW) {
            link(frames - WATCHED);
            settle(frames - reach);
        }
    }

    /** The sightings of one step share an embedding, since these take most of the tracker's memory. */
    private FrameObject withRecentEmbedding(FrameObject object, Tracklet owner) {
        Map.Entry<Integer, Tracklet.Sighting> last = owner.sightings().lastEntry();
        return last != null && (long) clock.applyAsDouble(last.getKey()) == (long) clock.applyAsDouble(frames)
                ? object.with(
                        object.identity(),
                        object.category(),
                        last.getValue().object().embedding())
                : object;
    }

    private Tracklet begin() {
        Tracklet tracklet = new Tracklet(spill, rules);
        tracklets.add(tracklet);
        return tracklet;
    }

    /** Objects that are followed along the flow, or by their identities. */
    private List<Association> objects(FrameObjects masks, int columns, int rows, Optional<FlowField> back) {
        List<Association> found = new ArrayList<>();
        for (FrameObject object : masks.objects()) {
            Footprint cells = rules.keyFrames()
                    ? RigidMask.of(object, columns, back, rules)
                    : GridMask.of(object.mask(), columns, rows);
            if (cells.area() > 0) {
                found.add(new Association(object, cells, Optional.ofNullable(identified.get(object.identity()))));
            }
        }
        Set<Tracklet> taken =
                found.stream().flatMap(one -> one.owner().stream()).collect(Collectors.toSet());
        BiPredicate<Tracklet, Integer> free =
                (tracklet, index) -> found.get(index).owner().isEmpty()
                        && !taken.contains(tracklet)
                        && tracklet.mayBe(found.get(index).object().identity());
        linker.assign(found.stream().map(Association::cells).toList(), free).forEach((index, owner) -> {
            Association one = found.get(index);
            found.set(index, new Association(one.object(), one.cells(), Optional.of(owner)));
        });
        return found;
    }

    /** Objects that are followed by their own motion. A mask in which several are expected is divided among them. */
    private List<Association> individuals(FrameObjects masks, int columns) {
        List<Body> bodies = new ArrayList<>();
        for (int i = 0; i < masks.objects().size(); i++) {
            FrameObject object = masks.objects().get(i);
            if (object.mask().area() > 0) {
                Embedding embedding = Objects.requireNonNull(object.embedding());
                Body.Source source = new Body.Source(i, embedding, object.category(), (double) columns / masks.width());
                bodies.add(new Body(Blob.of(object.mask()), source));
            }
        }
        // Those that are there from the start have not come out of another one.
        if (rules.findsDivisions() && frames > 0) {
            bodies.forEach(Body::mayBeAPiece);
        }
        if (bodies.isEmpty()) {
            return List.of();
        }
        double usualArea = Median.of(Stream.concat(
                        bodies.stream(), linker.owners().stream().map(owner -> (Body) linker.expected(owner)))
                .filter(body -> !body.isGuessed())
                .mapToDouble(Body::recentArea)
                .toArray());
        FrameSize size = new FrameSize(masks.width(), masks.height());
        List<Association> found = new ArrayList<>();
        for (Contacts.Individual<Tracklet> one : new Contacts<>(linker, rules.count(), usualArea).process(bodies)) {
            FrameObject object = masks.objects().get(one.body().index());
            if (one.body().isPart()) {
                object = new FrameObject(one.body().pixels().mask(size, size), MERGED * object.score())
                        .with(null, object.category(), object.embedding())
                        .withActivity(object.activity());
            }
            found.add(new Association(object, one.body(), one.owner()));
        }
        return found;
    }

    /** Joins what belongs together among the tracklets that began before a frame. */
    private void link(int before) {
        crossings.resolve(before, linker);
        List<Tracklet> watched =
                tracklets.stream().filter(one -> one.first() < before).toList();
        tracklets.removeIf(one -> one.first() < before);
        List<Tracklet> linked = joiner.link(watched);
        tracklets.addAll(0, rules.joinsParts() && config.relinkGap() > 0 ? joinParts(linked) : linked);
        identified.replaceAll((identity, tracklet) -> tracklet.current());
        linker.replaceOwners(Tracklet::current);
    }

    private void settle(int before) {
        for (Tracklet one : tracklets) {
            if (one.last() >= before) {
                one.settle(before);
                continue;
            }
            // A shot that goes on asks for no fewer frames.
            double score = rules.needsEvidence() ? one.meanMaskScore() : one.score(rules.scorePower());
            if (rules.detections()) {
                List<Track> tracks = isConfident(one) ? detected.split(one.masks(), one.settledClasses()) : List.of();
                tracks.forEach(track -> finished.add(new Fragment(track, one.settledTraits(), 0)));
            } else if (one.seen() >= fewestFrames() && score >= config.minTrackScore() && isConfident(one)) {
                Track track = new Track(finished.size() + 1, score, one.masks(), one.named());
                finished.add(new Fragment(track, one.settledTraits(), one.settledActivity()));
            }
            one.sightings().clear();
        }
        tracklets.removeIf(one -> one.sightings().isEmpty());
        identified.values().removeIf(one -> one.sightings().isEmpty());
        camera.headMap(before).clear();
    }

    private boolean isConfident(Tracklet tracklet) {
        return !rules.needsConfidentMask() || tracklet.bestMaskScore() >= rules.confident();
    }

    private int fewestFrames() {
        return Math.min(config.minTrackFrames(), Math.max(1, frames / 2));
    }

    /** The tracks of the shot, the best first; to be called once, after the last frame. */
    public List<Track> finish() {
        link(frames);
        settle(frames);
        finished.removeIf(one -> one.track().masks().size() < fewestFrames());
        List<Fragment> kept = (rules.needsEvidence() ? TrackEvidence.scored(finished, frames) : finished)
                .stream()
                        .filter(one -> one.track().score() >= config.minTrackScore())
                        .toList();
        if (rules.detections()) {
            kept = detected.withoutContradicted(kept, frames);
        }
        return ranked(
                rules.count() > 0
                        ? Individuals.of(kept, rules, spill)
                        : kept.stream().map(Fragment::track).toList());
    }

    /** Numbers tracks from the best one on. */
    public static List<Track> ranked(List<Track> tracks) {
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
