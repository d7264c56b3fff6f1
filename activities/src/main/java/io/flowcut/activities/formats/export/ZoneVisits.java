package io.flowcut.activities.formats.export;

import java.awt.Shape;
import java.awt.geom.Rectangle2D;

/** How long and how often the centroid of one track is in a zone. */
final class ZoneVisits {
    private final Zone zone;
    private boolean away = true;

    double seconds;
    int entries;
    double firstTime = Double.NaN;

    ZoneVisits(Zone zone) {
        this.zone = zone;
    }

    record Zone(String name, Shape shape) {}

    /** Returns whether the position is inside. A visit ends only when the object's core has left, so that jitter on the edge is one visit. */
    boolean add(Position position, double duration) {
        Rectangle2D core = position.core();
        if (!zone.shape().contains(core.getCenterX(), core.getCenterY())) {
            away = away || !zone.shape().intersects(core);
            return false;
        }
        firstTime = entries == 0 ? position.time() : firstTime;
        entries += away ? 1 : 0;
        away = false;
        seconds += duration;
        return true;
    }
}
