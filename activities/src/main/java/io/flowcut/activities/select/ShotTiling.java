package io.flowcut.activities.select;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Divides a shot into candidates that do not overlap. The most active times get theirs first, with the action in the middle, and further candidates fill
 * the time between them, unless the frames are blank.
 */
final class ShotTiling {
    /** Times that differ by less than this are equal but for rounding. */
    private static final double ROUNDING = 1e-6;

    private final int recording;
    private final Shot shot;
    private final double length;
    private final RangeSet<Double> free = TreeRangeSet.create();
    private final List<Candidate> candidates = new ArrayList<>();

    private record Peak(double seconds, double activity) {}

    /**
     * @param length of a clip, in seconds
     * @param taken the times that no candidate may have
     */
    ShotTiling(int recording, Shot shot, double length, RangeSet<Double> taken) {
        this.recording = recording;
        this.shot = shot;
        this.length = Math.min(length, shot.end() - shot.start());
        Range<Double> whole = Range.closedOpen(shot.start(), shot.end());
        free.add(whole);
        free.removeAll(taken.subRangeSet(whole));
    }

    /** The candidates in the order of time. */
    List<Candidate> process(boolean withBlankTimes) {
        for (Peak peak : peaks()) {
            Range<Double> gap = free.rangeContaining(peak.seconds);
            if (gap != null && gap.upperEndpoint() - gap.lowerEndpoint() >= length - ROUNDING) {
                double latest = gap.upperEndpoint() - length;
                double start = Math.max(gap.lowerEndpoint(), Math.min(latest, peak.seconds - length / 2));
                take(start, Math.min(gap.upperEndpoint(), start + length));
            }
        }
        if (!withBlankTimes) {
            removeBlankTimes();
        }
        for (Range<Double> gap : List.copyOf(free.asRanges())) {
            double start = gap.lowerEndpoint();
            // Only times with a sample give a candidate, and a time-lapse video has few of them.
            for (Sample sample : shot.between(start, gap.upperEndpoint())) {
                start += length * Math.max(0, Math.floor((sample.seconds() - start) / length));
                if (sample.seconds() >= start - ROUNDING && gap.upperEndpoint() - start > length / 2) {
                    double end = Math.min(gap.upperEndpoint(), start + length);
                    take(start, end);
                    start = end;
                }
            }
        }
        candidates.sort(Comparator.comparingDouble(Candidate::start));
        return candidates;
    }

    /** A fault may have begun just after the sample before a blank one, and may last until just before the next. */
    private void removeBlankTimes() {
        List<Sample> samples = shot.samples();
        for (int i = 0; i < samples.size(); i++) {
            if (samples.get(i).blank()) {
                double from = i > 0 ? samples.get(i - 1).seconds() : shot.start();
                free.remove(Range.closedOpen(
                        from, i + 1 < samples.size() ? samples.get(i + 1).seconds() : shot.end()));
            }
        }
    }

    /** For each active sample, the sum and the centre of the activity of all objects around it. The highest sum comes first. */
    private List<Peak> peaks() {
        List<Peak> peaks = new ArrayList<>();
        for (Sample sample : shot.samples()) {
            if (sample.isActive()) {
                double sum = 0;
                double moment = 0;
                for (Sample near : shot.between(sample.seconds() - length / 2, sample.seconds() + length / 2)) {
                    double activity = near.objects().stream()
                            .mapToDouble(MovingObject::activity)
                            .sum();
                    sum += activity;
                    moment += activity * (near.seconds() - sample.seconds());
                }
                peaks.add(new Peak(sample.seconds() + moment / sum, sum));
            }
        }
        peaks.sort(Comparator.comparingDouble(Peak::activity).reversed());
        return peaks;
    }

    private void take(double start, double end) {
        free.remove(Range.closedOpen(start, end));
        List<Sample> samples = shot.between(start, end);
        int firstFrame = shot.frameAt(start);
        int endFrame = shot.frameAt(end);
        if (samples.isEmpty() || endFrame <= firstFrame) {
            return;
        }
        Sample best = Collections.max(samples, Comparator.comparingDouble(Sample::activity));
        double activity = samples.stream().mapToDouble(Sample::activity).sum() / samples.size();
        candidates.add(new Candidate(
                recording,
                start,
                end,
                firstFrame,
                endFrame,
                best.frame(),
                (float) activity,
                objects(samples),
                best.scene()));
    }

    /**
     * The objects of some samples. The busiest sample says how many there are, and each view in another sample goes to the one that it is most like. The mean of
     * an object's views tells its kind much better than any one of them.
     */
    private static List<MovingObject> objects(List<Sample> samples) {
        List<List<MovingObject>> views =
                samples.stream().map(Sample::activeObjects).toList();
        List<MovingObject> seeds = Collections.max(views, Comparator.comparingInt(List::size));
        List<List<MovingObject>> objects = seeds.stream()
                .<List<MovingObject>>map(seed -> new ArrayList<>())
                .toList();
        for (List<MovingObject> ofSample : views) {
            Set<Integer> open = IntStream.range(0, seeds.size()).boxed().collect(Collectors.toCollection(TreeSet::new));
            for (MovingObject view : ofSample) {
                Integer nearest = Collections.min(
                        open,
                        Comparator.comparingDouble(i -> seeds.get(i).signature().distance(view.signature())));
                open.remove(nearest);
                objects.get(nearest).add(view);
            }
        }
        return objects.stream().map(one -> mean(one, samples.size())).toList();
    }

    private static MovingObject mean(List<MovingObject> views, int samples) {
        double[] weights = views.stream().mapToDouble(MovingObject::activity).toArray();
        return new MovingObject(
                (float) (Arrays.stream(weights).sum() / samples),
                Signature.mean(views.stream().map(MovingObject::signature).toList(), weights));
    }
}
