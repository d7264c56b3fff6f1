package io.flowcut.activities.select;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides a shot into candidates that do not overlap. The most active times get theirs first, with the action in the middle, and further candidates fill
 * the time between them.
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
    List<Candidate> process() {
        for (Peak peak : peaks()) {
            Range<Double> gap = free.rangeContaining(peak.seconds);
            if (gap != null && gap.upperEndpoint() - gap.lowerEndpoint() >= length - ROUNDING) {
                double latest = gap.upperEndpoint() - length;
                double start = Math.max(gap.lowerEndpoint(), Math.min(latest, peak.seconds - length / 2));
                take(start, Math.min(gap.upperEndpoint(), start + length));
            }
        }
        for (Range<Double> gap : List.copyOf(free.asRanges())) {
            double start = gap.lowerEndpoint();
            while (gap.upperEndpoint() - start > length / 2) {
                double end = Math.min(gap.upperEndpoint(), start + length);
                take(start, end);
                start = end;
            }
        }
        candidates.sort(Comparator.comparingDouble(Candidate::start));
        return candidates;
    }

    /** For each active sample, the sum and the centre of the activity around it. The highest sum comes first. */
    private List<Peak> peaks() {
        List<Peak> peaks = new ArrayList<>();
        for (Sample sample : shot.samples()) {
            if (sample.isActive()) {
                double sum = 0;
                double moment = 0;
                for (Sample near : shot.between(sample.seconds() - length / 2, sample.seconds() + length / 2)) {
                    sum += near.activity();
                    moment += near.activity() * (near.seconds() - sample.seconds());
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
                object(samples),
                best.scene()));
    }

    /** The mean of an object's views tells its kind much better than any one of them. */
    private static @Nullable Signature object(List<Sample> samples) {
        List<Sample> active = samples.stream().filter(Sample::isActive).toList();
        return active.isEmpty()
                ? null
                : Signature.mean(
                        active.stream()
                                .map(sample -> sample.object().orElseThrow())
                                .toList(),
                        active.stream().mapToDouble(Sample::activity).toArray());
    }
}
