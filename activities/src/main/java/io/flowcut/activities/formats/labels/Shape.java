package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The place of an object, in the coordinates of its labels.
 *
 * @param points x and y in turn: two corners of a box, the corners of each polygon, or points on the object
 * @param mask only of that kind
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Shape(
        Kind kind, List<double[]> points, @Nullable Rle mask) {
    /** Why lines and skeletons are left out. */
    static final String NO_AREA = "shapes that cover no area";

    /** Corners of the polygon that stands for an ellipse: less than a tenth of a pixel beside it, up to 500 pixels across. */
    private static final int ELLIPSE = 128;

    /** The kinds, from those that say least of an object to those that say most. */
    public enum Kind {
        /** No object: the label only tells that its image is a part of the dataset. */
        NONE,
        /** A crowd or a distractor, which evaluations ignore. */
        IGNORED,
        /** The object is not visible from this frame on. */
        OUTSIDE,
        POINTS,
        BOX,
        POLYGONS,
        MASK
    }

    static Shape of(Kind kind, double... points) {
        return new Shape(kind, points.length == 0 ? List.of() : List.of(points), null);
    }

    static Shape of(Rle mask) {
        return new Shape(Kind.MASK, List.of(), mask);
    }

    /** Converters write boxes as upright rectangles into formats for polygons. */
    static Shape ofPolygons(List<double[]> polygons) {
        Shape shape = new Shape(Kind.POLYGONS, polygons, null);
        double[] first = polygons.get(0);
        double[] box = shape.bounds();
        boolean rectangle = polygons.size() == 1
                && first.length >= 8
                && first.length <= 10
                && IntStream.range(0, first.length).allMatch(i -> first[i] == box[i % 2] || first[i] == box[2 + i % 2]);
        return rectangle ? of(Kind.BOX, box) : shape;
    }

    /** Of those lists of numbers that are polygons; empty where none is. */
    static Optional<Shape> ofUsable(Stream<double[]> lists) {
        List<double[]> polygons = lists.filter(Shape::isPolygon).toList();
        return polygons.isEmpty() ? Optional.empty() : Optional.of(ofPolygons(polygons));
    }

    /** The corners of an upright ellipse, x and y in turn. */
    static double[] ellipse(double x, double y, double radiusX, double radiusY) {
        double[] corners = new double[2 * ELLIPSE];
        for (int i = 0; i < ELLIPSE; i++) {
            double angle = 2 * Math.PI * i / ELLIPSE;
            corners[2 * i] = x + radiusX * Math.cos(angle);
            corners[2 * i + 1] = y + radiusY * Math.sin(angle);
        }
        return corners;
    }

    static boolean isPolygon(double[] corners) {
        return corners.length >= 6 && corners.length % 2 == 0;
    }

    /** This shape as a crowd or a distractor. */
    Shape ignored() {
        return new Shape(Kind.IGNORED, points, mask);
    }

    /** One object of two parts. Of a box and a mask it is the mask, since a box around an object is often grouped with its mask. */
    Shape with(Shape other) {
        if (kind != other.kind && !(givesMask() && other.givesMask())) {
            return kind.compareTo(other.kind) > 0 ? this : other;
        }
        Rle sized = mask == null ? other.mask : mask;
        if (sized != null) {
            return of(pixels(sized.width(), sized.height()).or(other.pixels(sized.width(), sized.height())));
        }
        Shape both = new Shape(
                kind, Stream.concat(points.stream(), other.points.stream()).toList(), null);
        return kind == Kind.BOX ? of(kind, both.bounds()) : both;
    }

    public boolean showsObject() {
        return kind.compareTo(Kind.POINTS) >= 0;
    }

    /** Whether it tells the pixels of its object. */
    public boolean givesMask() {
        return kind.compareTo(Kind.POLYGONS) >= 0;
    }

    /** Left, top, right and bottom of its points. */
    public double[] bounds() {
        double[] box = {Double.MAX_VALUE, Double.MAX_VALUE, -Double.MAX_VALUE, -Double.MAX_VALUE};
        for (double[] some : points) {
            for (int i = 0; i < some.length; i++) {
                box[i % 2] = Math.min(box[i % 2], some[i]);
                box[2 + i % 2] = Math.max(box[2 + i % 2], some[i]);
            }
        }
        return box;
    }

    /** This shape with its points multiplied. A mask covers the whole image at any size. */
    public Shape scaled(double x, double y) {
        List<double[]> scaled = points.stream().map(double[]::clone).toList();
        scaled.forEach(some -> Arrays.setAll(some, i -> some[i] * (i % 2 == 0 ? x : y)));
        return new Shape(kind, scaled, mask);
    }

    /** Its pixels in a frame of the size that its points count in. What lies beyond the edge is cut off, so it may be empty. */
    public Rle pixels(int width, int height) {
        if (mask != null) {
            return mask.resized(width, height);
        }
        if (kind == Kind.POLYGONS) {
            return Polygons.rasterize(points, width, height);
        }
        double[] box = bounds();
        int left = pixel(box[0], width);
        int top = pixel(box[1], height);
        int columns = Math.min(width - left, Math.max(box[2] > 0 ? 1 : 0, pixel(box[2], width) - left));
        int rows = Math.min(height - top, Math.max(box[3] > 0 ? 1 : 0, pixel(box[3], height) - top));
        Box inside = new Box(left, top, columns, rows);
        return inside.area() == 0 ? Rle.empty(width, height) : Rle.ofBox(inside, width, height);
    }

    /** Rounds halves up also where a normalised coordinate falls just short of one. */
    private static int pixel(double coordinate, int side) {
        return (int) Math.max(0, Math.min(side, Math.round(coordinate + 0.01)));
    }

    /** Whether it says that its frame was not labelled, as FlowCut's MOTS export does. */
    public boolean ignoresWholeFrame() {
        return kind == Kind.IGNORED && mask != null && mask.area() == (long) mask.width() * mask.height();
    }
}
