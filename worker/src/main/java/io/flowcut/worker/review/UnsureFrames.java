package io.flowcut.worker.review;

import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Finds the frames of a video from which a model would learn most: its masks have low scores there, or tracks begin, end or flicker. */
final class UnsureFrames {
    private static final int MOST = 4;

    /** Neighbouring frames teach the same, so two are at least this share of the video apart. */
    private static final double APART = 0.125;

    /** What a mask counts that is missing beside a track, where one with the score 0 would count 1. */
    private static final double BREAK = 0.5;

    private UnsureFrames() {}

    /** @param breaks how many tracks have a mask in the frame before or after it, and none in it */
    record Frame(int frame, float doubt, int breaks) {}

    /** The least sure first. None is complete, or near a complete one. */
    static List<Frame> of(LabelledFrames labelled, List<Integer> shots, List<Track> tracks, List<FrameRange> complete) {
        int count = labelled.count();
        double[] doubts = new double[count];
        int[] breaks = new int[count];
        for (Track track : tracks) {
            BitSet seen = new BitSet();
            for (TrackMask mask : track.masks()) {
                if (labelled.contains(mask.frame())) {
                    seen.set(labelled.before(mask.frame()));
                    doubts[labelled.before(mask.frame())] += 1 - mask.score();
                }
            }
            for (int time = Math.max(1, seen.nextSetBit(0)); time < Math.min(count, seen.length() + 1); time++) {
                if (seen.get(time) != seen.get(time - 1) && !shots.contains(labelled.frame(time))) {
                    int lacking = seen.get(time) ? time - 1 : time;
                    breaks[lacking]++;
                    doubts[lacking] += BREAK;
                }
            }
        }
        int apart = (int) (APART * count);
        BitSet taken = new BitSet();
        complete.forEach(range ->
                taken.set(Math.max(0, labelled.before(range.first()) - apart), labelled.before(range.end()) + apart));
        List<Frame> frames = new ArrayList<>();
        for (int time : IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparingDouble(at -> -doubts[at]))
                .toList()) {
            if (!taken.get(time) && frames.size() < MOST) {
                frames.add(new Frame(labelled.frame(time), (float) doubts[time], breaks[time]));
                taken.set(Math.max(0, time - apart), time + apart + 1);
            }
        }
        return frames;
    }
}
