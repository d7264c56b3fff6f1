package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.MeasuredTrack.Position;
import io.flowcut.activities.formats.export.TableOptions.Figure;
import java.awt.Shape;
import java.awt.geom.Ellipse2D;
import java.awt.geom.Path2D;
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

    record Zone(String name, Shape shape) {
        /** A circle, a rectangle or a polygon, by the count of its numbers. */
        static Zone of(Figure figure, LabelledVideo video) {
            double[] n = figure.in(video);
            Path2D polygon = new Path2D.Double(Path2D.WIND_EVEN_ODD);
            polygon.moveTo(n[0], n[1]);
            for (int i = 2; i + 1 < n.length; i += 2) {
                polygon.lineTo(n[i], n[i + 1]);
            }
            Shape shape = switch (n.length) {
                case 3 -> new Ellipse2D.Double(n[0] - n[2], n[1] - n[2], 2 * n[2], 2 * n[2]);
                case 4 -> new Rectangle2D.Double(n[0], n[1], n[2], n[3]);
                default -> polygon;
            };
            if (!shape.intersects(0, 0, video.width(), video.height())) {
                throw figure.misses(video);
            }
            return new Zone(figure.name(), shape);
        }
    }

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
