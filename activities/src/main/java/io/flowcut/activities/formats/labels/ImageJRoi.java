package io.flowcut.activities.formats.labels;

import com.google.common.primitives.Doubles;
import io.flowcut.activities.base.storage.Location;
import java.awt.geom.IllegalPathStateException;
import java.awt.geom.Path2D;
import java.awt.geom.PathIterator;
import java.awt.geom.RoundRectangle2D;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A region of interest in ImageJ's binary format. The numbers in this class are the offsets of its fields. */
final class ImageJRoi {
    /** ImageJ names a region by its slice, if it has one, and by the row and column of its middle. */
    private static final Pattern OWN_NAME = Pattern.compile("(?:(\\d{4,6})-)?\\d{4,6}-\\d{4,6}(-\\d{1,3})?");

    private static final int HEADER = 64;
    private static final int SPLINE = 1;
    private static final int SUB_PIXEL = 128;

    /** Pixels by which the corners that stand for a curve may lie beside it. */
    private static final double FLATNESS = 0.02;

    /** In the order of their numbers in a file. */
    private enum Type {
        POLYGON,
        RECTANGLE,
        OVAL,
        LINE,
        FREE_LINE,
        POLYLINE,
        NONE,
        FREEHAND,
        TRACED,
        ANGLE,
        POINTS
    }

    private final ByteBuffer bytes;
    private final String name;
    private final List<Mark> marks = new ArrayList<>();
    private Optional<String> leftOut = Optional.empty();

    /**
     * Where in a stack something was drawn, each from 1; 0 where the file does not say.
     *
     * @param page of a stack that has one axis
     */
    record Place(int channel, int slice, int time, int page) {}

    /** An object. A region has one, but a selection of points has one for each. */
    record Mark(Place place, Shape shape) {}

    /** @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it is none, or damaged */
    ImageJRoi(LabelFile file) {
        bytes = ByteBuffer.wrap(file.bytes());
        if (bytes.limit() < HEADER || !text(0, 4, false).equals("Iout")) {
            throw file.broken("not an ImageJ ROI");
        }
        try {
            String stored = second(16) > 0 ? text(second(16), Math.multiplyExact(2, second(20)), true) : "";
            name = stored.isEmpty() ? Location.stem(file.location().name()) : stored;
            read();
        } catch (IndexOutOfBoundsException
                | IllegalPathStateException
                | BufferUnderflowException
                | ArithmeticException e) {
            throw file.broken("a truncated or damaged ImageJ ROI");
        }
    }

    static boolean isOwnName(String name) {
        return OWN_NAME.matcher(name).matches();
    }

    private String text(int offset, int length, boolean wide) {
        return new String(bytes.array(), offset, length, wide ? StandardCharsets.UTF_16BE : StandardCharsets.US_ASCII);
    }

    /** A field of the second header, which early versions lack. */
    private int second(int offset) {
        int start = bytes.getInt(60);
        return start >= HEADER ? bytes.getInt(start + offset) : 0;
    }

    private boolean has(int option) {
        return (bytes.getShort(50) & option) != 0;
    }

    private void read() {
        Matcher own = OWN_NAME.matcher(name);
        int named = own.matches() && own.group(1) != null ? Integer.parseInt(own.group(1)) : 0;
        Place place = new Place(second(4), second(8), second(12), bytes.getInt(56) > 0 ? bytes.getInt(56) : named);
        Type type = Type.values()[bytes.get(6)];
        int subtype = bytes.getShort(48);
        if (subtype == 1 || subtype == 4) {
            leftOut = Optional.of("texts and images");
        } else if (type == Type.POINTS) {
            addPoints(place);
        } else {
            Optional<Shape> shape = area(type).filter(one -> one.bounds()[2] > one.bounds()[0]);
            shape.ifPresentOrElse(one -> marks.add(new Mark(place, one)), () -> leftOut = Optional.of(Shape.NO_AREA));
        }
    }

    private Optional<Shape> area(Type type) {
        if (bytes.getInt(36) > 0) {
            return filled(composite());
        }
        return switch (type) {
            case RECTANGLE -> {
                double[] box = box();
                int arc = bytes.getShort(54);
                yield arc > 0
                        ? filled(new RoundRectangle2D.Double(box[0], box[1], box[2], box[3], arc, arc))
                        : Optional.of(Shape.of(Shape.Kind.BOX, box[0], box[1], box[0] + box[2], box[1] + box[3]));
            }
            case OVAL -> {
                double[] box = box();
                yield polygon(Shape.ellipse(box[0] + box[2] / 2, box[1] + box[3] / 2, box[2] / 2, box[3] / 2));
            }
            case POLYGON, FREEHAND, TRACED -> polygon(corners());
            default -> Optional.empty();
        };
    }

    private static Optional<Shape> polygon(double[] corners) {
        return Optional.of(corners)
                .filter(all -> Shape.isPolygon(all) && Arrays.stream(all).allMatch(Double::isFinite))
                .map(all -> new Shape(Shape.Kind.POLYGONS, List.of(all), null));
    }

    /** Left, top, width and height. */
    private double[] box() {
        if (has(SUB_PIXEL) && bytes.getShort(4) >= 223) {
            return new double[] {bytes.getFloat(18), bytes.getFloat(22), bytes.getFloat(26), bytes.getFloat(30)};
        }
        return new double[] {whole(10), whole(8), whole(14) - whole(10), whole(12) - whole(8)};
    }

    /** Coordinates above 32767 wrap around, and those of a region that reaches over the edge are a little below 0. */
    private int whole(int offset) {
        int value = bytes.getShort(offset);
        return value < -5000 ? value & 0xffff : value;
    }

    /** X and y in turn. The file has all x and then all y, from the corner of the box, and perhaps the same as fractions. */
    private double[] corners() {
        int count = bytes.getChar(16) > 0 ? bytes.getChar(16) : bytes.getInt(18);
        Objects.checkIndex(count, bytes.limit() / 4);
        boolean fractions = has(SUB_PIXEL) && bytes.getShort(4) >= 222;
        double[] corners = new double[2 * count];
        Arrays.setAll(corners, i -> {
            int index = i % 2 * count + i / 2;
            return fractions
                    ? bytes.getFloat(HEADER + 4 * count + 4 * index)
                    : whole(i % 2 == 0 ? 10 : 8) + bytes.getChar(HEADER + 2 * index);
        });
        return corners;
    }

    /** Each point of a counter may lie on a page of its own. A whole coordinate names a pixel, and so stands for its middle. */
    private void addPoints(Place place) {
        double[] points = corners();
        for (int i = 0; i < points.length / 2; i++) {
            int page = second(48) > 0 ? bytes.getInt(second(48) + 4 * i) >>> 8 : 0;
            Shape point = Shape.of(Shape.Kind.POINTS, points[2 * i] + 0.5, points[2 * i + 1] + 0.5);
            marks.add(new Mark(page > 0 ? new Place(0, 0, 0, page) : place, point));
        }
    }

    /** A path of Java's, as each segment's kind followed by its points. */
    private Path2D composite() {
        FloatBuffer numbers =
                bytes.slice(HEADER, Math.multiplyExact(4, bytes.getInt(36))).asFloatBuffer();
        Path2D path = new Path2D.Float();
        while (numbers.hasRemaining()) {
            switch ((int) numbers.get()) {
                case PathIterator.SEG_MOVETO -> path.moveTo(numbers.get(), numbers.get());
                case PathIterator.SEG_LINETO -> path.lineTo(numbers.get(), numbers.get());
                case PathIterator.SEG_QUADTO -> path.quadTo(numbers.get(), numbers.get(), numbers.get(), numbers.get());
                case PathIterator.SEG_CUBICTO ->
                    path.curveTo(
                            numbers.get(), numbers.get(), numbers.get(), numbers.get(), numbers.get(), numbers.get());
                default -> path.closePath();
            }
        }
        return path;
    }

    /**
     * All rings of a path as one polygon, which returns to its first corner after each. These bridges are walked both ways and cover nothing, and a
     * ring within another is a hole.
     */
    private static Optional<Shape> filled(java.awt.Shape path) {
        List<Double> corners = new ArrayList<>();
        List<Double> start = List.of();
        double[] point = new double[6];
        for (PathIterator step = path.getPathIterator(null, FLATNESS); !step.isDone(); step.next()) {
            int kind = step.currentSegment(point);
            if (kind == PathIterator.SEG_MOVETO) {
                corners.addAll(start);
                corners.addAll(List.copyOf(corners.subList(0, start.size())));
                start = List.of(point[0], point[1]);
            }
            if (kind != PathIterator.SEG_CLOSE) {
                corners.addAll(List.of(point[0], point[1]));
            }
        }
        corners.addAll(start);
        return polygon(Doubles.toArray(corners));
    }

    String name() {
        return name;
    }

    List<Mark> marks() {
        return marks;
    }

    /** Why it has no marks, as for {@link LabelReader.LabelSink#leaveOut}. */
    Optional<String> leftOut() {
        return leftOut;
    }

    /** Whether ImageJ shows a curve through its corners. */
    boolean isSpline() {
        return has(SPLINE) && !marks.isEmpty();
    }
}
