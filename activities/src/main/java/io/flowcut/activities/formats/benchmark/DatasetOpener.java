package io.flowcut.activities.formats.benchmark;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out what a path is, and opens it. */
public final class DatasetOpener {
    private static final String LABELS = OutputNames.ANNOTATIONS;
    private static final List<String> USUAL_SETS = List.of("train", "valid", "val", "test");

    private final Optional<String> set;

    /** @param set part of a dataset that has several, such as val; empty for the usual one */
    public DatasetOpener(Optional<String> set) {
        this.set = set;
    }

    /** Whether a path is what {@code flowcut label} wrote. */
    public static boolean isLabels(Path path) {
        return path.endsWith(LABELS) || Files.isRegularFile(path.resolve(LABELS));
    }

    /**
     * Opens a dataset: a YouTube-VIS file, or the folder of one, of DAVIS, or of masks.
     *
     * @throws FlowCutException of type BadInput when it is none of these, or malformed
     */
    public LabelledDataset open(Path path) {
        Path found = path.toAbsolutePath().normalize();
        if (!Files.exists(found)) {
            throw badInput(path.toString(), "no such file or folder");
        }
        Optional<Path> file = Files.isRegularFile(found) ? Optional.of(found) : fileIn(found);
        if (file.isPresent()) {
            return new VisDataset(VisFile.open(file.get()), pictures(file.get()));
        }
        if (DavisFolders.isRoot(found)) {
            return new MaskFolders(DavisFolders.open(found, DavisFolders.UNSUPERVISED, set.orElse("val")));
        }
        if (!FrameFiles.of(found).isEmpty()) {
            List<String> itself = List.of(found.getFileName().toString());
            return new MaskFolders(new DavisFolders(found.resolveSibling(""), Optional.empty(), itself));
        }
        if (DavisFolders.subfolders(found).isEmpty()) {
            throw badInput(
                    path.toString(), "no dataset; looked for a YouTube-VIS file, DAVIS, and folders of palette PNGs");
        }
        return new MaskFolders(DavisFolders.open(found, DavisFolders.UNSUPERVISED, ""));
    }

    private Optional<Path> fileIn(Path folder) {
        Stream<String> sets = set.map(Stream::of).orElseGet(USUAL_SETS::stream);
        return Stream.concat(
                        Stream.of(LABELS, "instances.json"),
                        sets.flatMap(name -> Stream.of(name + ".json", name + "/instances.json")))
                .map(folder::resolve)
                .map(FrameFiles::inAnyCase)
                .filter(Files::isRegularFile)
                .findFirst();
    }

    /** The folder that the names of frames are relative to. */
    private static Optional<Path> pictures(Path file) {
        String name = file.getFileName().toString().replaceFirst("(?i)\\.json$", "");
        return Stream.of("JPEGImages", name + "/JPEGImages")
                .map(file::resolveSibling)
                .filter(Files::isDirectory)
                .findFirst();
    }
}
