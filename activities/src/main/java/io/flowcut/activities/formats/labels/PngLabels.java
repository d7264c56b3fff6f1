package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** PNG masks as in DAVIS: the palette index of a pixel is the identity of its object, and 255 is ignored. */
final class PngLabels implements LabelReader {
    private static final Logger LOG = LoggerFactory.getLogger(PngLabels.class);

    /** The share of its pixels that equal their neighbours, above which an image is a mask and no photograph. */
    private static final double FLAT = 0.6;

    /** Where a PNG file has its bits a sample, followed by its colour type. */
    private static final int DEPTH = 24;

    private final List<LabelFile> files;

    /** YouTube-VOS's meta.json, which gives the class of each object; a missing node without it. */
    private final JsonNode meta;

    /** What a PNG file shows: a frame, or labels with a palette, in grey, with 16 bits or in colours. */
    enum Content {
        FRAME,
        PALETTE,
        GREY,
        DEEP,
        COLOURS
    }

    PngLabels(List<LabelFile> files, LabelFolder folder) {
        this.files = files;
        meta = folder.matching(".*/meta\\.json").stream()
                .min(Comparator.comparingInt(file -> file.name().length()))
                .map(PngLabels::tree)
                .orElse(Json.COMPACT.missingNode());
    }

    private static JsonNode tree(LabelFile file) {
        try {
            return Json.COMPACT.readTree(file.bytes());
        } catch (IOException e) {
            throw file.unreadable(e);
        }
    }

    static Content contentOf(LabelFile file) {
        byte[] png = file.bytes();
        // What is damaged is refused with the cause when it is read.
        int type = png.length <= DEPTH + 1 ? 3 : png[DEPTH + 1];
        Content content = type == 3
                ? Content.PALETTE
                : type != 0 ? Content.COLOURS : png[DEPTH] > 8 ? Content.DEEP : Content.GREY;
        try {
            return isFlat(decode(file.toString(), png)) ? content : Content.FRAME;
        } catch (FlowCutException e) {
            LOG.debug("a damaged image is judged by its header: {}", e.getMessage());
            return content == Content.COLOURS ? Content.FRAME : content;
        }
    }

    private static boolean isFlat(RgbImage image) {
        byte[] samples = image.pixels();
        int row = 3 * image.width();
        long flat = IntStream.range(0, samples.length - row)
                .filter(i -> samples[i] == samples[i + 3] && samples[i] == samples[i + row])
                .count();
        return flat >= FLAT * (samples.length - row);
    }

    static RgbImage decode(String source, byte[] png) {
        return new ImageDecoder().decode(source, png, ImageReading.AS_STORED, Integer.MAX_VALUE);
    }

    /**
     * The pixels of an image that are not black, as the mask of one object.
     *
     * @param frame the size of the frame in which the image lies at this place; null where it is the whole frame
     */
    static Rle foreground(String source, byte[] png, int left, int top, @Nullable FrameSize frame) {
        RgbImage image = decode(source, png);
        FrameSize size = frame == null ? new FrameSize(image.width(), image.height()) : frame;
        BinaryMask mask = BinaryMask.empty(size.width(), size.height());
        byte[] rgb = image.pixels();
        for (int i = 0; i < rgb.length / 3; i++) {
            long x = (long) left + i % image.width();
            long y = (long) top + i / image.width();
            boolean inside = x >= 0 && y >= 0 && x < size.width() && y < size.height();
            if (inside && (rgb[3 * i] | rgb[3 * i + 1] | rgb[3 * i + 2]) != 0) {
                mask.pixels()[(int) (y * size.width() + x)] = 1;
            }
        }
        return Rle.encode(mask);
    }

    @Override
    public LabelFormat format() {
        return LabelFormat.PNG;
    }

    @Override
    public void read(LabelSink sink) {
        for (LabelFile file : files) {
            LabelMap map = PalettePng.decode(file.bytes(), file.toString());
            Label.Image image = Label.Image.named(file.name(), map.width(), map.height());
            JsonNode objects =
                    meta.path("videos").path(file.location().parent().name()).path("objects");
            sink.accept(file, Label.of(image));
            map.objects().forEach((index, mask) -> {
                String category =
                        objects.path(index.toString()).path("category").textValue();
                sink.accept(file, new Label(image, (long) index, category, Shape.of(mask)));
            });
        }
    }
}
