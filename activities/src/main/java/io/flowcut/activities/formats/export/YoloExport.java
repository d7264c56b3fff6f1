package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.SeenObjects.SeenObject;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.SafeNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A dataset as Ultralytics trains on it: data.yaml, {@code images/train/VIDEO_FRAME.jpg} and a line of text for each
 * object in {@code labels/train/VIDEO_FRAME.txt}: its class and a polygon or a box, in parts of width and height. All frames of a video are on
 * one side of the split, and so are all copies of it; a single video is on both.
 */
record YoloExport(LabelledDataset dataset, Function<Rle, double[]> shape, DatasetImages images, OutputFolder output) {
    private static final double VAL_SHARE = 0.2;

    static long write(Export export) {
        return write(export, export.loss()::polygon);
    }

    /** @param shape gives the numbers of a mask in pixels, x and y in turn */
    private static long write(Export export, Function<Rle, double[]> shape) {
        return export.toImageFolder(
                (images, folder) -> new YoloExport(export.dataset(), shape, images, folder).writeAll());
    }

    static long writeBoxes(Export export) {
        return write(export, mask -> {
            int[] box = mask.boundingBox();
            return new double[] {box[0] + box[2] / 2.0, box[1] + box[3] / 2.0, box[2], box[3]};
        });
    }

    private long writeAll() {
        List<Integer> classes =
                dataset.categories().stream().map(VisFile.Category::id).toList();

        Set<LabelledVideo> validation = validation();
        long objects = 0;
        for (LabelledVideo video : dataset.videos()) {
            objects += writeVideo(video, classes, validation.contains(video) ? "val" : "train");
        }
        // Ultralytics does not train without frames for validation.
        String val = validation.isEmpty() ? "train" : "val";
        StringBuilder yaml = new StringBuilder("train: images/train\nval: images/" + val + "\nnames:\n");
        for (int i = 0; i < classes.size(); i++) {
            String name = dataset.categories().get(i).name();
            yaml.append("  " + i + ": '" + name.replace("'", "''") + "'\n");
        }
        output.write("data.yaml", yaml.toString());
        return objects;
    }

    private Set<LabelledVideo> validation() {
        Map<String, String> contents = new HashMap<>();
        Map<String, List<LabelledVideo>> copies = new HashMap<>();
        for (LabelledVideo video : dataset.videos()) {
            // Segments of one video are videos of their own in a training dataset, but their frames share a folder.
            String first = dataset.frameNames(video).get(0);
            String folder = first.contains("/") ? first.substring(0, first.lastIndexOf('/')) : "/" + video.name();
            String content = contents.computeIfAbsent(folder, unknown -> content(video));
            copies.computeIfAbsent(content, unknown -> new ArrayList<>()).add(video);
        }
        // By their names' hashes: a further video moves hardly any other one to the other side.
        return copies.values().stream()
                .sorted(Comparator.comparing(same -> Sha256.of(
                        Collections.min(same.stream().map(LabelledVideo::name).toList()))))
                .limit(copies.size() < 2 ? 0 : Math.max(1, Math.round(VAL_SHARE * copies.size())))
                .flatMap(List::stream)
                .collect(Collectors.toSet());
    }

    /** A digest of three frames; that of the file would miss a copy in another container, or with other tags. */
    private String content(LabelledVideo video) {
        Sha256 digest = new Sha256();
        try (DatasetImages.Frames frames = images.open(video)) {
            for (int frame : List.of(0, video.frames() / 2, video.frames() - 1)) {
                digest.bytes(DatasetImages.jpeg(frames.read(frame)));
            }
        }
        return digest.hex();
    }

    private long writeVideo(LabelledVideo video, List<Integer> classes, String side) {
        SeenObjects seen = new SeenObjects(dataset, video);
        String prefix = video.name().replace('/', '_') + "_";
        List<String> files = dataset.frameNames(video);
        try (DatasetImages.Frames frames = images.open(video)) {
            for (int frame : dataset.labelledFrames(video)) {
                String name = SafeNames.require(prefix + Location.stemOfPath(files.get(frame)), video.name());
                // Videos may take each other's names, such as "a" with its frame "b_1", and "a_b" with "1".
                if (output.has("labels/train/" + name + ".txt") || output.has("labels/val/" + name + ".txt")) {
                    throw badInput(video.name(), "another frame is called " + name + " as well");
                }
                StringBuilder lines = new StringBuilder();
                for (SeenObject object : seen.in(frame)) {
                    lines.append(classes.indexOf(object.track().category()));
                    double[] numbers = shape.apply(object.mask());
                    for (int i = 0; i < numbers.length; i++) {
                        double share = numbers[i] / (i % 2 == 0 ? video.width() : video.height());
                        lines.append(String.format(Locale.ROOT, " %.6f", share));
                    }
                    lines.append('\n');
                }
                byte[] image = DatasetImages.jpeg(seen.painted(frames.read(frame), frame));
                output.write("images/" + side + "/" + name + ".jpg", image);
                output.write("labels/" + side + "/" + name + ".txt", lines.toString());
            }
        }
        return seen.count();
    }
}
