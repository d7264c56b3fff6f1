package io.flowcut.activities.models.trained;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** A trained model in memory, which several threads use. */
public interface InstanceModel extends AutoCloseable {

    /**
     * What is known of a model without loading it.
     *
     * @param digest SHA-256 over its files
     * @param classes the names of the classes that its objects may have
     * @param finalMasks whether its masks are good enough to be tracked from key frames
     * @param ofScene whether it knows one scene, and is fast enough for every frame
     * @param staged whether it has {@link Stages}
     */
    record Summary(
            String digest,
            boolean seesSingleFrames,
            List<String> classes,
            boolean finalMasks,
            boolean ofScene,
            boolean staged) {
        /** The confidence from which the results of a model with final masks reach the labels by default. */
        private static final double CONFIDENT = 0.5;

        /**
         * The confidence from which its results reach the labels. Weaker ones only continue tracks.
         *
         * @param minScore the confidence below which results are dropped. A user who lowers it wants more objects, so the result falls in proportion
         */
        public double confident(double minScore) {
            double share = Math.min(1, minScore / PredictionConfig.DEFAULT.minScore());
            return Scores.unchecked(Math.max(minScore, finalMasks ? share * CONFIDENT : 0));
        }
    }

    /** The costly backbone and the cheap head of a model, for images of the model's size. Thread-safe. */
    interface Stages {
        /** Each (rows, columns, width). */
        List<Tensor> tokens(List<RgbImage> images);

        /** The objects of each image, as disjoint masks. */
        List<List<FrameObject>> objects(List<Encoded> images, Reading reading);
    }

    /**
     * An image with its tokens.
     *
     * @param whole the same image at the size that its masks get
     */
    record Encoded(RgbImage image, Tensor tokens, RgbImage whole) {}

    /** @param refined whether the edges of an image refine the outlines of its masks */
    record Reading(double minScore, boolean refined) {}

    default Optional<Stages> stages() {
        return Optional.empty();
    }

    /**
     * Takes the frames of one video through the model.
     *
     * @param <I> what the model needs for one frame
     */
    interface Predictor<I> extends AutoCloseable {
        /** Called by one thread, for frames in their order. */
        I read(int frame);

        /** The objects of each frame, with masks of the model's size. Several threads may call it where the model sees single frames. */
        List<List<FrameObject>> predict(List<I> inputs);

        /** Bytes that a frame takes at most while it is in work. */
        long bytes();

        @Override
        default void close() {}
    }

    Summary summary();

    /** Height in pixels of the images that it works on. */
    int height();

    /** Width in pixels of the images that it works on. */
    int width();

    /** Gives the patch descriptors that its clips need; empty when they need none. */
    Optional<ObjectnessNetwork> objectness();

    /**
     * @param video the number and size of the frames
     * @param minScore score that an object must reach
     */
    Predictor<?> predictor(VideoInfo video, IntFunction<RgbImage> frames, double minScore);

    /** How many images {@link #detect} best gets. */
    default BatchSize batch() {
        return new BatchSize("images", 1);
    }

    /** The objects of each of images of one size, with masks of that size, by a model that sees single frames. */
    default List<List<FrameObject>> detect(List<RgbImage> images, double minScore) {
        throw new IllegalStateException("this model needs neighbouring frames");
    }

    /** The objects in each frame of one clip, with masks of the given size. A model that sees whole clips gives their identities. */
    List<List<FrameObject>> predict(ClipFrames clip, int maskWidth, int maskHeight, double minScore);

    @Override
    void close();
}
