package io.flowcut.activities.classes;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder with a folder of images for each class: {@code CLASS/*.jpg}. */
public final class ExampleFolder {

    private static final Pattern IMAGE = Pattern.compile("(?is)[^.].*\\.(" + ImageNames.ENDINGS + ")");

    /** Images of which OpenCV reads some kinds. */
    private static final Pattern OTHER_IMAGE = Pattern.compile(
            "(?is)[^.].*\\.(jfif|jpe|gif|p[bgnp]m|jp2|hei[cf]|hif|avif|jxl|dng|cr[23]|nef|arw|raf|orf|rw2|psd|svg|tga|exr)");

    private static final Logger LOG = LoggerFactory.getLogger(ExampleFolder.class);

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
     * Reads all examples, in the natural order of their paths. Hidden files and those that are no images are passed over.
     *
     * @param found is told the class and the crop of each
     * @throws FlowCutException of type BadInput when an image is damaged, or a class has only images of kinds that cannot be read
     */
    public static void read(FileSystem files, Location folder, BiConsumer<String, ObjectCrop> found) {
        for (FileSystem.Entry ofClass : sorted(files, folder)) {
            String name = ofClass.location().name();
            if (ofClass.folder() && !name.startsWith(".")) {
                readClass(files, ofClass.location(), crop -> found.accept(classOf(name), crop));
            }
        }
    }

    private static void readClass(FileSystem files, Location folder, Consumer<ObjectCrop> found) {
        List<String> unread = new ArrayList<>();
        boolean any = false;
        for (FileSystem.Entry image : sorted(files, folder)) {
            Location file = image.location();
            boolean usual = IMAGE.matcher(file.name()).matches();
            if (image.folder() || !(usual || OTHER_IMAGE.matcher(file.name()).matches())) {
                continue;
            }
            byte[] content = files.read(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file"));
            try {
                found.accept(CropFiles.decode(file.toString(), content));
                any = true;
            } catch (FlowCutException e) {
                if (usual || e.type() != ErrorType.BAD_INPUT) {
                    throw e;
                }
                unread.add(file.name());
            }
        }
        if (!unread.isEmpty()) {
            String cause = unread.get(0) + (unread.size() > 1 ? " and " + (unread.size() - 1) + " more" : "")
                    + " cannot be read; convert such images to JPEG or PNG";
            if (!any) {
                throw FlowCutException.badInput(folder, "this class has no example: " + cause);
            }
            LOG.warn("{}: {}", folder, cause);
        } else if (!any) {
            LOG.warn("{}: this folder contains no images at its top level, so it gives no examples", folder);
        }
    }

    private static List<FileSystem.Entry> sorted(FileSystem files, Location folder) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        entries.sort(Comparator.comparing(entry -> entry.location().name(), new NaturalOrder()));
        return entries;
    }
}
