package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.formats.benchmark.DavisFolders;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.GroundTruthClips;
import io.flowcut.activities.formats.export.MotExport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the file or the folder of each sequence, by its name. */
final class MotFolders {
    private static final String IN_SEQUENCE = "gt/gt.txt";
    private static final List<String> CLASS_LISTS = List.of(MotExport.NAMES, "labels.txt", "classes.txt", "obj.names");

    private MotFolders() {}

    /** @param masks whether PNG masks are wanted where there are text files too */
    static Map<String, Path> truth(Path path, boolean masks) {
        Map<String, Path> texts = texts(path);
        if (texts.isEmpty() && !FrameFiles.of(path).isEmpty()) {
            return Map.of(Location.of(path).name(), path);
        }
        if (!texts.isEmpty() && !(masks && DavisFolders.isRoot(path))) {
            return texts;
        }
        Map<String, Path> folders = new TreeMap<>();
        if (!entries(path).filter(Files::isDirectory).toList().isEmpty()) {
            GroundTruthClips.in(path).forEach(clip -> folders.put(clip.name(), clip.masks()));
        }
        if (folders.isEmpty()) {
            throw badInput(
                    path.toString(),
                    "no ground truth; expected SEQ/gt/gt.txt, gt/SEQ.txt, SEQ.txt or Annotations/SEQ/FRAME.png");
        }
        return folders;
    }

    /** MOTChallenge or MOTS text; empty where there is none. */
    static Map<String, Path> texts(Path path) {
        if (!Files.exists(path)) {
            throw badInput(path.toString(), "no such file or folder");
        }
        return Stream.of(
                        Stream.of(path).filter(file -> !Location.of(file).name().matches("(?is).*\\.json")),
                        Stream.of(inSequence(path)),
                        entries(path).map(MotFolders::inSequence),
                        textsIn(path.resolve("gt")),
                        textsIn(path.resolve("instances_txt")),
                        textsIn(path.resolve("data")),
                        textsIn(path))
                .<Map<String, Path>>map(files -> files.filter(Files::isRegularFile)
                        .collect(Collectors.toMap(MotFolders::name, file -> file, (one, other) -> one, TreeMap::new)))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(Map.of());
    }

    /** Whether a file lies in a sequence with the seqinfo.ini that TrackEval asks for. */
    static boolean hasInfo(Path file) {
        return Files.isRegularFile(file)
                && Files.isRegularFile(FrameFiles.inAnyCase(
                        file.toAbsolutePath().resolveSibling("../seqinfo.ini").normalize()));
    }

    /** The class list beside a sequence's file, or above it in the folder that the user named; empty where there is none. */
    static List<String> classes(Path file, Path root) {
        Path beside = file.toAbsolutePath().normalize().resolveSibling("");
        Path top = root.toAbsolutePath().normalize();
        return Stream.iterate(
                        beside,
                        folder -> folder != null && (folder.equals(beside) || folder.startsWith(top)),
                        Path::getParent)
                .flatMap(folder -> CLASS_LISTS.stream().map(folder::resolve))
                .map(FrameFiles::inAnyCase)
                .filter(list -> Files.isRegularFile(list) && list.toFile().length() > 0)
                .findFirst()
                .map(list -> ClassFile.names(new DiskFiles(false), list.toString()))
                .orElse(List.of());
    }

    private static Path inSequence(Path folder) {
        return FrameFiles.inAnyCase(folder.resolve(IN_SEQUENCE));
    }

    private static String name(Path file) {
        Location place = Location.of(file);
        return file.toAbsolutePath()
                        .normalize()
                        .toString()
                        .toLowerCase(Locale.ROOT)
                        .endsWith("/" + IN_SEQUENCE)
                ? place.parent().parent().name()
                : Location.stem(place.name());
    }

    private static Stream<Path> textsIn(Path folder) {
        return entries(folder)
                .filter(file -> Location.of(file).name().matches("(?is).*\\.txt")
                        && !Location.of(file).name().matches("(?i)(labels|classes|readme|license)\\.txt"));
    }

    private static Stream<Path> entries(Path folder) {
        List<Path> entries = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            new DiskFiles(false)
                    .list(
                            Location.of(folder),
                            entry -> entries.add(entry.location().path().orElseThrow()));
        }
        return entries.stream().filter(entry -> !Location.of(entry).name().startsWith("."));
    }
}
