package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;

/** The pictures of a dataset: frames, and palette PNGs with their masks. */
public final class FrameFiles {
    private static final long MAX_PIXELS = 1L << 26;
    private static final Set<String> PICTURES = Set.of("jpg", "jpeg", "png", "bmp");
    private static final Set<String> MASKS = Set.of("png");

    private FrameFiles() {}

    /** Whether a file's ending is that of an image. */
    public static boolean isPicture(String name) {
        return name.matches("(?i).+\\.(jpe?g|png|bmp|tiff?|webp)");
    }

    /**
     * The PNG files of a folder by their names without ending, in natural order.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when it cannot be read or holds none
     */
    public static Map<String, Path> masks(Path folder) {
        Map<String, Path> masks = of(folder, MASKS);
        if (masks.isEmpty()) {
            throw badInput(folder.toString(), "no such folder, or no PNG in it");
        }
        return masks;
    }

    /**
     * Pictures by their names without ending, in natural order, as the frames of a folder that is labelled; none when there
     * is no such folder. Those whose names begin with a dot are left out. Of several with one name the first by its ending
     * is taken, wherever the file system lists it.
     */
    public static Map<String, Path> of(Path folder) {
        return of(folder, PICTURES);
    }

    private static Map<String, Path> of(Path folder, Set<String> endings) {
        Map<String, Path> files = new TreeMap<>(new NaturalOrder());
        if (!Files.isDirectory(folder)) {
            return files;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path file : entries) {
                String name = file.getFileName().toString();
                int dot = name.lastIndexOf('.');
                if (dot > 0
                        && name.charAt(0) != '.'
                        && endings.contains(name.substring(dot + 1).toLowerCase(Locale.ROOT))) {
                    files.merge(SpelledPath.composed(name.substring(0, dot)), file, FrameFiles::first);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            throw badInput(folder.toString(), "the folder cannot be read: " + e.getMessage());
        }
        return files;
    }

    /** Finds the PNG of a frame in a folder, whatever the case of its ending. Where there is none, it gives the usual name. */
    public static Function<String, Path> maskOf(Path folder) {
        Map<String, Path> masks = of(folder, MASKS);
        return frame -> masks.getOrDefault(frame, folder.resolve(frame + ".png"));
    }

    /** The file of this name in any case, such as gt.TXT for gt.txt; the path itself where there is none. */
    public static Path inAnyCase(Path file) {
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

    private static Path first(Path one, Path other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** Names relative to the folder of all videos. */
    static List<String> names(String video, Map<String, Path> files) {
        List<String> names = new ArrayList<>(files.size());
        files.values().forEach(file -> names.add(video + "/" + file.getFileName()));
        return names;
    }

    /** Names for frames that have none: VIDEO/00000.jpg and so on. */
    static List<String> numbered(LabelledVideo video) {
        return new ComputedList<>(video.frames(), frame -> video.name() + "/" + FrameSource.numbered(frame) + ".jpg");
    }

    /**
     * The picture of a name from a JSON file; empty where there is none, and for a name that leads out of the folder.
     *
     * @param root the folder that names are relative to; empty where the dataset is without pictures
     */
    static Optional<Path> find(Optional<Path> root, String name) {
        if (root.isEmpty()) {
            return Optional.empty();
        }
        Path folder = root.get().toAbsolutePath().normalize();
        try {
            Path picture = folder.resolve(name).normalize();
            return picture.startsWith(folder) && Files.isRegularFile(picture) ? Optional.of(picture) : Optional.empty();
        } catch (InvalidPathException e) {
            // A name that no file of this system can have is that of no file.
            return Optional.empty();
        }
    }

    /** Gives a video a name that no earlier one has: with its id behind it where it must. */
    static String unique(String name, long id, Set<String> taken) {
        String unique = name;
        while (!taken.add(unique)) {
            unique = unique + "-" + id;
        }
        return unique;
    }

    /**
     * Reads a JPEG, PNG or BMP picture.
     *
     * @throws FlowCutException of type BadInput when it is none, is damaged, or has more than 64 megapixels
     */
    public static BufferedImage picture(Path file) {
        try (ImageInputStream stream = ImageIO.createImageInputStream(file.toFile())) {
            if (stream == null) {
                throw badInput(file.toString(), "missing");
            }
            Iterator<ImageReader> readers = ImageIO.getImageReaders(stream);
            if (!readers.hasNext()) {
                throw badInput(file.toString(), "not a JPEG, PNG or BMP image");
            }
            ImageReader reader = readers.next();
            try {
                reader.setInput(stream, true, true);
                if ((long) reader.getWidth(0) * reader.getHeight(0) > MAX_PIXELS) {
                    throw badInput(file.toString(), "the image is too large");
                }
                return reader.read(0);
            } finally {
                reader.dispose();
            }
        } catch (FlowCutException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The readers of the JDK answer some damaged pictures with unchecked exceptions.
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": not a readable image: " + e.getMessage(), e);
        }
    }
}
