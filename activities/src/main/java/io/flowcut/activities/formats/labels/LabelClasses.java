package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.classes.ClassFile;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The file that names the class numbers of text labels.
 *
 * @param names in the order of their numbers
 * @param numbered by the numbers that the file gives them, or else by their lines from 0
 */
record LabelClasses(LabelFile file, List<String> names, Map<Integer, String> numbered) {
    private static final String NAMES = "(data|dataset)\\.ya?ml|(classes|labels)\\.(txt|names)|obj\\.names";
    private static final List<String> ABOVE =
            List.of("data.yaml", "classes.txt", "labels.txt", "classes.names", "obj.names");

    static boolean isNamedLikeOne(LabelFile file) {
        return file.location().name().toLowerCase(Locale.ROOT).matches(NAMES);
    }

    /** From a file among the labels or above them, as data.yaml is above labels/train. */
    static Optional<LabelClasses> find(LabelFolder folder) {
        boolean single =
                folder.matching(".*").stream().anyMatch(file -> file.location().equals(folder.root()));
        Location start = single ? folder.root().parent() : folder.root();
        return folder.matching("(.*/)?(" + NAMES + ")").stream()
                .findFirst()
                .or(() -> folder.matching(".*\\.ya?ml").stream().findFirst())
                .or(() -> Stream.of("", "../", "../../")
                        .flatMap(up -> ABOVE.stream().map(name -> LabelImages.follow(start, up + name)))
                        .flatMap(place -> folder.find(place).stream())
                        .findFirst())
                .map(LabelClasses::read);
    }

    static LabelClasses read(LabelFile file) {
        SortedMap<Integer, String> numbered = ClassFile.byNumber(file.toString(), file.bytes());
        return new LabelClasses(file, List.copyOf(numbered.values()), numbered);
    }

    String fileName() {
        return file.location().name();
    }
}
