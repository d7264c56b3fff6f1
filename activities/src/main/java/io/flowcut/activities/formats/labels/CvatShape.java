package io.flowcut.activities.formats.labels;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a track is in a frame.
 *
 * @param keyframe whether a person or FlowCut drew it; CVAT drew those between
 * @param outside whether the object is not to be seen from here on
 * @param layer CVAT's z_order: a higher one is in front
 */
public record CvatShape(boolean keyframe, boolean outside, int layer, Area area) {
    private static final double ROUNDING = 0.0051;

    /** What a shape covers. */
    public sealed interface Area {
        Rle mask(int width, int height);

        /** This area in frames that are so many times as wide and as high. */
        Area scaled(double x, double y);
    }

    /** @param corners x and y of each corner in turn */
    public record Polygon(double[] corners) implements Area {
        @Override
        public Rle mask(int width, int height) {
            return Polygons.rasterize(List.of(corners), width, height);
        }

        /** {@inheritDoc} CVAT keeps two decimals; a corner that only this rounding moved off FlowCut's half pixels goes back there. */
        @Override
        public Area scaled(double x, double y) {
            double[] scaled = new double[corners.length];
            for (int i = 0; i < scaled.length; i++) {
                double factor = i % 2 == 0 ? x : y;
                double exact = corners[i] * factor;
                double half = Math.round(2 * exact) / 2.0;
                scaled[i] = Math.abs(exact - half) <= ROUNDING * factor ? half : exact;
            }
            return new Polygon(scaled);
        }

        /** Whether it is as FlowCut writes them, with corners on the middles of pixel edges. Hardly a corner that a person moved lies there. */
        public boolean isOnHalfPixels() {
            return Arrays.stream(corners).allMatch(corner -> 2 * corner == Math.rint(2 * corner))
                    && Arrays.stream(corners).anyMatch(corner -> corner != Math.rint(corner));
        }
    }

    /**
     * What was painted with the brush.
     *
     * @param counts pixels along the rows of the box: outside first, then inside and outside in turn
     * @param scaleX how many pixels of the video one of the box is wide, and {@code scaleY} how many it is high
     */
    public record Brush(int left, int top, int columns, int rows, int[] counts, double scaleX, double scaleY)
            implements Area {
        @Override
        public Rle mask(int width, int height) {
            BinaryMask mask = BinaryMask.empty((int) Math.round(width / scaleX), (int) Math.round(height / scaleY));
            long at = 0;
            for (int i = 0; i < counts.length; i++) {
                for (long end = at + counts[i]; at < end; at++) {
                    long x = left + at % columns;
                    long y = top + at / columns;
                    if (i % 2 == 1 && x < mask.width() && y < mask.height()) {
                        mask.pixels()[(int) (y * mask.width() + x)] = 1;
                    }
                }
            }
            return Rle.encode(mask).resized(width, height);
        }

        @Override
        public Area scaled(double x, double y) {
            return new Brush(left, top, columns, rows, counts, scaleX * x, scaleY * y);
        }
    }

    CvatShape scaled(double x, double y) {
        return new CvatShape(keyframe, outside, layer, area.scaled(x, y));
    }

    /** The shape that an element is; empty for a kind that covers no area, such as points, and for one not known. */
    static Optional<CvatShape> read(CvatElement element) {
        int layer = element.find("z_order").isPresent() ? (int) element.coordinate("z_order") : 0;
        Area area = switch (element.name()) {
            case "polygon" -> polygon(element);
            case "box" -> box(element);
            case "ellipse" -> ellipse(element);
            case "mask" -> brush(element);
            default -> null;
        };
        boolean keyframe = element.flag("keyframe", true);
        boolean outside = element.flag("outside", false);
        return Optional.ofNullable(area).map(known -> new CvatShape(keyframe, outside, layer, known));
    }

    private static Area polygon(CvatElement element) {
        double[] corners = element.coordinates(element.text("points"), ";,");
        if (!Shape.isPolygon(corners)) {
            throw element.broken("a polygon needs three points with x and y");
        }
        return new Polygon(corners);
    }

    private static Area box(CvatElement element) {
        double left = element.coordinate("xtl");
        double top = element.coordinate("ytl");
        double right = element.coordinate("xbr");
        double bottom = element.coordinate("ybr");
        double[] corners = {left, top, right, top, right, bottom, left, bottom};
        return turned(element, corners, (left + right) / 2, (top + bottom) / 2);
    }

    private static Area ellipse(CvatElement element) {
        double x = element.coordinate("cx");
        double y = element.coordinate("cy");
        double[] corners = Shape.ellipse(x, y, element.coordinate("rx"), element.coordinate("ry"));
        return turned(element, corners, x, y);
    }

    /** Boxes and ellipses are given upright; {@code rotation} turns them clockwise around their middle, in degrees. */
    private static Area turned(CvatElement element, double[] corners, double x, double y) {
        double degrees = element.find("rotation").isPresent() ? element.coordinate("rotation") : 0;
        if (degrees % 360 == 0) {
            return new Polygon(corners);
        }
        double cos = Math.cos(Math.toRadians(degrees));
        double sin = Math.sin(Math.toRadians(degrees));
        double[] turned = new double[corners.length];
        for (int i = 0; i < corners.length; i += 2) {
            double right = corners[i] - x;
            double down = corners[i + 1] - y;
            turned[i] = x + cos * right - sin * down;
            turned[i + 1] = y + sin * right + cos * down;
        }
        return new Polygon(turned);
    }

    private static Area brush(CvatElement element) {
        int columns = element.whole("width");
        int rows = element.whole("height");
        double[] numbers = element.coordinates(element.text("rle"), ",");
        int[] counts = new int[numbers.length];
        long pixels = 0;
        for (int i = 0; i < counts.length; i++) {
            counts[i] = (int) numbers[i];
            if (counts[i] != numbers[i] || counts[i] < 0) {
                throw element.broken("rle: " + numbers[i] + " is not a number of pixels");
            }
            pixels += counts[i];
        }
        if (pixels != (long) columns * rows || pixels > Integer.MAX_VALUE) {
            throw element.broken("rle: " + pixels + " pixels, but the mask is " + columns + "x" + rows);
        }
        return new Brush(element.whole("left"), element.whole("top"), columns, rows, counts, 1, 1);
    }
}
