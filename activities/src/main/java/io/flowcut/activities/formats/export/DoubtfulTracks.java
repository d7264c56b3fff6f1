package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;

/** Finds the tracks that are most likely wrong, from their scores and masks alone. What people checked is not among them. */
public final class DoubtfulTracks {
    private static final double LOW_SCORE = 0.5;
    private static final double SUDDEN_GROWTH = 1.8;
    private static final int SHORT = 8;

    /** A track that a person should look at. Its {@code doubt} says how likely it is wrong, compared with others. */
    public record Doubt(LabelledVideo video, long track, int first, int last, double doubt, String why) {
        @Override
        public String toString() {
            return video.name() + ": track " + track + ", frames " + first + "-" + last + ": " + why;
        }
    }

    private DoubtfulTracks() {}

    /**
     * The worst tracks of a dataset, the worst first.
     *
     * @param shots the first frame of each shot, by the name of the video
     */
    public static List<Doubt> worst(LabelledDataset dataset, Map<String, List<Integer>> shots, int count) {
        Comparator<Doubt> order = Comparator.comparingDouble(Doubt::doubt);
        PriorityQueue<Doubt> worst = new PriorityQueue<>(order);
        for (LabelledVideo video : dataset.videos()) {
            List<Integer> cuts = shots.getOrDefault(video.name(), List.of(0));
            int[] labelled = dataset.labelledFrames(video);
            dataset.tracks(video, track -> {
                Doubt doubt = judge(video, labelled, track, cuts);
                if (doubt.doubt() > 0 && !Scores.isChecked(track.score())) {
                    worst.add(doubt);
                }
                if (worst.size() > count) {
                    worst.remove();
                }
            });
        }
        return worst.stream().sorted(order.reversed()).toList();
    }

    /**
     * @param labelled the frames of the video that have labels
     * @param shots the first frame of each of its shots
     */
    public static Doubt judge(LabelledVideo video, int[] labelled, LabelledTrack track, List<Integer> shots) {
        List<TrackMask> masks = track.masks();
        TrackMask first = masks.get(0);
        TrackMask last = masks.getLast();
        double doubt = 0;
        List<String> why = new ArrayList<>();
        if (track.score() < LOW_SCORE) {
            doubt += 1 - track.score() / LOW_SCORE;
            why.add(String.format(Locale.ROOT, "low score %.2f", track.score()));
        }
        double growth = 1;
        int grows = 0;
        for (int i = 1; i < masks.size(); i++) {
            double before = Math.max(1, masks.get(i - 1).mask().area());
            double after = Math.max(1, masks.get(i).mask().area());
            double ratio = Math.max(before / after, after / before);
            if (masks.get(i).frame() == masks.get(i - 1).frame() + 1 && ratio > growth) {
                growth = ratio;
                grows = masks.get(i).frame();
            }
        }
        if (growth > SUDDEN_GROWTH) {
            doubt += Math.min(1, Math.log(growth) / 2);
            why.add(String.format(Locale.ROOT, "size changes %.1f times at frame %d", growth, grows));
        }
        if (masks.size() < Math.min(SHORT, labelled.length)) {
            doubt += 1 - (double) masks.size() / SHORT;
            why.add("only " + masks.size() + " frames");
        }
        if (!shots.contains(first.frame()) && isInside(first, video)) {
            doubt += 0.25;
            why.add("appears in the middle of the image");
        }
        if (shots.contains(last.frame() + 1)) {
            doubt += 0.1;
            why.add("is cut off by the end of its shot");
        } else if (last.frame() < labelled[labelled.length - 1] && isInside(last, video)) {
            doubt += 0.25;
            why.add("is lost in the middle of the image");
        }
        return new Doubt(video, track.id(), first.frame(), last.frame(), doubt, String.join("; ", why));
    }

    private static boolean isInside(TrackMask mask, LabelledVideo video) {
        Box box = mask.mask().box();
        return box.left() > 1 && box.top() > 1 && box.right() < video.width() - 1 && box.bottom() < video.height() - 1;
    }
}
