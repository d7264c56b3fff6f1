package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.models.trained.Resampler.AxisTaps;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.awt.geom.Rectangle2D;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.DoubleToIntFunction;
import java.util.function.DoubleUnaryOperator;

/**
 * Where an image lies in the input of a network, and the way back from there to its pixels.
 *
 * @param size of the input
 * @param part of the input that the image is resized to; the rest is grey
 * @param antialias whether an image that shrinks is smoothed, as by Pillow, or only sampled, as by OpenCV
 */
record Framing(RgbImage image, ImageSize size, Box part, boolean antialias) {
    private static final byte GREY = 114;
    /** DETR was trained with a short side of 800 pixels and a long one of at most 1333. */
    private static final double LONGEST = 5 / 3.0;

    /** The image fills the fixed size, or else a square of this side. */
    static Framing stretched(RgbImage image, ModelCard.Input input, int side, boolean antialias) {
        ImageSize size = input.fixedSize().orElse(new ImageSize(side, side));
        return new Framing(image, size, new Box(0, 0, size.width(), size.height()), antialias);
    }

    /** As DETR's family takes images: stretched to the fixed size, or else with this short side, unless they are very long. */
    static Framing byShortSide(RgbImage image, ModelCard.Input input, int side, boolean antialias) {
        if (input.fixedSize().isPresent()) {
            return stretched(image, input, side, antialias);
        }
        int shorter = Math.min(image.width(), image.height());
        int longer = Math.max(image.width(), image.height());
        long longest = Math.round(side * LONGEST);
        boolean capped = (long) side * longer > longest * shorter;
        // Rounded as transformers does it.
        int across = capped ? (int) Math.max(1, Math.rint((double) longest * shorter / longer)) : side;
        int along = (int) (capped ? longest : (long) side * longer / shorter);
        Box part = image.width() < image.height() ? new Box(0, 0, across, along) : new Box(0, 0, along, across);
        return new Framing(image, around(part.width(), part.height(), input.multiple()), part, antialias);
    }

    /** As YOLO takes images: in the middle of the fixed size, or else with this long side and as little border as the stride allows. */
    static Framing letterbox(RgbImage image, ModelCard.Input input, int side) {
        ImageSize most = input.fixedSize().orElse(new ImageSize(side, side));
        double scale = Math.min((double) most.width() / image.width(), (double) most.height() / image.height());
        int width = (int) Math.max(1, Math.rint(image.width() * scale));
        int height = (int) Math.max(1, Math.rint(image.height() * scale));
        ImageSize size = input.fixedSize().orElse(around(width, height, input.multiple()));
        return new Framing(
                image, size, new Box((size.width() - width) / 2, (size.height() - height) / 2, width, height), false);
    }

    private static ImageSize around(int width, int height, int multiple) {
        return new ImageSize(
                (height + multiple - 1) / multiple * multiple, (width + multiple - 1) / multiple * multiple);
    }

    /** What the network sees. */
    RgbImage input() {
        // Pillow rounds between the two directions, and DETR's weaker scores notice even that.
        ImageSize narrowed = new ImageSize(image.height(), part.width());
        RgbImage source = antialias ? resized(image, narrowed, new Box(0, 0, part.width(), image.height())) : image;
        return resized(source, size, part);
    }

    private RgbImage resized(RgbImage source, ImageSize whole, Box into) {
        byte[] pixels = new byte[3 * whole.width() * whole.height()];
        AxisTaps across = AxisTaps.bilinear(source.width(), whole.width(), into.left(), into.width(), antialias);
        AxisTaps down = AxisTaps.bilinear(source.height(), whole.height(), into.top(), into.height(), antialias);
        new Resampler(across, down, source.width(), 3).process(source.pixels(), pixels, 0, GREY);
        return new RgbImage(whole.width(), whole.height(), pixels);
    }

    /** A detection on the grid of the image, without its class; empty where it has no pixel there. */
    Optional<FrameObject> object(Detection detection) {
        Detection.Mask mask = detection.mask();
        if (mask == null) {
            return pixels(detection.box(), Math::rint)
                    .map(box -> FrameObject.ofBox(box, image.width(), image.height(), detection.score()));
        }
        Tensor logits = mask.logits().get();
        // Ultralytics keeps the pixels whose top left corner is in the box.
        return pixels(mask.boxed() ? detection.box() : aroundPositive(logits), Math::ceil)
                .map(box -> positive(logits, box))
                .filter(pixels -> pixels.area() > 0)
                .map(pixels -> new FrameObject(pixels, detection.score()));
    }

    /** A box of the input in whole pixels of the image. */
    private Optional<Box> pixels(Rectangle2D box, DoubleUnaryOperator rounding) {
        DoubleToIntFunction column =
                x -> (int) rounding.applyAsDouble(clamp((x - part.left()) / part.width(), 1) * image.width());
        DoubleToIntFunction row =
                y -> (int) rounding.applyAsDouble(clamp((y - part.top()) / part.height(), 1) * image.height());
        int left = column.applyAsInt(box.getMinX());
        int top = row.applyAsInt(box.getMinY());
        return Optional.of(new Box(
                        left, top, column.applyAsInt(box.getMaxX()) - left, row.applyAsInt(box.getMaxY()) - top))
                .filter(pixels -> pixels.width() > 0 && pixels.height() > 0);
    }

    /** The part of the input outside which interpolated logits are negative. */
    private Rectangle2D aroundPositive(Tensor logits) {
        int rows = logits.length(0);
        int columns = logits.length(1);
        double across = (double) size.width() / columns;
        double down = (double) size.height() / rows;
        return BinaryMask.where(columns, rows, cell -> logits.values()[cell] > 0)
                .box()
                .map(cells -> cells.grown(1, 1))
                .map(cells -> new Rectangle2D.Double(
                        cells.left() * across, cells.top() * down, cells.width() * across, cells.height() * down))
                .orElseGet(Rectangle2D.Double::new);
    }

    /** The pixels of a box of the image at which the logits, interpolated, are positive. */
    private Rle positive(Tensor logits, Box box) {
        int rows = logits.length(0);
        int columns = logits.length(1);
        float[] line = new float[columns + 1];
        double[] across = new double[box.width()];
        Arrays.setAll(
                across,
                x -> cell((box.left() + x + 0.5) / image.width(), part.left(), part.width(), columns, size.width()));
        BinaryMask mask = BinaryMask.empty(box.width(), box.height());
        for (int y = 0, pixel = 0; y < box.height(); y++) {
            double down = cell((box.top() + y + 0.5) / image.height(), part.top(), part.height(), rows, size.height());
            int above = (int) Math.floor(down) * columns;
            int below = (int) Math.ceil(down) * columns;
            for (int x = 0; x < columns; x++) {
                line[x] = (float) between(logits.values()[above + x], logits.values()[below + x], down);
            }
            for (double x : across) {
                mask.pixels()[pixel++] = (byte) (between(line[(int) x], line[(int) x + 1], x) > 0 ? 1 : 0);
            }
        }
        return Rle.encode(mask).placed(box.left(), box.top(), image.width(), image.height());
    }

    /** Where a share of the image's width or height lies among the cells of a mask. Those of the border have no say. */
    private static double cell(double share, int start, int length, int cells, int pixels) {
        double scale = (double) cells / pixels;
        return Math.min(cells - 1, start * scale + clamp(share * length * scale - 0.5, length * scale - 1));
    }

    private static double between(float first, float second, double position) {
        return first + (second - first) * (position - (int) position);
    }

    private static double clamp(double value, double most) {
        return Math.max(0, Math.min(most, value));
    }
}
