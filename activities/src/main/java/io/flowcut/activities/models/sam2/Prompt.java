package io.flowcut.activities.models.sam2;

import io.flowcut.workflows.video.Box;

/**
 * Says which object is meant.
 *
 * @param points x and y of each point in turn, in pixels of the image that the network sees
 * @param labels one for each point: {@link #ON}, {@link #OFF}, or {@link #TOP_LEFT} and then {@link #BOTTOM_RIGHT} of a box,
 *     after all other points
 */
public record Prompt(float[] points, int[] labels) {
    /** A point that is not on the object. */
    public static final int OFF = 0;
    /** A point on the object. */
    public static final int ON = 1;

    public static final int TOP_LEFT = 2;
    public static final int BOTTOM_RIGHT = 3;

    public Prompt {
        if (points.length != 2 * labels.length) {
            throw new IllegalArgumentException(points.length + " coordinates for " + labels.length + " labels");
        }
        for (int label : labels) {
            if (label < OFF || label > BOTTOM_RIGHT) {
                throw new IllegalArgumentException("a point has the label " + label);
            }
        }
    }

    /** A point on the object. */
    public static Prompt point(float x, float y) {
        return new Prompt(new float[] {x, y}, new int[] {ON});
    }

    /** A box of a frame, of which the network sees a view that is stretched to a square of this side. */
    public static Prompt box(Box box, Box view, int side) {
        float across = (float) side / view.width();
        float down = (float) side / view.height();
        Box in = box.moved(-view.left(), -view.top());
        return box(in.left() * across, in.top() * down, in.right() * across, in.bottom() * down);
    }

    /** A box around the object. */
    public static Prompt box(float left, float top, float right, float bottom) {
        return new Prompt(new float[] {left, top, right, bottom}, new int[] {TOP_LEFT, BOTTOM_RIGHT});
    }
}
