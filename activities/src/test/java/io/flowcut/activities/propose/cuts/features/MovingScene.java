package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import java.util.List;
import java.util.Optional;

/**
 * A background and boxes before it, each moving by whole pixels a frame.
 *
 * @param dx motion of the background, that is of the camera, in pixels a frame
 */
record MovingScene(int width, int height, int dx, int dy, List<Box> boxes) {
    /** A box, where it lies in frame 0, and its own motion in the image. */
    record Box(int x, int y, int width, int height, int dx, int dy) {
        boolean covers(int px, int py) {
            int u = px - x;
            int v = py - y;
            return u >= 0 && v >= 0 && u < width && v < height;
        }
    }

    MovingScene(int width, int height, int dx, int dy, Box... boxes) {
        this(width, height, dx, dy, List.of(boxes));
    }

    /** Flow of frame 0 to the frame before and after it. */
    FlowPair flow(boolean previous, boolean next) {
        return new FlowPair(
                next ? Optional.of(flow(1)) : Optional.empty(), previous ? Optional.of(flow(-1)) : Optional.empty());
    }

    /** Flow of frame 0 to the frame after (1) or before (-1) it. */
    private FlowField flow(int way) {
        float[] vectors = new float[2 * width * height];
        for (int y = 0, at = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                int top = top(x, y);
                vectors[at++] = way * (top < 0 ? dx : boxes.get(top).dx());
                vectors[at++] = way * (top < 0 ? dy : boxes.get(top).dy());
            }
        }
        return new FlowField(width, height, vectors);
    }

    private int top(int x, int y) {
        int top = -1;
        for (int i = 0; i < boxes.size(); i++) {
            if (boxes.get(i).covers(x, y)) {
                top = i;
            }
        }
        return top;
    }
}
