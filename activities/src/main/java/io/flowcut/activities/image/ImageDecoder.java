package io.flowcut.activities.image;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.DataBuffer;
import java.awt.image.Raster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalDouble;
import javax.imageio.ImageIO;
import javax.imageio.stream.MemoryCacheImageInputStream;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Decodes images by OpenCV into 8-bit red, green, blue: grey is repeated, palettes and CMYK are converted, more bits reduced
 * to 8, alpha dropped. A JPEG or PNG file without the mark at its end is read whole, as viewers do.
 */
public final class ImageDecoder {
    private static final int COLOUR = opencv_imgcodecs.IMREAD_COLOR_RGB;
    private static final int ALL_LEVELS = opencv_imgcodecs.IMREAD_ANYDEPTH | opencv_imgcodecs.IMREAD_ANYCOLOR;
    private static final int AS_STORED = opencv_imgcodecs.IMREAD_IGNORE_ORIENTATION;

    /** @throws FlowCutException of type NativeLibrary when OpenCV does not load on this machine */
    public ImageDecoder() {
        NativeLibraries.load();
    }

    /**
     * The size of an image without its orientation, how viewers show it, and whether it is of a usual format: JPEG or PNG.
     *
     * @param taken when its EXIF data say that it was taken, in seconds
     */
    public record Seen(FrameSize stored, Orientation orientation, boolean usual, OptionalDouble taken) {}

    /**
     * Looks at an image: of JPEG and PNG at the structure alone, which takes no time.
     *
     * @param file name for messages
     * @param levels learns the levels of an image with more than 8 bits, unless it knows that they need no spreading
     * @throws FlowCutException of type BadInput when the image is damaged or too large
     */
    public Seen look(String file, byte[] content, LevelRange levels) {
        ImageHeader header = ImageHeader.of(file, content).orElse(null);
        if (header != null) {
            header.size().checkLimit(file);
            if (!header.complete() && ImageHeader.isJpeg(content)) {
                JpegRows.requireMost(file, content, header.size().height());
            }
        }
        if (header == null || !header.complete() || (header.deep() && levels.isWanted())) {
            try (Mat image = read(file, content, ALL_LEVELS)) {
                levels.add(image);
                if (header == null) {
                    return new Seen(
                            new FrameSize(image.cols(), image.rows()),
                            Orientation.AS_STORED,
                            /* usual= */ false,
                            OptionalDouble.empty());
                }
            }
        }
        return new Seen(
                header.size(),
                header.exif().orientation(content),
                /* usual= */ true,
                header.exif().taken(content));
    }

    /** As {@link Seen#taken}, without decoding. A damaged image does not say. */
    public static OptionalDouble taken(String file, byte[] content) {
        try {
            return ImageHeader.of(file, content)
                    .map(header -> header.exif().taken(content))
                    .orElse(OptionalDouble.empty());
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return OptionalDouble.empty();
        }
    }

    /**
     * Decodes an image as all of its video are read.
     *
     * @param file name for messages
     * @param longest an image with a longer side is reduced to that
     * @throws FlowCutException of type BadInput when the image is damaged or too large
     */
    public RgbImage decode(String file, byte[] content, ImageReading reading, int longest) {
        int flags = (reading.spreads() ? ALL_LEVELS : COLOUR) | (reading.upright() ? 0 : AS_STORED);
        try (Mat image = read(file, content, flags)) {
            return reduced(reading.spreads() ? spread(image, reading) : image, longest);
        }
    }

    /** Like {@link #look(String, byte[], LevelRange)} for one band of a page, or three. */
    public void look(Raster page, int[] bands, LevelRange levels) {
        try (Mat image = mat(page, bands)) {
            levels.add(image);
        }
    }

    /** Like {@link #decode(String, byte[], ImageReading, int)} for one band of a page, or three. */
    public RgbImage decode(Raster page, int[] bands, ImageReading reading, int longest) {
        try (Mat image = mat(page, bands)) {
            ImageReading levels = reading.spreads() ? reading : new ImageReading(/* upright= */ false, 0, 65535);
            return reduced(spread(image, levels), longest);
        }
    }

    /** In OpenCV's order of colours; to be closed. */
    private static Mat mat(Raster page, int[] bands) {
        int[] reversed = bands.clone();
        Ints.reverse(reversed);
        int width = page.getWidth();
        Raster chosen = page.createChild(0, 0, width, page.getHeight(), 0, 0, reversed);
        Mat image = new Mat(page.getHeight(), width, opencv_core.CV_32FC(bands.length));
        float[] row = new float[width * bands.length];
        FloatPointer data = new FloatPointer(image.data());
        for (int y = 0; y < page.getHeight(); y++) {
            data.position((long) y * row.length).put(chosen.getPixels(0, y, width, 1, row));
        }
        int type = page.getTransferType();
        if (type == DataBuffer.TYPE_BYTE || type == DataBuffer.TYPE_USHORT) {
            image.convertTo(image, type == DataBuffer.TYPE_BYTE ? opencv_core.CV_8U : opencv_core.CV_16U);
        }
        return image;
    }

    /** Turns an image into red, green and blue bytes in its place, and returns it. */
    private static Mat spread(Mat image, ImageReading reading) {
        if (image.depth() != opencv_core.CV_8U) {
            double scale = 255 / (reading.white() - reading.black());
            image.convertTo(image, opencv_core.CV_8U, scale, -reading.black() * scale);
        }
        boolean grey = image.channels() == 1;
        opencv_imgproc.cvtColor(image, image, grey ? opencv_imgproc.COLOR_GRAY2RGB : opencv_imgproc.COLOR_BGR2RGB);
        return image;
    }

    /**
     * The pixels, as stored, that are more than half as opaque as the most opaque one.
     *
     * @return empty where that tells no pixels apart, as without an alpha channel
     * @throws FlowCutException of type BadInput when the image is damaged or too large
     */
    public Optional<BinaryMask> opaque(String file, byte[] content) {
        try (Mat image = read(file, content, opencv_imgcodecs.IMREAD_UNCHANGED);
                Mat alpha = new Mat()) {
            int width = image.cols();
            int height = image.rows();
            int[] levels = new int[width * height];
            if (image.channels() % 2 == 0) {
                opencv_core.extractChannel(image, alpha, image.channels() - 1);
                alpha.convertTo(alpha, opencv_core.CV_32S);
                new IntPointer(alpha.data()).get(levels);
            } else if (image.channels() == 1 && ImageHeader.isPng(content)) {
                // OpenCV does not see that a PNG file declares one level of grey transparent.
                ImageIO.read(new MemoryCacheImageInputStream(
                                new ByteArrayInputStream(ImageHeader.withEnd(file, content))))
                        .getRGB(0, 0, width, height, levels, 0, width);
                Arrays.setAll(levels, i -> levels[i] >>> 24);
            }
            int most = Arrays.stream(levels).max().orElseThrow();
            return Optional.of(BinaryMask.where(width, height, i -> 2 * levels[i] > most))
                    .filter(mask -> most > 0 && mask.area() < levels.length);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the image is damaged and cannot be decoded", e);
        }
    }

    /** Decodes an image unless its header says that it is too large. What is returned is to be closed. */
    private static Mat read(String file, byte[] content, int flags) {
        Optional<ImageHeader> header = ImageHeader.of(file, content);
        header.map(ImageHeader::size).or(() -> StatedSize.of(file, content)).ifPresent(size -> size.checkLimit(file));
        byte[] whole =
                header.filter(known -> !known.complete()).isPresent() ? ImageHeader.withEnd(file, content) : content;
        try (Mat encoded = PlaneFilter.mat(whole, whole.length, 1, 1)) {
            Mat decoded = opencv_imgcodecs.imdecode(encoded, flags);
            if (decoded.empty()) {
                decoded.close();
                throw FlowCutException.badInput(file, "the image is damaged and cannot be decoded");
            }
            return decoded;
        } catch (FlowCutException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the image is damaged and cannot be decoded", e);
        }
    }

    private static RgbImage reduced(Mat image, int longest) {
        FrameSize size = new FrameSize(image.cols(), image.rows()).within(longest);
        PlaneFilter.resize(image, size.width(), size.height(), opencv_imgproc.INTER_AREA);
        return new RgbImage(size.width(), size.height(), PlaneFilter.bytes(image));
    }
}
