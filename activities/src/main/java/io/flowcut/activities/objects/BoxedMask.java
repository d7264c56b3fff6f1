package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Box;
import java.util.function.IntPredicate;

/**
 * A mask that is stored inside a box, so that work on a small object does not grow with the frame.
 *
 * @param box may reach beyond the frame
 * @param inside of the size of the box
 */
public record BoxedMask(Box box, BinaryMask inside) {
    /** @param mask not empty */
    public static BoxedMask of(Rle mask) {
        Box box = mask.box();
        BinaryMask inside = BinaryMask.empty(box.width(), box.height());
        mask.forEachColumnRun((x, top, length) -> {
            int at = (top - box.top()) * box.width() + x - box.left();
            for (int i = 0; i < length; i++) {
                inside.pixels()[at + i * box.width()] = 1;
            }
        });
        return new BoxedMask(box, inside);
    }

    /** The pixels of a box that pass a test, which is given their indices in a frame of this width. */
    public static BoxedMask where(Box box, int width, IntPredicate inside) {
        IntPredicate inBox = i -> inside.test((box.top() + i / box.width()) * width + box.left() + i % box.width());
        return new BoxedMask(box, BinaryMask.where(box.width(), box.height(), inBox));
    }

    /** Whether it has a pixel of the frame. */
    public boolean has(int x, int y) {
        return x >= box.left()
                && x < box.right()
                && y >= box.top()
                && y < box.bottom()
                && inside.pixels()[(y - box.top()) * box.width() + x - box.left()] != 0;
    }

    /** This mask, moved by the whole pixels that are nearest to these distances. */
    public BoxedMask moved(double x, double y) {
        return new BoxedMask(box.moved((int) Math.round(x), (int) Math.round(y)), inside);
    }

    public double iou(BoxedMask other) {
        int shared = intersection(other);
        return shared == 0 ? 0 : (double) shared / (inside.area() + other.inside.area() - shared);
    }

    /** The number of pixels that both have. */
    public int intersection(BoxedMask other) {
        Box both = box.within(other.box);
        int shared = 0;
        for (int y = both.top(); y < both.bottom(); y++) {
            int own = (y - box.top()) * box.width() + both.left() - box.left();
            int theirs = (y - other.box.top()) * other.box.width() + both.left() - other.box.left();
            shared += common(inside.pixels(), own, other.inside.pixels(), theirs, both.width());
        }
        return shared;
    }

    private static int common(byte[] one, int inOne, byte[] other, int inOther, int length) {
        int shared = 0;
        int i = 0;
        for (; i + Long.BYTES <= length; i += Long.BYTES) {
            shared += Long.bitCount(BinaryMask.eight(one, inOne + i) & BinaryMask.eight(other, inOther + i));
        }
        for (; i < length; i++) {
            shared += one[inOne + i] & other[inOther + i];
        }
        return shared;
    }

    /** Its pixels in a frame of this size, which may be none. */
    public Rle inFrame(int width, int height) {
        Box seen = box.within(new Box(0, 0, width, height));
        if (seen.area() == 0) {
            return Rle.empty(width, height);
        }
        Box part = seen.moved(-box.left(), -box.top());
        return Rle.encode(inside.cut(part)).placed(seen.left(), seen.top(), width, height);
    }
}
