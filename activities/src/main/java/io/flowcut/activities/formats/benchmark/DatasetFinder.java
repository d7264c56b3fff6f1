package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.activities.output.packed.PackedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the parts of a dataset on this machine. Where a layout is wrong, it throws a {@link FlowCutException} of type BadInput.
 *
 * <pre>
 * Packed output  packed.json
 * YouTube-VIS    annotations.json, instances.json, SET.json or SET/instances.json, with JPEGImages beside it
 * DAVIS          Annotations/480p/SEQ/FRAME.png or Annotations_unsupervised, JPEGImages/480p/SEQ, and ImageSets/2017/SET.txt
 * PNG masks      SEQ/FRAME.png or SEQ/masks/FRAME.png
 * TIFF stacks    SEQ.tif
 * Cell tracking  SEQ_GT/TRA or SEQ_RES
 * MOTChallenge   SEQ/gt/gt.txt, gt/SEQ.txt, instances_txt/SEQ.txt, data/SEQ.txt or SEQ.txt
 * </pre>
 */
public final class DatasetFinder {

    /** The folder of the masks of DAVIS's unsupervised task. */
    public static final String UNSUPERVISED = "Annotations_unsupervised";

    /** That of its semi-supervised task, and of DAVIS-2017 Motion. */
    public static final String SEMI_SUPERVISED = "Annotations";

    private static final List<String> USUAL_SETS = List.of("train", "valid", "val", "test");
    private static final List<String> YEARS = List.of("2017", "2019", "2016");
    private static final String IN_SEQUENCE = "gt/gt.txt";
    private static final List<String> CLASS_LISTS = List.of("classes.names", "labels.txt", "classes.txt", "obj.names");

    private DatasetFinder() {}

    /** Whether a path is what {@code flowcut label} wrote. */
    public static boolean isLabels(Path path) {
        return path.endsWith(OutputNames.ANNOTATIONS)
                || Files.isRegularFile(path.resolve(OutputNames.ANNOTATIONS))
                || packed(path).isPresent();
    }

    /** The packed output that a path names by its folder or its manifest. */
    public static Optional<PackedFolder> packed(Path path) {
        return Optional.of(PackedFolder.of(
                        path.endsWith(OutputNames.PACKED)
                                ? path.toAbsolutePath().resolveSibling("")
                                : path))
                .filter(PackedFolder::isPacked);
    }

    /**
     * Opens an output of {@code flowcut label} in either layout, on a disk or in S3.
     *
     * @param copies takes an annotations.json that lies in S3
     */
    public static LabelledDataset openOutput(FileSystem files, Location folder, Path copies) {
        PackedFolder packed = new PackedFolder(files, folder);
        if (packed.isPacked()) {
            return new PackedDataset(packed);
        }
        Location file = folder.resolve(OutputNames.ANNOTATIONS);
        Path local = file.path().orElse(copies.resolve(file.name()));
        if (file.path().isEmpty()) {
            files.copy(file, Location.of(local));
        }
        return open(local);
    }

    /** Opens a YouTube-VIS file, or the folder of one, of DAVIS, or of masks. */
    public static LabelledDataset open(Path path) {
        return open(path, Optional.empty());
    }

    /** @param set the split of a dataset that has several, such as val; empty for the usual one */
    public static LabelledDataset open(Path path, Optional<String> set) {
        Path found = existing(path).toAbsolutePath().normalize();
        OutputFormat.requireSupportedAround(DiskFiles.FAST, Location.of(found));
        Optional<PackedFolder> packed = packed(found);
        if (packed.isPresent()) {
            return new PackedDataset(packed.get());
        }
        if (MaskFolder.isStack(found)) {
            return new PngDataset(List.of(clip(found)));
        }
        List<String> files = new ArrayList<>(List.of(OutputNames.ANNOTATIONS, "instances.json"));
        set.map(List::of)
                .orElse(USUAL_SETS)
                .forEach(name -> Collections.addAll(files, name + ".json", name + "/instances.json"));
        Optional<Path> json =
                Files.isRegularFile(found) ? Optional.of(found) : fileIn(found, files.toArray(String[]::new));
        if (json.isPresent()) {
            String name = json.get().getFileName().toString().replaceFirst("(?i)\\.json$", "");
            Optional<Path> images = folderIn(json.get().resolveSibling(""), "JPEGImages", name + "/JPEGImages");
            return new VisDataset(VisFile.open(json.get()), images);
        }
        if (!isDavis(found) && MaskFolder.isOne(found)) {
            return new PngDataset(List.of(clip(found)));
        }
        List<Clip> clips = stacksOr(found, cells(found, "_RES", "_GT/TRA"));
        if (!clips.isEmpty()) {
            return new PngDataset(clips);
        }
        if (subfolders(found).isEmpty()) {
            throw badInput(path, "no dataset; looked for a YouTube-VIS file, DAVIS, and folders of palette PNGs");
        }
        return new PngDataset(davis(found, UNSUPERVISED, set.orElse("val")));
    }

    /** Whether {@link #open(Path, Optional)} reads a part of this dataset that depends on the split. */
    public static boolean hasSplit(Path path, String set) {
        return Files.isDirectory(path)
                && !isLabels(path)
                && fileIn(path, "instances.json").isEmpty()
                && (fileIn(path, set + ".json", set + "/instances.json").isPresent() || hasLists(path));
    }

    /** Whether a DAVIS tree lists the sequences of its splits. */
    public static boolean hasLists(Path folder) {
        return inDavis(folder, "ImageSets").isPresent();
    }

    /** The label images of one video, under its name. */
    private static Clip clip(Path masks) {
        Location place = Location.of(masks);
        String name = MaskFolder.isStack(masks) ? Location.stem(place.name()) : place.name();
        Optional<String> sequence = CellTracking.video(place.parent().name() + "/" + place.name());
        return new Clip(sequence.orElse(name), masks);
    }

    /** A clip for each stack of a folder, or else some others. */
    private static List<Clip> stacksOr(Path folder, List<Clip> others) {
        List<Path> stacks = isDavis(folder) ? List.of() : MaskFolder.stacks(folder);
        return stacks.isEmpty()
                ? others
                : stacks.stream().map(DatasetFinder::clip).toList();
    }

    /** The sequences of the Cell Tracking Challenge in a folder: those of one kind, or else those of another. */
    private static List<Clip> cells(Path folder, String kind, String otherwise) {
        List<Clip> clips = cells(folder, kind);
        return clips.isEmpty() ? cells(folder, otherwise) : clips;
    }

    private static List<Clip> cells(Path folder, String kind) {
        Stream<Path> places =
                subfolders(folder).stream().map(name -> folder.resolve(name.replaceFirst("_(GT|RES)$", "") + kind));
        return places.distinct()
                .filter(MaskFolder::isOne)
                .map(DatasetFinder::clip)
                .toList();
    }

    /**
     * The sequences of a DAVIS tree, or of a folder of sequence folders.
     *
     * @param annotations {@link #UNSUPERVISED} or {@link #SEMI_SUPERVISED}; where a tree has only one of the two, that is taken
     * @param set the name of the list of sequences, such as val; a tree without lists is taken whole
     */
    public static List<Clip> davis(Path folder, String annotations, String set) {
        return davis(folder, annotations, YEARS, List.of(set));
    }

    /** The sequences of DAVIS-2016, which has lists of its own. Without a set, it takes train and val. */
    public static List<Clip> davis2016(Path folder, Optional<String> set) {
        return davis(folder, SEMI_SUPERVISED, List.of("2016"), set.map(List::of).orElse(List.of("train", "val")));
    }

    private static List<Clip> davis(Path folder, String annotations, List<String> years, List<String> sets) {
        if (!Files.isDirectory(folder)) {
            throw badInput(folder, "no such folder");
        }
        Path masks = masks(folder, annotations);
        Optional<Path> images = inDavis(folder, "JPEGImages").map(DatasetFinder::resolution);
        Optional<Path> lists = inDavis(folder, "ImageSets");
        List<String> names =
                lists.isPresent() ? listed(lists.get(), years, sets) : requireSome(masks, subfolders(masks));
        return names.stream()
                .map(name ->
                        new Clip(name, masks.resolve(name), images.map(all -> all.resolve(name)), Optional.empty()))
                .toList();
    }

    /** All clips of a folder, whatever lists it has. In a DAVIS tree, the folder {@code Ignore} marks what does not count. */
    public static List<Clip> clips(Path folder) {
        List<Clip> clips = new ArrayList<>(stacksOr(folder, cells(folder, "_GT/TRA", "_RES")));
        if (!clips.isEmpty()) {
            return clips;
        }
        Path masks = masks(folder, UNSUPERVISED);
        for (String name : subfolders(masks)) {
            Path own = folderIn(masks, name + "/masks").orElse(masks.resolve(name));
            clips.add(new Clip(name, own, Optional.empty(), inDavis(folder, "Ignore/" + name)));
        }
        if (clips.isEmpty()) {
            throw badInput(folder, "no ground-truth masks; expected PNGs, or a folder of them for each clip");
        }
        return clips;
    }

    /** Whether a folder has the label images of several videos as DAVIS has them. Pascal VOC has files under the same name. */
    public static boolean hasMaskFolders(Path folder) {
        return isDavis(folder) && !subfolders(masks(folder, UNSUPERVISED)).isEmpty();
    }

    /** The folder of frames or the video file of one of the {@link #clips} of a folder, if it is stored beside them. */
    public static Optional<Path> footage(Path root, Clip clip) {
        Stream<Path> videos = folderIn(root, "Videos").stream()
                .flatMap(FrameFiles::entries)
                .filter(file -> Location.stem(Location.of(file).name()).equals(clip.name()));
        return inDavis(root, "JPEGImages")
                .flatMap(images -> folderIn(resolution(images), clip.name()))
                .or(() -> folderIn(root, clip.name() + "/frames"))
                .or(videos::findFirst);
    }

    private static boolean isDavis(Path folder) {
        return folderIn(folder, SEMI_SUPERVISED, UNSUPERVISED).isPresent();
    }

    private static Optional<Path> inDavis(Path root, String name) {
        return folderIn(root, name).filter(any -> isDavis(root));
    }

    /** The folder that holds a folder of masks for each sequence. */
    private static Path masks(Path root, String annotations) {
        return folderIn(root, annotations, SEMI_SUPERVISED, UNSUPERVISED)
                .map(DatasetFinder::resolution)
                .orElse(root);
    }

    private static Path resolution(Path folder) {
        return folderIn(folder, "480p", "Full-Resolution").orElse(folder);
    }

    private static List<String> listed(Path lists, List<String> years, List<String> sets) {
        List<String> names = new ArrayList<>();
        for (String set : sets) {
            String[] places =
                    years.stream().map(year -> year + "/" + set + ".txt").toArray(String[]::new);
            fileIn(lists, places).ifPresent(list -> names.addAll(requireSome(list, lines(list))));
        }
        if (names.isEmpty()) {
            throw badInput(
                    lists, "no list " + String.join(".txt or ", sets) + ".txt below " + String.join(", ", years));
        }
        return names;
    }

    private static List<String> lines(Path list) {
        try {
            return Files.readAllLines(list).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> SafeNames.require(line.strip(), list.toString()))
                    .toList();
        } catch (IOException e) {
            throw badInput(list, "cannot be read: " + e.getMessage());
        }
    }

    private static List<String> requireSome(Path source, List<String> names) {
        if (names.isEmpty()) {
            throw badInput(source, "no sequence; expected a folder for each");
        }
        return names;
    }

    /** The text file or else the folder of PNG masks of each sequence of a tracking benchmark, by its name. */
    public static Map<String, Path> groundTruth(Path path, boolean preferMasks) {
        Map<String, Path> texts = motTexts(path);
        if (texts.isEmpty() && MaskFolder.isOne(path)) {
            return Map.of(clip(path).name(), path);
        }
        if (!texts.isEmpty() && !(preferMasks && isDavis(path))) {
            return texts;
        }
        if (subfolders(path).isEmpty() && MaskFolder.stacks(path).isEmpty()) {
            throw badInput(
                    path, "no ground truth; expected SEQ/gt/gt.txt, gt/SEQ.txt, SEQ.txt or Annotations/SEQ/FRAME.png");
        }
        return new TreeMap<>(clips(path).stream().collect(Collectors.toMap(Clip::name, Clip::masks)));
    }

    /** The files of MOTChallenge or MOTS text by the names of their sequences; empty where there are none. */
    public static Map<String, Path> motTexts(Path path) {
        if (Files.isRegularFile(existing(path))) {
            boolean other = Location.of(path).name().matches("(?is).*\\.json") || MaskFolder.isStack(path);
            return other ? Map.of() : Map.of(sequenceName(path), path);
        }
        Map<String, Path> texts = new TreeMap<>();
        Consumer<Path> add = file -> texts.putIfAbsent(sequenceName(file), file);
        fileIn(path, IN_SEQUENCE).ifPresent(add);
        if (texts.isEmpty()) {
            FrameFiles.entries(path)
                    .forEach(sequence -> fileIn(sequence, IN_SEQUENCE).ifPresent(add));
        }
        for (String folder : List.of("gt", "instances_txt", "data", "")) {
            if (texts.isEmpty()) {
                FrameFiles.entries(path.resolve(folder))
                        .filter(DatasetFinder::isSequence)
                        .forEach(add);
            }
        }
        return texts;
    }

    private static boolean isSequence(Path file) {
        String texts = "(?is)(?!(labels|classes|readme|license|(man|res)_track)\\.txt$).*\\.txt";
        return Location.of(file).name().matches(texts) && Files.isRegularFile(file);
    }

    private static String sequenceName(Path file) {
        Location place = Location.of(file);
        boolean inSequence = IN_SEQUENCE.equalsIgnoreCase(place.parent().name() + "/" + place.name());
        return inSequence ? place.parent().parent().name() : Location.stem(place.name());
    }

    /** Whether a file lies in a sequence with the seqinfo.ini that TrackEval asks for. */
    public static boolean hasSequenceInfo(Path file) {
        Path sequence = file.toAbsolutePath().resolveSibling("..").normalize();
        return Files.isRegularFile(file) && fileIn(sequence, "seqinfo.ini").isPresent();
    }

    /** The class list beside a sequence's file, or above it in the folder that the user named; empty where there is none. */
    public static List<String> motClasses(Path file, Path root) {
        Path top = root.toAbsolutePath().normalize();
        Path folder = file.toAbsolutePath().normalize().resolveSibling("");
        do {
            for (String name : CLASS_LISTS) {
                Path list = FrameFiles.inAnyCase(folder.resolve(name));
                if (Files.isRegularFile(list) && list.toFile().length() > 0) {
                    return ClassFile.names(DiskFiles.FAST, list.toString());
                }
            }
            folder = folder.getParent();
        } while (folder != null && folder.startsWith(top));
        return List.of();
    }

    private static Path existing(Path path) {
        if (!Files.exists(path)) {
            throw badInput(path, "no such file or folder");
        }
        return path;
    }

    /** The first of some files that is there, in any case. */
    private static Optional<Path> fileIn(Path folder, String... names) {
        Stream<Path> files = Stream.of(names).map(folder::resolve).map(FrameFiles::inAnyCase);
        return files.filter(Files::isRegularFile).findFirst();
    }

    private static Optional<Path> folderIn(Path folder, String... names) {
        return Stream.of(names).map(folder::resolve).filter(Files::isDirectory).findFirst();
    }

    private static List<String> subfolders(Path folder) {
        return FrameFiles.entries(folder)
                .filter(Files::isDirectory)
                .map(entry -> entry.getFileName().toString())
                .sorted()
                .toList();
    }
}
