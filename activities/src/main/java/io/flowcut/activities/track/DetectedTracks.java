package io.flowcut.activities.track;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Makes tracks of the tracklets of a detector or a trained model. A track has one class, so a lasting change of the class begins a new track, while a flicker is overruled.
 * The score of a track is the mean confidence of its detections.
 *
 * @param clock the time of each tracked frame, in {@linkplain TrackingRules#STEPS_A_SECOND steps}
 */
record DetectedTracks(TrackingRules rules, IntToDoubleFunction clock, MaskSpill spill, DetectionTally tally) {
    /** What a change of the class costs, in steps with the wrong class. So another class must last almost a second, or half as long at an end of a track. */
    private static final double CHANGE = 2.25;

    /** Frames that are further apart than so many steps say nothing about each other. */
    private static final double NEIGHBOURING = 1.25;

    /** So many gaps in a shot say nothing about how its objects move. */
    private static final int FEW_GAPS = 2;

    /** Consecutive masks to which the detector gave one class. */
    private record Run(String name, int from, int end, int confident, double steps) {}

    /** @param classes by the frames in which they begin */
    List<Track> split(List<TrackMask> masks, NavigableMap<Integer, String> classes) {
        List<Run> runs = runs(masks, classes);
        List<String> names = smoothed(runs);
        List<Track> tracks = new ArrayList<>();
        for (int first = 0, next = 1; first < runs.size(); next++) {
            if (next == runs.size() || !names.get(next).equals(names.get(first))) {
                tracks.add(track(masks, runs.subList(first, next), names.get(first)));
                first = next;
            }
        }
        return tracks;
    }

    private List<Run> runs(List<TrackMask> masks, NavigableMap<Integer, String> classes) {
        List<Run> runs = new ArrayList<>();
        classes.forEach((frame, name) -> {
            Integer next = classes.higherKey(frame);
            int from = TrackMask.before(masks, frame);
            int end = next == null ? masks.size() : TrackMask.before(masks, next);
            int confident = 0;
            double steps = 0;
            for (TrackMask mask : masks.subList(from, end)) {
                if (mask.score() >= rules.confident()) {
                    int later = Math.max(1, mask.frame());
                    steps += Math.max(Double.MIN_NORMAL, clock.applyAsDouble(later) - clock.applyAsDouble(later - 1));
                    confident++;
                }
            }
            runs.add(new Run(name, from, end, confident, steps));
        });
        return runs;
    }

    /** The class of each run that agrees with the detector for the longest time, less the cost of the changes (Viterbi). */
    private static List<String> smoothed(List<Run> runs) {
        List<String> names = runs.stream().map(Run::name).distinct().toList();
        double[][] agreement = new double[runs.size() + 1][names.size()];
        for (int i = 0; i < runs.size(); i++) {
            double[] before = agreement[i];
            double changed = before[best(before)] - CHANGE;
            Arrays.setAll(agreement[i + 1], name -> Math.max(before[name], changed));
            agreement[i + 1][names.indexOf(runs.get(i).name())] += runs.get(i).steps();
        }
        String[] chosen = new String[runs.size()];
        int name = best(agreement[runs.size()]);
        for (int i = runs.size() - 1; i >= 0; i--) {
            chosen[i] = names.get(name);
            int best = best(agreement[i]);
            name = agreement[i][best] - CHANGE > agreement[i][name] ? best : name;
        }
        return List.of(chosen);
    }

    private static int best(double[] values) {
        int best = 0;
        for (int i = 1; i < values.length; i++) {
            best = values[i] > values[best] ? i : best;
        }
        return best;
    }

    private Track track(List<TrackMask> masks, List<Run> runs, String name) {
        MaskSpill.Builder own = spill.builder();
        masks.subList(runs.get(0).from(), runs.getLast().end()).forEach(own::add);
        int confident = runs.stream().mapToInt(Run::confident).sum();
        int agreeing = runs.stream()
                .filter(run -> run.name().equals(name))
                .mapToInt(Run::confident)
                .sum();
        tally.reclassified += confident - agreeing;
        TrackClass named = name.equals(ClassNames.NONE) ? null : new TrackClass(name, (double) agreeing / confident);
        return new Track(1, own.scores() / own.size(), own.build(), named);
    }

    /**
     * Drops the single detections that the frames just before and after contradict. Where a similar object vanishes just before or appears just after, it
     * may be the same one, which moves too fast to be linked.
     */
    List<Fragment> withoutContradicted(List<Fragment> fragments, int frames) {
        List<Track> tracks = fragments.stream().map(Fragment::track).toList();
        if (jumpAbout(tracks)) {
            return fragments;
        }
        Map<Integer, List<Track>> ending =
                tracks.stream().collect(Collectors.groupingBy(one -> one.span().end()));
        Map<Integer, List<Track>> beginning =
                tracks.stream().collect(Collectors.groupingBy(one -> one.span().first()));
        List<Fragment> kept = new ArrayList<>();
        for (Fragment fragment : fragments) {
            Track track = fragment.track();
            int frame = track.span().first();
            boolean contradicted = track.masks().size() == 1
                    && hasNeighbours(frame, frames)
                    && ending.getOrDefault(frame, List.of()).stream()
                            .noneMatch(other ->
                                    isSimilar(track, other, other.masks().size() - 1))
                    && beginning.getOrDefault(frame + 1, List.of()).stream()
                            .noneMatch(other -> isSimilar(track, other, 0));
            if (contradicted) {
                tally.contradicted++;
            } else {
                kept.add(fragment);
            }
        }
        return kept;
    }

    /**
     * Whether most links of the tracks skip a key frame, as in a time-lapse. An object that is absent between two of its masks was then
     * elsewhere and has not been missed, and no frame contradicts its neighbours.
     */
    static boolean jumpAbout(List<Track> tracks) {
        int continued = 0;
        int afterGaps = 0;
        for (Track track : tracks) {
            int previous = -1;
            for (TrackMask mask : track.masks()) {
                continued += previous >= 0 && mask.frame() == previous + 1 ? 1 : 0;
                afterGaps += previous >= 0 && mask.frame() > previous + 1 ? 1 : 0;
                previous = mask.frame();
            }
        }
        return afterGaps > Math.max(continued, FEW_GAPS);
    }

    private boolean hasNeighbours(int frame, int frames) {
        return frame > 0
                && frame + 1 < frames
                && clock.applyAsDouble(frame + 1) - clock.applyAsDouble(frame - 1) <= 2 * NEIGHBOURING;
    }

    private static boolean isSimilar(Track single, Track other, int index) {
        long area = single.masks().get(0).mask().area();
        long otherArea = other.masks().get(index).mask().area();
        return single.className().equals(other.className())
                && 2 * Math.min(area, otherArea) > Math.max(area, otherArea);
    }
}
