package io.flowcut.activities.output;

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
     * Draws a line of text.
     *
     * @param x its left end
     * @param y lower end of its capital letters
     * @param colour red, green and blue, 8 bits each
     * @param stroke width of the lines that the letters are made of, pixels
     */
    public void draw(Graphics2D graphics, String text, int x, int y, int colour, int stroke) {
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
        graphics.drawImage(drawn, x - stroke, y - baseline, null);
    }

    /** Draws white text with a dark line around it in the middle of a box, and within the width of the image. */
    public void label(BufferedImage image, String text, Box box) {
        int stroke = Math.max(1, height / 7);
        Box place = place(image, text, box);
        int x = place.left();
        int y = place.bottom();
        Graphics2D graphics = image.createGraphics();
        draw(graphics, text, x, y, 0, 4 * stroke);
        draw(graphics, text, x, y, 0xffffff, stroke);
        graphics.dispose();
    }

    /** Labels several boxes, but leaves out a text that would cover an earlier one, as in a crowd. */
    public void labelApart(BufferedImage image, Map<Box, String> texts) {
        List<Box> taken = new ArrayList<>();
        texts.forEach((box, text) -> {
            Box place = place(image, text, box).grown(0.1);
            if (taken.stream().allMatch(other -> other.within(place).area() == 0)) {
                label(image, text, box);
                taken.add(place);
            }
        });
    }

    private Box place(BufferedImage image, String text, Box box) {
        int width = width(text);
        int left = Math.max(0, Math.min(image.getWidth() - width, box.left() + (box.width() - width) / 2));
        return new Box(left, box.top() + (box.height() + height) / 2 - height, width, height);
    }

    private double scale() {
        return opencv_imgproc.getFontScaleFromHeight(FONT, height, 1);
    }
}
