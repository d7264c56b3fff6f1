package io.flowcut.activities.propose.crowd;

import com.google.common.collect.Maps;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.propose.crowd.TileLayout.Budget;
import io.flowcut.activities.propose.crowd.TiledInference.Instances;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the instances that motion misses or merges, in a part of a video. The instance network looks where {@link Candidates} are, at their own
 * scale, and what it finds says where it looks in the next key frame. {@link Resemblance} keeps what looks like the things that move.
 *
 * <p>In a crowd it follows all objects. Elsewhere motion outlines the large ones better, so it follows only small ones, and rests while there are none.
 * Small objects move further for their size, so they get more key frames.
 */
final class CrowdFinder {
    /** Frames for each one in which objects are counted. */
    private static final int COUNTING_STEP = 48;
    /** The patches of a frame that is counted or searched, and those of a key frame for each frame of its step. */
    private static final int SAMPLE_PATCHES = 600;

    private static final int PATCHES_PER_FRAME = 260;
    /** A longer step gets no more patches, so that a high frame rate costs no more. */
    private static final int LONGEST_PAID_STEP = 5;
    /** The factor of the budget where most targets are small, since they cannot share coarse patches. */
    private static final double FOR_SMALL = 1.6;

    private static final double FOR_SMALL_IN_CROWD = 2.2;

    /** The new candidates of one kind that a frame gets, and the masks and regions that it gets in a crowd. */
    private static final int NEW = 2;

    private static final int NEW_IN_CROWD = 8;

    /** The scores from which an instance is looked for in the next key frame, and from which it is sure. */
    private static final double FOLLOWED = 0.4;

    private static final double SURE = 0.5;

    /** The IoU of boxes from which an instance is one that was expected. */
    private static final double EXPECTED = 0.1;

    private final Candidates candidates;
    private final TiledInference network;
    private final InstancesConfig config;
    private final Resemblance resemblance = new Resemblance();
    /** The frames from one key frame to the next: for small objects, and in a crowd. */
    private final int smallStep;

    private final int crowdStep;
    /** The frames over which a small mover is seen to move. It is a multiple of their step, so that no other images are needed. */
    private final int moverGap;
    /** Frames for each one that is searched for small objects. */
    private final int searchStep;

    private final NavigableMap<Integer, List<FrameObject>> found = new TreeMap<>();
    /** The last key frame that was looked at, its instances that are followed, and the sure ones of the one before that it lacked. */
    private int last;

    private List<FrameObject> followed = List.of();
    private List<FrameObject> missed = List.of();

    CrowdFinder(Candidates candidates, TiledInference network, InstancesConfig config) {
        this.candidates = candidates;
        this.network = network;
        this.config = config;
        smallStep = candidates.framesIn(0.11, 1, 6);
        moverGap = Math.max(smallStep, candidates.framesIn(0.14, 1, 2));
        crowdStep = candidates.framesIn(0.17, 3, 10);
        searchStep = candidates.framesIn(0.6, 8, 32);
    }

    /**
     * The instances of each key frame, with their final scores; to be called once.
     *
     * @param besideCrowd says whether the part before or after this one shows a crowd. Two people in front may hide the same crowd here
     */
    Map<Integer, List<FrameObject>> process(BooleanSupplier besideCrowd) {
        // Counting also gives the first examples of the scene's objects.
        CrowdCount count = count();
        if (config.alwaysTiled() || count.isCrowd() || (count.isAlwaysSeveral() && besideCrowd.getAsBoolean())) {
            return followCrowd();
        }
        return followSmall(searchForSmall());
    }

    private Map<Integer, List<FrameObject>> withFinalScores() {
        found.replaceAll((frame, instances) -> ratedFrom(TiledInference.WEAKEST, instances).stream()
                .map(resemblance::rate)
                .toList());
        MergedInstances.divide(found, candidates);
        return found;
    }

    boolean isCrowd() {
        return count().isCrowd();
    }

    private CrowdCount count() {
        List<List<FrameObject>> sample = new ArrayList<>();
        for (int frame :
                sample(COUNTING_STEP, 2).map(candidates::nearestWithObjectness).toArray()) {
            FrameCandidates here = candidates.at(frame, moverGap);
            Targets targets = targets(List.of()).add(here.coarse(), NEW_IN_CROWD);
            sample.add(look(here, targets, new Budget(SAMPLE_PATCHES, SAMPLE_PATCHES))
                    .whole());
        }
        return new CrowdCount(sample.stream().map(this::count).toList(), (int)
                sample(COUNTING_STEP, 1).count());
    }

    private CrowdCount.Frame count(List<FrameObject> instances) {
        List<FrameObject> alike = ratedFrom(FOLLOWED, instances);
        long unlike = instances.stream()
                .filter(one -> one.score() >= FOLLOWED && !alike.contains(one))
                .count();
        return new CrowdCount.Frame(alike.size(), (int) unlike);
    }

    /** The small moving objects that motion sees poorly, in a sample of frames. Those of a single frame are mostly mistakes, and are left out. */
    private NavigableMap<Integer, List<FrameObject>> searchForSmall() {
        NavigableMap<Integer, List<FrameObject>> seen = new TreeMap<>();
        for (int frame : sample(searchStep, 3).toArray()) {
            FrameCandidates here = candidates.at(frame, moverGap);
            Targets targets = targets(List.of()).add(here.separateMovers(), NEW).add(small(here.moving()), 1);
            seen.put(
                    frame,
                    look(here, targets, new Budget(SAMPLE_PATCHES, 0)).whole().stream()
                            .filter(one -> one.score() >= SURE && here.isSmallAndSeparate(one) && here.moves(one))
                            .filter(one -> !here.isOutlinedByMotion(one))
                            .toList());
        }
        seen.values().removeIf(List::isEmpty);
        int near = 5 * searchStep / 2;
        return new TreeMap<>(Maps.filterKeys(
                seen, frame -> seen.subMap(frame - near, frame + near + 1).size() > 1));
    }

    private Map<Integer, List<FrameObject>> followCrowd() {
        for (int frame : keyFrames(crowdStep)) {
            FrameCandidates here = candidates.at(frame, crowdStep);
            Targets targets =
                    targets(expectedIn(frame)).add(here.separateMovers(), 1).add(here.coarse(), NEW_IN_CROWD);
            int usual = patches(crowdStep, 1);
            int forSmall = patches(crowdStep, FOR_SMALL_IN_CROWD);
            Budget budget = targets.areMostlySmall() ? new Budget(forSmall, 0) : new Budget(usual, usual);
            keep(frame, here, look(here, targets, budget), any -> true);
        }
        return withFinalScores();
    }

    private Map<Integer, List<FrameObject>> followSmall(NavigableMap<Integer, List<FrameObject>> seen) {
        for (int frame : keyFrames(smallStep)) {
            if (followed.isEmpty()
                    && missed.isEmpty()
                    && seen.subMap(frame, frame + 2 * searchStep).isEmpty()) {
                found.put(frame, List.of());
                continue;
            }
            FrameCandidates here = candidates.at(frame, moverGap);
            List<FrameObject> expected = expectedIn(frame);
            // Where the camera follows an object that the flow does not see, the object stays in its place.
            expected.addAll(followed);
            Targets targets = targets(expected);
            seen.subMap(frame, frame + searchStep / 2)
                    .forEach((soon, objects) -> targets.add(candidates.carry(objects, soon, frame), NEW));
            targets.add(here.separateMovers(), followed.isEmpty() ? NEW : 1);
            if (frame == 0 || candidates.nearestWithObjectness(frame) != candidates.nearestWithObjectness(last)) {
                targets.add(small(here.coarse()), NEW);
            }
            Predicate<FrameObject> goesOn = one -> FrameCandidates.isSmall(one)
                    && expected.stream()
                            .anyMatch(other -> other.mask().box().iou(one.mask().box()) > EXPECTED);
            keep(
                    frame,
                    here,
                    look(here, targets, new Budget(patches(smallStep, FOR_SMALL), 0)),
                    goesOn.or(here::isSmallAndSeparate));
        }
        return withFinalScores();
    }

    private List<FrameObject> expectedIn(int frame) {
        List<FrameObject> expected = new ArrayList<>(candidates.carry(followed, last, frame));
        expected.addAll(candidates.carry(missed, last, frame));
        return expected;
    }

    private Instances look(FrameCandidates here, Targets targets, Budget budget) {
        double stretch = targets.stretch(InstanceNetwork.TALLEST_PATCH);
        Instances seen = network.process(
                here.image(), new TileLayout(candidates.size()).cover(targets.boxes(), budget, stretch));
        List<FrameObject> whole = here.complete(seen.whole(), targets.expected());
        whole.stream().filter(here::moves).forEach(resemblance::confirm);
        return new Instances(whole, seen.truncated());
    }

    /** A truncated instance is only followed, so that the next tile has all of it. */
    private void keep(int frame, FrameCandidates here, Instances seen, Predicate<FrameObject> wanted) {
        found.put(
                frame,
                seen.whole().stream()
                        .filter(wanted)
                        .filter(one -> !config.movingOnly() || here.moves(one))
                        .toList());
        List<FrameObject> sure = candidates.carry(ratedFrom(SURE, followed), last, frame);
        followed = ratedFrom(
                FOLLOWED,
                Stream.concat(seen.whole().stream(), seen.truncated().stream())
                        .filter(wanted)
                        .toList());
        missed = sure.stream().filter(Predicate.not(targets(followed)::covers)).toList();
        last = frame;
    }

    /** The instances whose final score, by the examples so far, is at least this high. */
    private List<FrameObject> ratedFrom(double score, List<FrameObject> instances) {
        return instances.stream()
                .filter(one -> resemblance.rate(one).score() >= score)
                .toList();
    }

    private Targets targets(List<FrameObject> expected) {
        return new Targets(candidates.size(), expected);
    }

    private static List<FrameObject> small(List<FrameObject> objects) {
        return objects.stream().filter(FrameCandidates::isSmall).toList();
    }

    private static int patches(int step, double factor) {
        return (int) (factor * PATCHES_PER_FRAME * Math.min(step, LONGEST_PAID_STEP));
    }

    /** The first frame comes twice, since the first look only tells the scale of its objects. */
    private int[] keyFrames(int step) {
        int frames = candidates.frames();
        return IntStream.concat(
                        IntStream.of(0), IntStream.range(0, frames).filter(t -> t % step == 0 || t == frames - 1))
                .toArray();
    }

    /** At least so many frames, evenly spread and about a step apart. */
    private IntStream sample(int step, int least) {
        int frames = candidates.frames();
        int count = Math.max(least, Math.round((float) frames / step));
        return IntStream.range(0, count)
                .map(i -> (2 * i + 1) * frames / (2 * count))
                .distinct();
    }
}
