package io.flowcut.activities.classes;

import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.video.NaturalOrder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A folder with a folder of images for each class: {@code CLASS/*.jpg}. */
public final class ExampleFolder {

    private static final Pattern IMAGE = Pattern.compile("(?is)[^.].*\\.(jpe?g|png|webp|bmp|tiff?)");

    /** What some file system does not take in a name, or what would hide a folder. */
    private static final Pattern UNSAFE = Pattern.compile("[%/\\\\:*?\"<>|\\x00-\\x1f]|^[. ]|[. ]$");

    private static final Pattern ESCAPED = Pattern.compile("%([0-7][0-9A-F])");

    private ExampleFolder() {}

    /** The name of the folder of a class, in which unsafe characters are percent-encoded. */
    public static String folderOf(String className) {
        return UNSAFE.matcher(className)
                .replaceAll(unsafe -> String.format(
                        Locale.ROOT, "%%%02X", (int) unsafe.group().charAt(0)));
    }

    private static String classOf(String folder) {
        return ESCAPED.matcher(folder)
                .replaceAll(escaped ->
                        Matcher.quoteReplacement(Character.toString(Integer.parseInt(escaped.group(1), 16))));
    }

    /**
     * Reads all examples, in the natural order of their paths. Hidden files and those of other types are passed over.
     *
     * @param found is told the class and the crop of each
     * @throws FlowCutException of type BadInput when an image is damaged
     */
    public static void read(FileSystem files, Location folder, BiConsumer<String, ObjectCrop> found) {
        for (FileSystem.Entry ofClass : sorted(files, folder)) {
            String name = ofClass.location().name();
            if (!ofClass.folder() || name.startsWith(".")) {
                continue;
            }
            for (FileSystem.Entry image : sorted(files, ofClass.location())) {
                Location file = image.location();
                if (!image.folder() && IMAGE.matcher(file.name()).matches()) {
                    byte[] content = files.read(file)
                            .orElseThrow(() -> FlowCutException.badInput(file.toString(), "no such file"));
                    found.accept(classOf(name), CropFiles.decode(file.toString(), content));
                }
            }
        }
    }

    private static List<FileSystem.Entry> sorted(FileSystem files, Location folder) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        entries.sort(Comparator.comparing(entry -> entry.location().name(), new NaturalOrder()));
        return entries;
    }
}
