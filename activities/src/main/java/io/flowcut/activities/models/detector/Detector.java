package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import java.util.List;

/** A network that finds the objects of an image. Thread-safe. */
public interface Detector extends AutoCloseable {
    /** The lowest score that is reported. It is low and fixed, so that another threshold needs no new detection. */
    double FLOOR = 0.05;

    /**
     * The objects of all classes with a score of at least {@link #FLOOR}, best first, after the post-processing of the network's makers.
     * Each is on the grid of the image, has at least one pixel, and has the name of its class as its category. Only its box is known
     * unless the network gives masks.
     */
    List<FrameObject> detect(RgbImage image);

    @Override
    void close();
}
