package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.workflows.config.ClassNames;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * DAVIS palette PNGs, {@code VIDEO/FRAME.png} for every labelled frame. Objects get the labels 1, 2 and so on by falling score
 * (of equal ones in the order of the dataset); masks overlap as {@link LayeredMasks} has it.
 * Where tracks have classes, {@code meta.json} gives that of each label, as in YouTube-VOS.
 * Pixels that were not looked at are void. From 255 objects on, the images are grey with 16 bits.
 */
final class DavisExport {
    private static final String META = "meta.json";

    private DavisExport() {}

    static long write(Export export) {
        return export.inParallel(pipeline -> write(export, pipeline));
    }

    private static long write(Export export, FramePipeline pipeline) {
        LabelledDataset dataset = export.dataset();
        OutputFolder output = export.folder();
        export.requireOwnNames("");
        long objects = 0;
        Map<Integer, String> classes = dataset.classNames();
        ObjectNode meta = earlierMeta(export);
        boolean hasMeta = !classes.isEmpty() || !meta.isEmpty();
        for (LabelledVideo video : dataset.videos()) {
            List<LabelledTrack> tracks = dataset.tracks(video);
            if (tracks.size() > LayeredMasks.MAX_LABEL) {
                throw badInput(
                        video.name(), tracks.size() + " objects, but a PNG has room for " + LayeredMasks.MAX_LABEL);
            }
            tracks.sort(Comparator.comparingDouble(LabelledTrack::score).reversed());
            write(dataset, video, tracks, pipeline, output);
            objects += tracks.size();
            ObjectNode entry = meta.withObjectProperty("videos").putObject(video.fileName());
            ObjectNode labels = entry.putObject("objects");
            tracks.forEach(track -> labels.putObject(String.valueOf(labels.size() + 1))
                    .put("category", classes.getOrDefault(track.category(), ClassNames.NONE)));
        }
        pipeline.finish();
        if (hasMeta) {
            output.write(META, meta.toPrettyString() + "\n");
        }
        return objects;
    }

    /** The videos that earlier exports wrote to the same folder keep their classes. */
    private static ObjectNode earlierMeta(Export export) {
        Location file = export.target().resolve(META);
        Optional<byte[]> content = export.files().read(file);
        try {
            return content.isEmpty()
                    ? Json.COMPACT.createObjectNode()
                    : Json.COMPACT.readValue(content.get(), ObjectNode.class);
        } catch (IOException e) {
            throw badInput(file, "is damaged; delete it, or export to another folder");
        }
    }

    private static void write(
            LabelledDataset dataset,
            LabelledVideo video,
            List<LabelledTrack> tracks,
            FramePipeline pipeline,
            OutputFolder output) {
        List<LayeredMasks.Layer> layers = new ComputedList<>(
                tracks.size(), i -> new LayeredMasks.Layer(i + 1, tracks.get(i).masks()));
        LayeredMasks masks = new LayeredMasks(video.width(), video.height(), layers);
        List<String> names = ComputedList.of(
                dataset.frameNames(video), file -> SafeNames.require(Location.stemOfPath(file), video.name()));
        FrameNames.repeated(names).ifPresent(name -> {
            throw badInput(video.name(), "two frames are called " + name);
        });
        Rle ignored = dataset.coverage(video).ignored();
        for (int frame : dataset.labelledFrames(video)) {
            LabelMap map = masks.paint(frame, ignored).copy();
            String file = video.fileName() + "/" + names.get(frame) + ".png";
            pipeline.add(video, () -> output.write(file, PalettePng.encode(map)));
        }
    }
}
