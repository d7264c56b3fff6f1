package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** A network that finds the objects of an image. Thread-safe. */
public interface Detector extends AutoCloseable {
    /** The lowest score that is reported. It is low and fixed, so that another threshold needs no new detection. */
    double FLOOR = 0.05;

    /**
     * For each of images of one size, the objects with a score of at least {@link #FLOOR}, best first, after the post-processing of the
     * network's makers. Each is on the grid of the image, has at least one pixel, and has the name of its class as its category.
     * Only its box is known unless the network gives masks.
     */
    List<List<FrameObject>> detectAll(List<RgbImage> images);

    /**
     * The objects of consecutive frames with their masks and identities, from a model that tracks by itself.
     *
     * @param frames gives the frame of an index
     * @param finished is told how many frames have their result, and also now and then while the model is busy with another video
     */
    default List<List<FrameObject>> track(IntFunction<RgbImage> frames, int count, IntConsumer finished) {
        throw new UnsupportedOperationException("this model sees single frames");
    }

    /** How many images {@link #detectAll} best gets. */
    default BatchSize batch() {
        return new BatchSize("images", 1);
    }

    /** The memory that it takes in this process for each image, apart from the image itself. */
    default long inputBytes() {
        return 16 << 20;
    }

    /** A further limit on its batches, for images that take so much memory each. */
    default int mostImages(long bytes) {
        return Integer.MAX_VALUE;
    }

    /** How it has run, where only running shows that, such as the versions of a worker's packages. */
    default List<ModelUse> ranAs() {
        return List.of();
    }

    /** The batches of a detector's network: on a GPU up to the frames of a chunk, with as much memory for each as DETR takes. */
    static BatchSize batch(Network<?> network) {
        return network.gpuBatch("images", 512 << 20, 16);
    }

    @Override
    void close();
}
