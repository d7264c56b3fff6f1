package io.flowcut.activities.flow;

import java.util.Optional;

/**
 * The flow of one frame to both sides; both fields have the same size.
 *
 * @param forward flow to the frame {@code stride} later; empty for the last frame of a video
 * @param backward flow to the frame {@code stride} earlier; empty for the first frame
 */
public record FlowPair(Optional<FlowField> forward, Optional<FlowField> backward) {
    /** No flow at all, as the frame of a one-frame video has it. */
    public static final FlowPair NONE = new FlowPair(Optional.empty(), Optional.empty());

    public FlowPair {
        if (forward.isPresent()
                && backward.isPresent()
                && !forward.get().size().equals(backward.get().size())) {
            throw new IllegalArgumentException("flow fields of different size");
        }
    }

    /** The field forward, or else the one backward. */
    public Optional<FlowField> any() {
        return forward.or(() -> backward);
    }

    public boolean isEmpty() {
        return forward.isEmpty() && backward.isEmpty();
    }
}
