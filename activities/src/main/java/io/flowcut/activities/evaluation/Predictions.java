package io.flowcut.activities.evaluation;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.PackedDataset;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the evaluators the files of their benchmarks. Those of a packed output are written to a temporary folder, as the default
 * layout has them, so that both layouts get the same metrics. Any other path is passed on.
 */
public final class Predictions implements AutoCloseable {
    private final Pairing pairing = new Pairing();
    private @Nullable WorkFolder work;

    /** How these predictions are paired with the ground truth. */
    public Pairing pairing() {
        return pairing;
    }

    /** The YouTube-VIS file of a path. */
    public Path annotations(Path given) {
        requireSupported(given);
        Optional<PackedFolder> packed = DatasetFinder.packed(given);
        if (packed.isEmpty()) {
            return given;
        }
        PackedDataset dataset = new PackedDataset(packed.get());
        OutputFolder.of(folder())
                .write(
                        OutputNames.ANNOTATIONS,
                        out -> YouTubeVisWriter.writeAll(dataset, YouTubeVisWriter.ELEMENTS.createGenerator(out)));
        return folder().resolve(OutputNames.ANNOTATIONS);
    }

    /** The folder with a folder of PNGs for each of these clips that was labelled. */
    public Path masks(Path given, List<Clip> clips) {
        requireSupported(given);
        Set<String> names = clips.stream().map(Clip::name).collect(Collectors.toSet());
        return packed(given).map(output -> unpack(output, names)).orElse(given);
    }

    /** The folder of PNGs of one video. In a packed output too, that is called {@code OUT/masks/VIDEO}. */
    public Path masksOfVideo(Path given) {
        requireSupported(given);
        String name = Location.of(given).name();
        Optional<PackedFolder> packed = Files.exists(given) ? Optional.empty() : packed(given.resolve(".."));
        return packed.map(output -> unpack(output, Set.of(name)).resolve(name)).orElse(given);
    }

    private static void requireSupported(Path given) {
        OutputFormat.requireSupportedAround(DiskFiles.FAST, Location.of(given));
    }

    /** The packed output that a path names, as {@code OUT} or as {@code OUT/masks}. */
    public static Optional<PackedFolder> packed(Path given) {
        Path path = given.toAbsolutePath().normalize();
        return DatasetFinder.packed(
                path.endsWith(OutputNames.MASKS) && !Files.exists(path) ? path.resolveSibling("") : path);
    }

    private Path unpack(PackedFolder packed, Set<String> names) {
        PackedDataset dataset = new PackedDataset(packed);
        // The evaluator pairs them again, and notes the empty folders of the others.
        Set<String> wanted = Set.copyOf(new Pairing()
                .videos(names, ComputedList.of(dataset.videos(), LabelledVideo::name))
                .values());
        dataset.videos()
                .forEach(video -> folder().resolve(video.fileName()).toFile().mkdir());
        List<LabelledVideo> videos = dataset.videos().stream()
                .filter(video -> wanted.contains(video.name()))
                .toList();
        if (videos.isEmpty()) {
            throw FlowCutException.badInput(
                    packed.root(),
                    "no video is named "
                            + (names.size() == 1 ? names.iterator().next() : "like a clip of the ground truth"));
        }
        OutputFolder output = OutputFolder.of(folder());
        for (LabelledVideo video : videos) {
            List<LayeredMasks.Layer> layers = dataset.tracks(video).stream()
                    .filter(track -> track.id() <= LayeredMasks.MAX_LABEL)
                    .map(track -> new LayeredMasks.Layer((int) track.id(), track.masks()))
                    .toList();
            LayeredMasks masks = new LayeredMasks(video.width(), video.height(), layers);
            for (FrameRow frame : dataset.frames(video)) {
                if (frame.labelled()) {
                    output.write(
                            video.name() + "/" + frame.name() + ".png", PalettePng.encode(masks.paint(frame.frame())));
                }
            }
        }
        return folder();
    }

    private Path folder() {
        if (work == null) {
            work = new WorkFolder();
        }
        return work.path();
    }

    @Override
    public void close() {
        if (work != null) {
            work.close();
        }
    }

    /** The predicted videos by the name that they are paired by: their own if the ground truth has it, and else that of their recording. */
    public static ListMultimap<String, LabelledVideo> byRecording(LabelledDataset predicted, Set<String> truth) {
        return Multimaps.index(
                predicted.videos(),
                video -> truth.contains(video.name())
                                || predicted.coverage(video).span().size() == video.frames()
                        ? video.name()
                        : Pairing.recordingOf(video.name()));
    }
}
