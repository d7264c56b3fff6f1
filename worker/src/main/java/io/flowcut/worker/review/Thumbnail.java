package io.flowcut.worker.review;

import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/** A track's tile in the gallery: the object with its boundary, and enough of its surroundings to tell it from a piece of something else. */
final class Thumbnail {
    private static final int SIDE = 224;
    private static final byte[] BOUNDARY = {(byte) 255, (byte) 214, 10};

    /** Width of the boundary, in pixels. It lies outside the mask, so that a thin object stays visible. */
    private static final int WIDTH = 2;

    /** At each side of the object, this share of its longer side is shown, and this share of the frame's. */
    private static final double MARGIN = 0.08;

    private static final double FRAME_MARGIN = 0.04;

    /** How bright the surroundings stay. */
    private static final float SURROUNDINGS = 0.8f;

    private Thumbnail() {}

    static byte[] jpeg(RgbImage frame, Rle mask) {
        Rle fitted = mask.resized(frame.width(), frame.height());
        Box whole = new Box(0, 0, frame.width(), frame.height());
        Box square = around(fitted.box(), whole);
        Box shown = square.within(whole);
        // A square that is larger than the frame has black bars.
        double scale = (double) SIDE / square.width();
        int width = Math.max(1, Math.min(SIDE, (int) Math.round(scale * shown.width())));
        int height = Math.max(1, Math.min(SIDE, (int) Math.round(scale * shown.height())));
        Box place = new Box((SIDE - width) / 2, (SIDE - height) / 2, width, height);
        byte[] image = PlaneFilter.pixels(frame.cut(shown), width, height);
        BoxedMask inside = new BoxedMask(
                place,
                Rle.encode(fitted.decode().cut(shown)).resized(width, height).decode());
        byte[] pixels = new byte[3 * SIDE * SIDE];
        for (int y = place.top(), from = 0; y < place.bottom(); y++) {
            for (int x = place.left(); x < place.right(); x++) {
                boolean object = inside.has(x, y);
                boolean boundary = !object && isNear(inside, x, y);
                for (int c = 0; c < 3; c++, from++) {
                    pixels[3 * (y * SIDE + x) + c] =
                            boundary ? BOUNDARY[c] : (byte) ((object ? 1 : SURROUNDINGS) * (image[from] & 0xff));
                }
            }
        }
        return ImageEncoder.jpeg(new RgbImage(SIDE, SIDE, pixels), SIDE, SIDE);
    }

    /** At the border of the frame it is moved, not cut. */
    private static Box around(Box object, Box frame) {
        int longer = Math.max(frame.width(), frame.height());
        double margin = MARGIN * Math.max(object.width(), object.height()) + FRAME_MARGIN * longer;
        int side = Math.min(longer, Math.max(object.width(), object.height()) + 2 * (int) Math.ceil(margin));
        return new Box(
                Math.max(0, Math.min(frame.width() - side, (object.left() + object.right() - side) / 2)),
                Math.max(0, Math.min(frame.height() - side, (object.top() + object.bottom() - side) / 2)),
                side,
                side);
    }

    private static boolean isNear(BoxedMask mask, int x, int y) {
        for (int by = -WIDTH; by <= WIDTH; by++) {
            if (mask.has(x + by, y) || mask.has(x, y + by)) {
                return true;
            }
        }
        return false;
    }
}
