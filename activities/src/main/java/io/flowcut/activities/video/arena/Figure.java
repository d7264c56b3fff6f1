package io.flowcut.activities.video.arena;

import static io.flowcut.workflows.config.Settings.invalid;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.Rectangle;
import java.awt.Shape;
import java.awt.geom.Ellipse2D;
import java.awt.geom.Line2D;
import java.awt.geom.Path2D;
import java.awt.geom.Rectangle2D;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A named area or line, by numbers that go across and down in turn. They are pixels, percent or fractions, as those of a region. */
public record Figure(String name, String numbers) {
    static final String NUMBER = "\\d{0,9}\\.?\\d{1,12}";

    private static final Pattern NAMED = Pattern.compile("(\\p{L}[\\p{L}\\p{N}_-]*)=(.*)");
    private static final Pattern COORDINATE = Pattern.compile(" *-?" + NUMBER + "%? *");

    /**
     * Reads rectangles, circles and polygons.
     *
     * @param where names the option, or the part of a file, in messages
     * @throws FlowCutException of type Config that says what is allowed
     */
    public static List<Figure> areas(String where, List<String> texts) {
        String shapes = "NAME=X,Y,WIDTH,HEIGHT, NAME=X,Y,RADIUS or NAME=X1,Y1,X2,Y2,X3,Y3,...";
        return parse(where, texts, n -> n == 3 || (n >= 4 && n % 2 == 0), shapes);
    }

    /** Reads lines, as {@link #areas} reads areas. */
    public static List<Figure> lines(String where, List<String> texts) {
        return parse(where, texts, n -> n == 4, "NAME=X1,Y1,X2,Y2");
    }

    private static List<Figure> parse(String where, List<String> texts, IntPredicate counts, String allowed) {
        List<Figure> figures = new ArrayList<>();
        for (String text : texts) {
            Matcher parts = NAMED.matcher(text);
            String[] numbers = parts.matches() ? parts.group(2).split(",", -1) : new String[0];
            if (!counts.test(numbers.length) || !Stream.of(numbers).allMatch(COORDINATE.asMatchPredicate())) {
                throw invalid(where, text, allowed + ", where NAME is one word that begins with a letter");
            }
            Figure figure = new Figure(parts.group(1), parts.group(2));
            if (figures.stream().anyMatch(figure::hasNameOf)) {
                throw FlowCutException.config(where + ": two are called " + figure.name());
            }
            figures.add(figure);
        }
        return figures;
    }

    /** Names become those of columns, whose case SQL does not tell apart. */
    boolean hasNameOf(Figure other) {
        return name.equalsIgnoreCase(other.name);
    }

    public double[] pixels(FrameSize size) {
        List<String> parts = List.of(numbers.split(",", -1));
        boolean fractions = numbers.contains(".")
                && parts.stream().allMatch(part -> !part.contains("%") && Double.parseDouble(part) <= 1);
        double[] pixels = new double[parts.size()];
        for (int i = 0; i < pixels.length; i++) {
            int whole = i % 2 == 0 ? size.width() : size.height();
            pixels[i] = FootageConfig.side(numbers, i, whole) * (fractions ? whole : 1);
        }
        return pixels;
    }

    /**
     * A circle, a rectangle or a polygon, by the count of its numbers.
     *
     * @param video names it in messages
     * @throws FlowCutException of type BadInput when it lies outside the frame
     */
    public Shape area(String video, FrameSize size) {
        double[] n = pixels(size);
        Path2D polygon = new Path2D.Double(Path2D.WIND_EVEN_ODD);
        polygon.moveTo(n[0], n[1]);
        for (int i = 2; i + 1 < n.length; i += 2) {
            polygon.lineTo(n[i], n[i + 1]);
        }
        Shape shape = switch (n.length) {
            case 3 -> new Ellipse2D.Double(n[0] - n[2], n[1] - n[2], 2 * n[2], 2 * n[2]);
            case 4 -> new Rectangle2D.Double(n[0], n[1], n[2], n[3]);
            default -> polygon;
        };
        if (!shape.intersects(0, 0, size.width(), size.height())) {
            throw misses(video, size);
        }
        return shape;
    }

    /** The ends of a line, which is refused as an {@link #area} is. */
    public Line2D line(String video, FrameSize size) {
        double[] n = pixels(size);
        Line2D ends = new Line2D.Double(n[0], n[1], n[2], n[3]);
        if (ends.getP1().equals(ends.getP2()) || !ends.intersects(0, 0, size.width(), size.height())) {
            throw misses(video, size);
        }
        return ends;
    }

    /** The pixels whose centres lie in its {@link #area}. */
    public Rle mask(String video, FrameSize size) {
        Shape area = area(video, size);
        Rectangle bounds = area.getBounds().intersection(new Rectangle(size.width(), size.height()));
        IntPredicate inside = pixel -> {
            int row = pixel / bounds.width;
            return area.contains(bounds.x + pixel % bounds.width + 0.5, bounds.y + row + 0.5);
        };
        return Rle.encode(BinaryMask.where(bounds.width, bounds.height, inside))
                .placed(bounds.x, bounds.y, size.width(), size.height());
    }

    private FlowCutException misses(String video, FrameSize size) {
        return FlowCutException.badInput(video, name + "=" + numbers + " meets none of its " + size + " pixels");
    }
}
