package io.flowcut.activities.select;

import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/**
 * What {@link ClipChooser} chose, and from what.
 *
 * @param clips the best one first
 * @param recordings in the order in which the chooser got them
 */
public record ClipChoice(List<Clip> clips, List<Recording> recordings) {

    /** Why a clip was chosen. The three signs that a model is wrong come first, and the other clips are ranked in this order. */
    public enum Reason {
        MISSED("motion without a detection"),
        UNSTEADY("detections that come and go"),
        UNCERTAIN("uncertain scores"),
        NEW_OBJECT("new moving object"),
        NEW_SCENE("new scene"),
        /** Nothing new was left, so the clip is an active one that is far in time from the others. */
        SPREAD("spread over time");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** As lists and reports say it. */
        public String text() {
            return text;
        }
    }

    /**
     * @param recording its index in {@link #recordings}
     * @param start in seconds, like the end
     * @param frames the frames of that time, which may be a few frames off at a variable frame rate
     * @param bestFrame the frame that shows best what it was chosen for
     * @param activity the mean of its samples, from 0 to 1
     */
    public record Clip(
            int recording,
            double start,
            double end,
            FrameRange frames,
            int bestFrame,
            double activity,
            Reason reason) {}

    /**
     * @param start the time of the first scanned frame, in seconds
     * @param end the time at which the last one ends
     * @param seconds how much of that time was scanned
     * @param emptySeconds how much of the scanned time has no moving object
     * @param timeline the highest activity in equal intervals from start to end, in percent
     */
    public record Recording(
            String name, double start, double end, double seconds, double emptySeconds, byte[] timeline) {
        private static final int MOST_INTERVALS = 400;

        static Recording of(String name, Scan scan) {
            List<Scan.Shot> shots = scan.shots();
            double start = shots.isEmpty() ? 0 : shots.get(0).start();
            double end = shots.isEmpty() ? 0 : shots.getLast().end();
            List<Scan.Sample> samples = scan.samples();
            byte[] timeline = new byte[Math.min(MOST_INTERVALS, samples.size())];
            int empty = 0;
            for (Scan.Sample sample : samples) {
                int at = Math.min(
                        timeline.length - 1, (int) (timeline.length * (sample.seconds() - start) / (end - start)));
                timeline[at] = (byte) Math.max(timeline[at], Math.round(100 * sample.activity()));
                empty += sample.isActive() ? 0 : 1;
            }
            double seconds = shots.stream()
                    .mapToDouble(shot -> shot.end() - shot.start())
                    .sum();
            return new Recording(name, start, end, seconds, seconds * empty / Math.max(1, samples.size()), timeline);
        }
    }

    /** The length of all footage that was scanned. */
    public double seconds() {
        return recordings.stream().mapToDouble(Recording::seconds).sum();
    }

    /** The share of the footage in which no object moves, from 0 to 1. */
    public double emptyShare() {
        double seconds = seconds();
        return seconds > 0
                ? recordings.stream().mapToDouble(Recording::emptySeconds).sum() / seconds
                : 0;
    }

    public double chosenSeconds() {
        return clips.stream().mapToDouble(clip -> clip.end() - clip.start()).sum();
    }
}
