package io.flowcut.activities.output;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.workflows.video.Box;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Point;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Text in images, by OpenCV, which brings its letters along: Java's need fonts and libraries that servers and small
 * container images lack. Letters beyond ASCII become question marks.
 *
 * @param height of capital letters, pixels
 */
public record Lettering(int height) {
    private static final int FONT = opencv_imgproc.FONT_HERSHEY_SIMPLEX;
    /** The share of an object's box that a name may cover. */
    private static final double MOST_HIDDEN = 0.1;

    /** A video shows the same texts in frame after frame. The limit is in pixels. */
    private static final Cache<Text, BufferedImage> RENDERED = Caffeine.newBuilder()
            .maximumWeight(4 << 20)
            .<Text, BufferedImage>weigher((text, image) -> image.getWidth() * image.getHeight())
            .executor(Runnable::run)
            .build();

    private record Text(String letters, int height, int colour, int stroke) {}

    public Lettering {
        NativeLibraries.load();
    }

    /** Width of a line of text in pixels. */
    public int width(String text) {
        try (IntPointer baseline = new IntPointer(1);
                Size size = opencv_imgproc.getTextSize(text, FONT, scale(), 1, baseline)) {
            return size.width();
        }
    }

    /**
     * @param x left end of the line
     * @param y lower end of its capital letters
     * @param colour red, green and blue, 8 bits each
     * @param stroke width of the lines that the letters are made of, pixels
     */
    public void draw(Graphics2D graphics, String text, int x, int y, int colour, int stroke) {
        BufferedImage drawn = RENDERED.get(new Text(text, height, colour, stroke), any -> render(text, colour, stroke));
        graphics.drawImage(drawn, x - stroke, y - height - stroke, null);
    }

    private BufferedImage render(String text, int colour, int stroke) {
        int baseline = height + stroke;
        int columns = width(text) + 2 * stroke;
        int rows = 2 * baseline;
        byte[] cover = new byte[rows * columns];
        try (Mat letters = new Mat(rows, columns, opencv_core.CV_8U, Scalar.all(0));
                Point start = new Point(stroke, baseline)) {
            opencv_imgproc.putText(
                    letters, text, start, FONT, scale(), Scalar.all(255), stroke, opencv_imgproc.LINE_AA, false);
            letters.data().get(cover);
        }
        BufferedImage drawn = new BufferedImage(columns, rows, BufferedImage.TYPE_INT_ARGB);
        for (int i = 0; i < cover.length; i++) {
            drawn.setRGB(i % columns, i / columns, cover[i] << 24 | colour);
        }
        return drawn;
    }

    /** Draws white text with a dark line around it in the middle of a box, and within the width of the image. */
    public void label(BufferedImage image, String text, Box box) {
        outline(image, text, middle(image, text, box));
    }

    /**
     * Writes names on or beside their objects, where they hide neither an object nor an earlier name. A name without
     * such a place is left out, as in a crowd. Where all objects have the same name, it is written once.
     *
     * @param objects the box of each with its name, which may be empty
     */
    public void labelApart(BufferedImage image, Map<Box, String> objects) {
        int margin = 2 * stroke();
        Box inside = Box.between(0, margin, image.getWidth(), image.getHeight() - margin);
        List<Box> taken = new ArrayList<>();
        boolean oneName = objects.values().stream().distinct().count() == 1;
        objects.forEach((box, name) -> {
            if (name.isEmpty() || (oneName && !taken.isEmpty())) {
                return;
            }
            Box middle = middle(image, name, box);
            int x = (box.width() + middle.width()) / 2 + margin + 1;
            int y = (box.height() + height) / 2 + margin + 1;
            for (Box place :
                    List.of(middle, middle.moved(0, -y), middle.moved(0, y), middle.moved(x, 0), middle.moved(-x, 0))) {
                Box covered = place.grown(margin, margin);
                if (place.within(inside).equals(place)
                        && taken.stream().noneMatch(covered::meets)
                        && objects.keySet().stream()
                                .allMatch(object -> object.within(covered).area() <= MOST_HIDDEN * object.area())) {
                    outline(image, name, place);
                    taken.add(covered);
                    return;
                }
            }
        });
    }

    private void outline(BufferedImage image, String text, Box place) {
        Graphics2D graphics = image.createGraphics();
        draw(graphics, text, place.left(), place.bottom(), 0, 4 * stroke());
        draw(graphics, text, place.left(), place.bottom(), 0xffffff, stroke());
        graphics.dispose();
    }

    private int stroke() {
        return Math.max(1, height / 7);
    }

    private Box middle(BufferedImage image, String text, Box box) {
        int width = width(text);
        int left = Math.max(0, Math.min(image.getWidth() - width, box.left() + (box.width() - width) / 2));
        return new Box(left, box.top() + (box.height() + height) / 2 - height, width, height);
    }

    private double scale() {
        return opencv_imgproc.getFontScaleFromHeight(FONT, height, 1);
    }
}
