package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The masks of Pascal VOC, in which a colour is an object or a class. VOC gives them a palette, and CVAT and Datumaro write RGB. */
final class VocMasks {
    private static final Pattern ENTRY = Pattern.compile("([^#:][^:]*):(?:(\\d{1,3}),(\\d{1,3}),(\\d{1,3}))?:.*");
    private static final Pattern NO_CLASS = Pattern.compile("_*(background|ignored?)_*");
    private static final byte[] PALETTE = PalettePng.palette();

    private final LabelFolder folder;

    /** The classes of labelmap.txt by their colours, and in its order; empty without one. */
    private final Map<Integer, String> names = new HashMap<>();

    private final List<String> byIndex = new ArrayList<>();

    record Instance(Rle mask, @Nullable String category) {}

    VocMasks(LabelFolder folder) {
        this.folder = folder;
        Optional<LabelFile> list = folder.matching(".*/labelmap\\.txt").stream()
                .findFirst()
                .or(() -> folder.find(folder.root().parent().resolve("labelmap.txt")));
        for (String line : list.map(LabelFile::text).orElse("").lines().toList()) {
            Matcher entry = ENTRY.matcher(line);
            if (entry.matches()) {
                int colour = entry.group(2) == null
                        ? colour(PALETTE, byIndex.size() % 256)
                        : IntStream.of(2, 3, 4).reduce(0, (rgb, i) -> rgb << 8 | Integer.parseInt(entry.group(i)));
                names.put(colour, entry.group(1).strip());
                byIndex.add(entry.group(1).strip());
            }
        }
    }

    List<String> classes() {
        return byIndex.stream().filter(NO_CLASS.asMatchPredicate().negate()).toList();
    }

    /** The objects of a file in SegmentationObject. */
    List<Instance> read(LabelFile file) {
        RgbImage image = decode(file);
        Map<Integer, Integer> numbers =
                new HashMap<>(Map.of(0, 0, colour(PALETTE, LabelMap.VOID), LabelMap.VOID, 0xffffff, LabelMap.VOID));
        byte[] labels = new byte[image.width() * image.height()];
        for (int i = 0; i < labels.length; i++) {
            labels[i] = numbers.computeIfAbsent(colour(image.pixels(), i), any -> numbers.size() - 2)
                    .byteValue();
            if (numbers.size() - 3 >= LabelMap.VOID) {
                throw file.broken("has more than 254 colours, so it is not an object mask");
            }
        }
        Location place =
                Location.of(file.location().toString().replace("/" + VocLabels.INSTANCES + "/", "/SegmentationClass/"));
        Optional<RgbImage> classes = folder.find(place)
                .map(VocMasks::decode)
                .filter(other -> other.size().equals(image.size()));
        List<Instance> instances = new ArrayList<>();
        for (Rle mask :
                new LabelMap(image.width(), image.height(), labels).objects().values()) {
            instances.add(new Instance(mask, classes.isPresent() ? category(mask, classes.get()) : null));
        }
        return instances;
    }

    private static RgbImage decode(LabelFile file) {
        return PngLabels.decode(file.toString(), file.bytes());
    }

    private static int colour(byte[] rgb, int index) {
        return (rgb[3 * index] & 0xff) << 16 | (rgb[3 * index + 1] & 0xff) << 8 | (rgb[3 * index + 2] & 0xff);
    }

    private @Nullable String category(Rle mask, RgbImage classes) {
        Map<Integer, Integer> counts = new TreeMap<>();
        mask.forEachPixel(pixel -> counts.merge(colour(classes.pixels(), pixel), 1, Integer::sum));
        int colour =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        // In a mask without a palette, the grey level is the number of the class.
        int index = IntStream.range(0, 256)
                .filter(i -> colour(PALETTE, i) == colour)
                .findFirst()
                .orElse(colour & 0xff);
        String unlisted = index == 0 ? "" : "class-" + index;
        String name = names.getOrDefault(colour, index < byIndex.size() ? byIndex.get(index) : unlisted);
        return NO_CLASS.matcher(name).matches() ? null : name;
    }
}
