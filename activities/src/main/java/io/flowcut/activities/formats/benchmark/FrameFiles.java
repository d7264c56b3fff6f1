package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.video.input.MaskNames;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;

/** The images of a dataset: frames, and palette PNGs with their masks. */
public final class FrameFiles {
    private static final long MAX_PIXELS = 1L << 26;
    private static final String TIFF = "tiff?";

    private FrameFiles() {}

    /**
     * The PNG or else the TIFF files of a folder by their names without ending, in natural order. Where masks lie beside their frames, it is those.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it cannot be read or holds none
     */
    public static Map<String, Path> masks(Path folder) {
        Map<String, Path> masks = besideFrames(folder);
        if (masks.isEmpty()) {
            masks.putAll(of(folder, "png"));
        }
        if (masks.isEmpty()) {
            of(folder, TIFF).forEach((name, file) -> masks.put(CellTracking.frame(name), file));
        }
        if (masks.isEmpty()) {
            throw badInput(folder, "no such folder, or no PNG in it");
        }
        return masks;
    }

    /** The masks of a folder that has their frames too, under the names of these. */
    private static Map<String, Path> besideFrames(Path folder) {
        Map<String, Path> masks = new TreeMap<>(new NaturalOrder());
        MaskNames.labels(entries(folder)
                        .map(file -> file.getFileName().toString())
                        .toList())
                .forEach((mask, frame) ->
                        masks.putIfAbsent(SpelledPath.composed(Location.stem(frame)), folder.resolve(mask)));
        return masks;
    }

    /** What {@link #masks} finds, if that is TIFF files; else none. */
    static List<Path> tiffMasks(Path folder) {
        List<Path> masks = of(folder, TIFF).isEmpty()
                ? List.of()
                : List.copyOf(masks(folder).values());
        return masks.stream().allMatch(file -> Tiff.isNamedLikeOne(file.toString())) ? masks : List.of();
    }

    /**
     * Images by their names without ending, in natural order, as the frames of a folder that is labelled; none when there
     * is no such folder. Those whose names begin with a dot are left out. Of several with one name the first by its ending
     * is taken, wherever the file system lists it.
     */
    public static Map<String, Path> of(Path folder) {
        Map<String, Path> usual = of(folder, "jpe?g|png|bmp");
        return usual.isEmpty() ? of(folder, TIFF) : usual;
    }

    private static Map<String, Path> of(Path folder, String endings) {
        Map<String, Path> files = new TreeMap<>(new NaturalOrder());
        entries(folder).forEachOrdered(file -> {
            String name = file.getFileName().toString();
            if (name.matches("(?is).+\\.(" + endings + ")")) {
                files.putIfAbsent(SpelledPath.composed(Location.stem(name)), file);
            }
        });
        return files;
    }

    /** What lies in a folder, sorted, without the names that begin with a dot; nothing where there is no such folder. */
    static Stream<Path> entries(Path folder) {
        if (!Files.isDirectory(folder)) {
            return Stream.empty();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(entry -> !entry.getFileName().toString().startsWith(".")).sorted().toList().stream();
        } catch (IOException | UncheckedIOException e) {
            throw badInput(folder, "the folder cannot be read: " + e.getMessage());
        }
    }

    /** Finds the PNG in a folder for each frame of a ground truth. Where there is none, it gives the usual name. */
    public static Function<String, Path> maskOf(Path folder, List<String> frames, Pairing pairing) {
        Map<String, Path> masks = of(folder, "png");
        Map<String, String> partners =
                pairing.frameNames(Location.of(folder).name(), frames, List.copyOf(masks.keySet()));
        return frame -> Optional.ofNullable(partners.get(frame)).map(masks::get).orElse(folder.resolve(frame + ".png"));
    }

    /** For each clip that has predictions in a folder, their folder of label images or their stack. */
    public static Map<String, Path> predictionsOf(List<Clip> clips, Path folder, Pairing pairing) {
        Map<String, Path> predicted = new TreeMap<>();
        entries(folder)
                .filter(entry -> Files.isDirectory(entry) || MaskFolder.isStack(entry))
                .forEach(entry -> {
                    String name = entry.getFileName().toString();
                    predicted.putIfAbsent(Files.isDirectory(entry) ? name : Location.stem(name), entry);
                });
        Map<String, Path> paired = new TreeMap<>();
        pairing.videos(clips.stream().map(Clip::name).toList(), predicted.keySet())
                .forEach((clip, name) -> paired.put(clip, Objects.requireNonNull(predicted.get(name))));
        return paired;
    }

    /** The file of this name in any case, such as gt.TXT for gt.txt; the path itself where there is none. */
    static Path inAnyCase(Path file) {
        Path folder = file.toAbsolutePath().resolveSibling("");
        String[] names = Files.exists(file) ? null : folder.toFile().list();
        return Stream.ofNullable(names)
                .flatMap(Stream::of)
                .filter(String.valueOf(file.getFileName())::equalsIgnoreCase)
                .sorted()
                .findFirst()
                .map(file::resolveSibling)
                .orElse(file);
    }

    /**
     * Reads a JPEG, PNG or BMP image.
     *
     * @throws FlowCutException of type BadInput when it is none, is damaged, or has more than 64 megapixels
     */
    public static BufferedImage image(Path file) {
        try (ImageInputStream stream = ImageIO.createImageInputStream(file.toFile())) {
            if (stream == null) {
                throw badInput(file, "missing");
            }
            Iterator<ImageReader> readers = ImageIO.getImageReaders(stream);
            if (!readers.hasNext()) {
                throw badInput(file, "not a JPEG, PNG or BMP image");
            }
            ImageReader reader = readers.next();
            try {
                reader.setInput(stream, true, true);
                if ((long) reader.getWidth(0) * reader.getHeight(0) > MAX_PIXELS) {
                    throw badInput(file, "the image is too large");
                }
                return reader.read(0);
            } finally {
                reader.dispose();
            }
        } catch (FlowCutException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The readers of the JDK answer some damaged images with unchecked exceptions.
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": not a readable image: " + e.getMessage(), e);
        }
    }
}
