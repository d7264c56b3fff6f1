package io.flowcut.activities.models.sam2;

import static com.google.common.base.Preconditions.checkArgument;

import io.flowcut.workflows.video.Box;
import java.util.List;
import org.apache.commons.lang3.ArrayUtils;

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

    public static final Prompt NONE = new Prompt(new float[0], new int[0]);

    public Prompt {
        checkArgument(points.length == 2 * labels.length, "%s coordinates for %s labels", points.length, labels.length);
        for (int label : labels) {
            checkArgument(label >= OFF && label <= BOTTOM_RIGHT, "a point has the label %s", label);
        }
    }

    /** A place that is on the object, or is not. */
    public record Point(float x, float y, boolean on) {}

    public static Prompt of(List<Point> points) {
        Prompt prompt = NONE;
        for (Point point : points) {
            prompt = prompt.with(point.x, point.y, point.on ? ON : OFF);
        }
        return prompt;
    }

    /** A point on the object. */
    public static Prompt point(float x, float y) {
        return NONE.with(x, y, ON);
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
        return NONE.within(left, top, right, bottom);
    }

    private Prompt with(float x, float y, int label) {
        return new Prompt(ArrayUtils.addAll(points, x, y), ArrayUtils.add(labels, label));
    }

    /** These points, and a box around the object. */
    public Prompt within(float left, float top, float right, float bottom) {
        return with(left, top, TOP_LEFT).with(right, bottom, BOTTOM_RIGHT);
    }
}
