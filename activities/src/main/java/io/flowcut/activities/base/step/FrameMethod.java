package io.flowcut.activities.base.step;

import io.flowcut.workflows.video.ModelUse;
import java.util.Optional;

/** A way to make something of frames, by a network or without one. Not thread-safe. */
public interface FrameMethod extends AutoCloseable {
    /** How many inputs of frames of this size are best processed at a time. */
    default int batch(int width, int height) {
        return 1;
    }

    /** Whether several work well on threads of their own. Not so where one takes all cores, or the device, by itself. */
    default boolean sideBySide() {
        return false;
    }

    /** Names the method and its version; part of the key of all that it makes. */
    String identity();

    /** The model that it runs; empty for a method without one. */
    default Optional<ModelUse> model() {
        return Optional.empty();
    }

    @Override
    void close();
}
