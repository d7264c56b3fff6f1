package io.flowcut.activities.select;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.activities.select.ClipChoice.Recording;
import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.activities.select.Scan.Sample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Chooses the clips that show the most different things: first moving objects, then scenes, and when nothing new is left, clips that are spread over
 * time. Each next clip is the one whose worth, times its distance from all earlier ones, is largest. That is the greedy k-centre method (Sener and
 * Savarese, Active Learning for Convolutional Neural Networks: A Core-Set Approach, ICLR 2018) with weights. The clips in which a model is probably wrong come before all of these.
 *
 * <p>Call {@link #avoid}, then {@link #add}, and then {@link #choose} once. No scan is kept, so they can be read one at a time. Deterministic.
 */
public final class ClipChooser {
    /** The {@linkplain Signature#distance distance} from which a scene counts as another one. */
    public static final double OTHER_SCENE = 0.25;

    /** The distance from which an object counts as another one. Two events that show one kind of object are about 0.3 apart, and those of two kinds 0.45. */
    static final double OTHER_OBJECT = 0.22;

    /** A clip whose activity times its distance is below this shows too little, or too little that is new, to come before other scenes. */
    private static final double LEAST_GAIN = 0.1;

    /** The share of its gain that an object adds to a clip which has a better one. */
    private static final double FURTHER_OBJECT = 0.5;

    /** Within so many seconds of a chosen clip, an object that seems new is often the same one from another side. Next to that clip, it keeps a share of its gain. */
    private static final double SAME_VISIT = 10;

    private static final double NEXT_TO_A_CLIP = 0.4;

    /** A clip with a weaker sign of an error, or one that repeats so many earlier clips, does not come before new objects. */
    private static final double LEAST_ERROR = 0.02;

    /** What an empty clip is worth when clips are spread over time, in units of activity. */
    private static final double EMPTY_WORTH = 0.05;

    /** A shot of fewer seconds has too few frames to label. It gives a clip only if such clips are wanted, or if its recording has no much longer shot. */
    private static final double SHORTEST_SHOT = 0.9;

    /** Each candidate may be compared with so many objects of the footage to avoid, and with as many scenes. */
    private static final int MOST_AVOIDED = 20_000;

    private final double seconds;
    private final List<Recording> recordings = new ArrayList<>();
    private final List<Candidate> candidates = new ArrayList<>();

    /** They are offered only if all footage is blank, which may then be a plain scene and no fault. */
    private final List<Candidate> blank = new ArrayList<>();

    /** By the indices of their candidates. */
    private final Map<Integer, LikelyError> errors = new HashMap<>();

    private final List<LikelyError> chosenErrors = new ArrayList<>();
    private final Map<String, RangeSet<Double>> avoided = new HashMap<>();
    private final List<Signature> objects = new ArrayList<>();
    private final List<Signature> scenes = new ArrayList<>();

    /** For each recording, the middles of the clips that are chosen or avoided. */
    private final List<NavigableSet<Double>> times = new ArrayList<>();

    private final BitSet chosen = new BitSet();
    private final List<Clip> clips = new ArrayList<>();

    /** A candidate in the queue. Its gain is an upper bound, since it only falls as clips are chosen. */
    private static final class Offer implements Comparable<Offer> {
        private static final double[] NOT_COMPARED = {};

        final int index;
        double gain = Double.POSITIVE_INFINITY;

        /** The novelty of its error, or else the distances of its objects or its scene. */
        double distance = 1;

        double[] distances = NOT_COMPARED;
        int compared;

        Offer(int index) {
            this.index = index;
        }

        @Override
        public int compareTo(Offer other) {
            return gain == other.gain ? Integer.compare(index, other.index) : Double.compare(other.gain, gain);
        }
    }

    /** @param seconds the length of a clip; a clip is shorter only where its shot has no more room */
    public ClipChooser(double seconds) {
        this.seconds = seconds;
    }

    /**
     * Names footage that the clips shall differ from. If a recording of this name is added, none of its clips overlaps this time.
     *
     * @param samples those of this time; none if the footage is gone and was never scanned
     */
    public void avoid(String name, double start, double end, List<Sample> samples) {
        avoided.computeIfAbsent(name, any -> TreeRangeSet.create()).add(Range.closedOpen(start, end));
        for (Sample sample : samples) {
            sample.activeObjects().forEach(object -> remember(objects, object.signature()));
            remember(scenes, sample.scene());
        }
    }

    private static void remember(List<Signature> seen, Signature signature) {
        if (seen.isEmpty() || !seen.getLast().equals(signature)) {
            seen.add(signature);
        }
    }

    /** Offers the clips of a recording. */
    public void add(String name, Scan scan) {
        add(name, scan, List.of());
    }

    /** @param signs where a model may be wrong in it, in the order of their frames */
    public void add(String name, Scan scan, List<ErrorSign> signs) {
        int first = candidates.size();
        RangeSet<Double> taken = avoided.getOrDefault(name, TreeRangeSet.create());
        double longest = scan.shots().stream()
                .mapToDouble(shot -> shot.end() - shot.start())
                .max()
                .orElse(0);
        double shortest = Math.min(SHORTEST_SHOT, Math.min(seconds, longest / 2));
        for (Scan.Shot shot : scan.shots()) {
            if (shot.end() - shot.start() >= shortest) {
                Supplier<ShotTiling> tiling = () -> new ShotTiling(recordings.size(), shot, seconds, taken);
                candidates.addAll(tiling.get().process(/* withBlankTimes= */ false));
                if (candidates.isEmpty()) {
                    blank.addAll(tiling.get().process(/* withBlankTimes= */ true));
                }
            }
        }
        IntStream.range(first, candidates.size())
                .forEach(i -> LikelyError.of(candidates.get(i), signs).ifPresent(error -> errors.put(i, error)));
        recordings.add(Recording.of(name, scan));
        NavigableSet<Double> middles = new TreeSet<>();
        taken.asRanges().forEach(range -> middles.add((range.lowerEndpoint() + range.upperEndpoint()) / 2));
        times.add(middles);
    }

    /** Chooses so many clips, or all that the footage has room for. */
    public ClipChoice choose(int count) {
        if (candidates.isEmpty()) {
            candidates.addAll(blank);
        }
        thin(objects);
        thin(scenes);
        chooseBy(count, this::gainOfError, this::takeError);
        chooseFor(Reason.NEW_OBJECT, count, this::gainOfObjects);
        chooseFor(Reason.NEW_SCENE, count, offer -> {
            double distance =
                    distances(offer, List.of(candidates.get(offer.index).scene()), scenes)[0];
            return distance < OTHER_SCENE ? 0 : distance;
        });
        chooseFor(Reason.SPREAD, count, offer -> {
            Candidate one = candidates.get(offer.index);
            return (EMPTY_WORTH + one.activity()) * timeToOthers(one);
        });
        return new ClipChoice(List.copyOf(clips), List.copyOf(recordings));
    }

    /** Each new object of a clip counts, so a busy passage comes before a quiet one. */
    private double gainOfObjects(Offer offer) {
        Candidate candidate = candidates.get(offer.index);
        List<MovingObject> own = candidate.objects();
        double[] distances = distances(offer, Lists.transform(own, MovingObject::signature), objects);
        double sum = 0;
        double best = 0;
        for (int i = 0; i < distances.length; i++) {
            double gain = distances[i] < OTHER_OBJECT ? 0 : own.get(i).activity() * distances[i];
            sum += gain;
            best = Math.max(best, gain);
        }
        double apart = Ramp.of(timeToNearest(candidate) - seconds, 0, SAME_VISIT);
        double gain = (best + FURTHER_OBJECT * (sum - best)) * (NEXT_TO_A_CLIP + (1 - NEXT_TO_A_CLIP) * apart);
        return best < LEAST_GAIN ? 0 : gain;
    }

    private double gainOfError(Offer offer) {
        LikelyError error = errors.get(offer.index);
        if (error == null) {
            return 0;
        }
        while (offer.compared < chosenErrors.size() && error.strength() * offer.distance >= LEAST_ERROR) {
            offer.distance *= error.noveltyAfter(chosenErrors.get(offer.compared++));
        }
        double gain = error.strength() * offer.distance;
        return gain < LEAST_ERROR ? 0 : gain;
    }

    private void takeError(int index) {
        chosenErrors.add(Objects.requireNonNull(errors.get(index)));
        take(index, chosenErrors.getLast().chosen());
    }

    private static void thin(List<Signature> seen) {
        int size = seen.size();
        if (size > MOST_AVOIDED) {
            for (int i = 0; i < MOST_AVOIDED; i++) {
                seen.set(i, seen.get((int) ((long) i * size / MOST_AVOIDED)));
            }
            seen.subList(MOST_AVOIDED, size).clear();
        }
    }

    private void chooseFor(Reason reason, int count, ToDoubleFunction<Offer> gain) {
        chooseBy(count, gain, index -> {
            Candidate candidate = candidates.get(index);
            take(index, candidate.chosenFor(reason, candidate.bestFrame()));
        });
    }

    /** The lazy greedy method (Minoux, 1978): only the best offer is brought up to date, and it is taken if its gain has not fallen. */
    private void chooseBy(int count, ToDoubleFunction<Offer> gain, IntConsumer take) {
        PriorityQueue<Offer> queue = new PriorityQueue<>();
        for (int i = chosen.nextClearBit(0);
                i < candidates.size() && clips.size() < count;
                i = chosen.nextClearBit(i + 1)) {
            queue.add(new Offer(i));
        }
        while (clips.size() < count && !queue.isEmpty()) {
            Offer offer = queue.remove();
            Candidate candidate = candidates.get(offer.index);
            double before = offer.gain;
            offer.gain = gain.applyAsDouble(offer) * Math.pow((candidate.end() - candidate.start()) / seconds, 2);
            if (offer.gain == before) {
                take.accept(offer.index);
            } else if (offer.gain > 0) {
                queue.add(offer);
            }
            SignOfLife.give();
        }
    }

    /**
     * The distances of an offer's signatures from what has been seen. The comparison pauses as soon as its gain falls, since most offers never return to the
     * top of the queue.
     */
    private static double[] distances(Offer offer, List<Signature> own, List<Signature> seen) {
        if (offer.distances.length == 0) {
            offer.distances = new double[own.size()];
            Arrays.fill(offer.distances, 1);
        }
        for (boolean fallen = own.isEmpty(); !fallen && offer.compared < seen.size(); offer.compared++) {
            for (int i = 0; i < own.size(); i++) {
                double distance = own.get(i).distance(seen.get(offer.compared));
                // An object that has been seen adds nothing to the gain, however near it is.
                fallen |= distance < offer.distances[i] && offer.distances[i] >= OTHER_OBJECT;
                offer.distances[i] = Math.min(offer.distances[i], distance);
            }
        }
        return offer.distances;
    }

    /** The seconds to the nearest clip of its recording. The ends of the recording count at twice their distance, which makes the spacing even. */
    private double timeToOthers(Candidate candidate) {
        Recording recording = recordings.get(candidate.recording());
        double time = candidate.middle();
        return Math.min(2 * Math.min(time - recording.start(), recording.end() - time), timeToNearest(candidate));
    }

    /** The seconds from its middle to that of the nearest clip of its recording; infinite if there is none. */
    private double timeToNearest(Candidate candidate) {
        NavigableSet<Double> others = times.get(candidate.recording());
        double time = candidate.middle();
        double earlier = Objects.requireNonNullElse(others.floor(time), Double.NEGATIVE_INFINITY);
        double later = Objects.requireNonNullElse(others.ceiling(time), Double.POSITIVE_INFINITY);
        return Math.min(time - earlier, later - time);
    }

    private void take(int index, Clip clip) {
        Candidate candidate = candidates.get(index);
        chosen.set(index);
        clips.add(clip);
        times.get(candidate.recording()).add(candidate.middle());
        scenes.add(candidate.scene());
        candidate.objects().forEach(object -> objects.add(object.signature()));
    }
}
