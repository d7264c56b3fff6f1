package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.FlowField;
import java.util.Arrays;

/** A point on the foreground, and where it is in the frames that it could be followed through, in cells of the flow. */
final class Trajectory {
    private final int first;
    private float[] places = new float[4];
    private int frames;
    private float way;

    Trajectory(int first, float x, float y) {
        this.first = first;
        places[0] = x;
        places[1] = y;
    }

    /** Takes the place where it is expected as the one where it is seen, and expects it so much farther in the next frame. */
    void advance(float dx, float dy, float speed) {
        way += speed;
        frames++;
        if (2 * frames == places.length) {
            places = Arrays.copyOf(places, 2 * places.length);
        }
        places[2 * frames] = places[2 * frames - 2] + dx;
        places[2 * frames + 1] = places[2 * frames - 1] + dy;
    }

    /** How far it moved against the camera. */
    float way() {
        return way;
    }

    int first() {
        return first;
    }

    /** The frame after its last one. {@link #x} and {@link #y} say where the flow led it there. */
    int end() {
        return first + frames;
    }

    int frames() {
        return frames;
    }

    float x(int frame) {
        return places[2 * (frame - first)];
    }

    float y(int frame) {
        return places[2 * (frame - first) + 1];
    }

    double distance(Trajectory other, int frame) {
        float dx = other.x(frame) - x(frame);
        float dy = other.y(frame) - y(frame);
        return Math.sqrt(dx * dx + dy * dy);
    }

    /** How far it moved in some frames beyond so many cells a frame. */
    double fastWay(int from, int end, double slow) {
        double way = 0;
        for (int t = from + 1; t < end; t++) {
            way += Math.max(0, FlowField.length(x(t) - x(t - 1), y(t) - y(t - 1)) - slow);
        }
        return way;
    }
}
