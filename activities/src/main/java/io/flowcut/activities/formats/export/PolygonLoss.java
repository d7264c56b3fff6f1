package io.flowcut.activities.formats.export;

import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import java.util.List;

/** Makes polygons of masks, and keeps account of what that loses. Thread-safe. */
public final class PolygonLoss {
    private double sum;
    private long polygons;

    double[] polygon(Rle mask) {
        double[] polygon = Outline.of(mask);
        count(Polygons.rasterize(List.of(polygon), mask.width(), mask.height()).iou(mask));
        return polygon;
    }

    private synchronized void count(double iou) {
        sum += iou;
        polygons++;
    }

    public synchronized long polygons() {
        return polygons;
    }

    /** Mean IoU of the polygons with their masks; 1 where there is none. */
    public synchronized double meanIou() {
        return polygons == 0 ? 1 : sum / polygons;
    }
}
