package io.flowcut.activities.training.run;

import io.flowcut.activities.base.step.DataWait;
import java.util.List;
import java.util.Map;

/**
 * The time that the intervals of a round have taken, and the share of it in which they waited for data. It is begun and read by the thread that trains.
 * Each interval goes on from the last point of the curve, so that the last point tells of the whole round.
 */
final class WallClock {
    private final long startNanos = System.nanoTime();
    private final long startWait = DataWait.nanos();
    private double earlierSeconds;
    private double earlierWait;

    /** @param points the end of the curve so far */
    void goOnFrom(List<Curve.Point> points) {
        for (Curve.Point point : points) {
            Double share = point.values().get(Curve.DATA_WAIT);
            if (share != null) {
                earlierSeconds = point.values().getOrDefault(Curve.SECONDS, 0.0);
                earlierWait = share * earlierSeconds;
            }
        }
    }

    Map<String, Double> values() {
        double waited = earlierWait + (DataWait.nanos() - startWait) * 1e-9;
        double seconds = earlierSeconds + (System.nanoTime() - startNanos) * 1e-9;
        return Map.of(Curve.SECONDS, seconds, Curve.DATA_WAIT, waited / seconds);
    }
}
