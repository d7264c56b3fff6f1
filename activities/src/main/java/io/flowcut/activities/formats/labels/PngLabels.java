package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.CellTracking;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.video.input.MaskNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.Raster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Label images: the number of a pixel is the identity of its object. They are PNG files as in DAVIS, TIFF files and stacks, or those of the {@link CellTracking} Challenge. */
final class PngLabels implements LabelReader {
    private static final Logger LOG = LoggerFactory.getLogger(PngLabels.class);

    /** The share of its pixels that equal their neighbours, above which an image is a mask and no photograph. */
    private static final double FLAT = 0.6;

    /** Where a PNG file has its bits a sample, followed by its colour type. */
    private static final int DEPTH = 24;

    /** Cellpose and the challenge's true segmentation number the objects of each image again. */
    private static final Pattern NO_IDENTITIES = Pattern.compile("(?s).*(_cp_masks\\.\\w+|_GT/SEG/[^/]*)");

    private final LabelFormat format;
    private final LabelFolder folder;
    private final List<LabelFile> files;
    private boolean unidentified;

    /** Whether the pages of a stack have stated their frames, which count from 0. */
    private boolean stated;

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

    PngLabels(LabelFormat format, List<LabelFile> files, LabelFolder folder) {
        this.format = format;
        this.folder = folder;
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
        Content content = switch (type) {
            case 3 -> Content.PALETTE;
            case 0 -> png[DEPTH] > 8 ? Content.DEEP : Content.GREY;
            default -> Content.COLOURS;
        };
        try {
            String source = file.toString();
            boolean flat =
                    content == Content.DEEP ? isFlat(PalettePng.decode(png, source)) : isFlat(decode(source, png));
            return flat ? content : Content.FRAME;
        } catch (FlowCutException e) {
            LOG.debug("a damaged image is judged by its header: {}", e.getMessage());
            return content == Content.COLOURS ? Content.FRAME : content;
        }
    }

    static boolean isStack(LabelFile file) {
        try (Tiff tiff = tiff(file)) {
            return TiffStack.isStack(tiff);
        }
    }

    /** Whether a TIFF file shows labels, and not frames. One that cannot be read does, so that it is refused with the cause. */
    static boolean holdsLabels(LabelFile file) {
        try (Tiff tiff = tiff(file)) {
            Raster page = tiff.read(tiff.first(), /* shown= */ false);
            int width = page.getWidth();
            IntUnaryOperator sample = i -> Float.floatToIntBits(page.getSampleFloat(i % width, i / width, 0));
            return page.getNumBands() == 1 && isFlat(sample, width * page.getHeight(), 1, width);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return true;
        }
    }

    private static Tiff tiff(LabelFile file) {
        // A file in a zip cannot skip.
        return new Tiff(
                file.toString(), file.size(), () -> file.zipped() ? Files.newInputStream(file.path()) : file.open());
    }

    private static boolean isFlat(LabelMap map) {
        return isFlat(map::label, map.labels().length, 1, map.width());
    }

    private static boolean isFlat(RgbImage image) {
        return isFlat(i -> image.pixels()[i], image.pixels().length, 3, 3 * image.width());
    }

    private static boolean isFlat(IntUnaryOperator sample, int samples, int pixel, int row) {
        long flat = IntStream.range(0, samples - row)
                .filter(i -> sample.applyAsInt(i) == sample.applyAsInt(i + pixel)
                        && sample.applyAsInt(i) == sample.applyAsInt(i + row))
                .count();
        return flat >= FLAT * (samples - row);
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
        FrameSize size = frame == null ? image.size() : frame;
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
    public List<String> variant() {
        return unidentified ? List.of("the file names show that the ids are per image") : List.of();
    }

    @Override
    public OptionalInt firstFrame() {
        return stated || files.stream().allMatch(file -> sequence(file).isPresent())
                ? OptionalInt.of(0)
                : OptionalInt.empty();
    }

    private static Optional<String> sequence(LabelFile file) {
        return CellTracking.video(file.name().replaceFirst("/[^/]*$", ""));
    }

    @Override
    public Map<Long, Long> parents(LabelFile file) {
        return CellTracking.LISTS.stream()
                .flatMap(name -> folder.find(file.location().parent().resolve(name)).stream())
                .findFirst()
                .map(list -> CellTracking.parents(list.toString(), list.text()))
                .orElse(Map.of());
    }

    @Override
    public void read(LabelSink sink) {
        for (LabelFile file : files) {
            String name = file.name();
            String stem = frameOf(file);
            if (format == LabelFormat.PNG) {
                String frame = name.substring(0, name.lastIndexOf('/') + 1) + stem + ".png";
                hand(file, frame, -1, PalettePng.decode(file.bytes(), file.toString()), sink);
                continue;
            }
            String above = sequence(file)
                    .map(video -> video + "/" + file.location().parent().name() + "/")
                    .orElse(name.substring(0, name.lastIndexOf('/') + 1));
            try (Tiff tiff = tiff(file)) {
                long[] pages = LabelTiff.frames(tiff, () -> {});
                for (int i = 0; i < pages.length; i++) {
                    OptionalInt frame = LabelTiff.statedFrame(tiff, pages[i]);
                    stated |= frame.isPresent();
                    hand(
                            file,
                            above + CellTracking.frame(stem) + ".tif",
                            frame.orElse(pages.length == 1 ? -1 : i),
                            LabelTiff.read(tiff, pages[i]),
                            sink);
                }
            }
        }
    }

    /** The name of the frame or the video that a file labels, without its ending. */
    private String frameOf(LabelFile file) {
        String stem = Location.stem(file.location().name());
        return beside(file).map(Location::stem).orElse(MaskNames.withoutSuffix(stem));
    }

    private Optional<String> beside(LabelFile file) {
        return Optional.ofNullable(
                folder.masksIn(file.location().parent()).get(file.location().name()));
    }

    /** @param page -1 unless the file is a stack */
    private void hand(LabelFile file, String name, int page, LabelMap map, LabelSink sink) {
        Label.Image image = Label.Image.named(name, map.width(), map.height()).at(page);
        boolean ofCellpose =
                file.name().matches("(?s).*_masks\\.\\w+") && beside(file).isPresent();
        boolean identified =
                page >= 0 || !(ofCellpose || NO_IDENTITIES.matcher(file.name()).matches());
        unidentified |= !identified;
        String video = file.location().parent().name();
        JsonNode objects = meta.path("videos").path(video).path("objects");
        sink.accept(file, Label.of(image));
        map.objects().forEach((index, mask) -> {
            String category = objects.path(index.toString()).path("category").textValue();
            sink.accept(file, new Label(image, identified ? Long.valueOf(index) : null, category, Shape.of(mask)));
        });
    }
}
