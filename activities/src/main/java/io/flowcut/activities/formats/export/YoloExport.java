package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.SeenObjects.SeenObject;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.Split;
import io.flowcut.workflows.Markdown;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A dataset as Ultralytics trains on it: data.yaml, {@code images/train/VIDEO_FRAME.jpg} and a line of text for each
 * object in {@code labels/train/VIDEO_FRAME.txt}: its class and a polygon or a box, in parts of width and height. The format has no
 * ignored regions, so frames with a crowd are left out.
 */
final class YoloExport {
    private static final int DECIMALS = 6;

    private final LabelledDataset dataset;
    private final Function<Rle, double[]> shape;
    private final DatasetImages images;
    private final FramePipeline pipeline;
    private final OutputFolder output;

    /** The sides that have got a frame. */
    private final Set<String> sides = new HashSet<>();

    private final FlatNames names = new FlatNames();
    private int leftOut;
    private int inGap;

    private YoloExport(
            LabelledDataset dataset,
            Function<Rle, double[]> shape,
            DatasetImages images,
            FramePipeline pipeline,
            OutputFolder output) {
        this.dataset = dataset;
        this.shape = shape;
        this.images = images;
        this.pipeline = pipeline;
        this.output = output;
    }

    static long write(Export export) {
        return write(export, export.loss()::polygon);
    }

    /** @param shape gives the numbers of a mask in pixels, x and y in turn */
    private static long write(Export export, Function<Rle, double[]> shape) {
        return export.toImageFolder((images, pipeline, folder) ->
                new YoloExport(export.dataset(), shape, images, pipeline, folder).writeAll(export));
    }

    static long writeBoxes(Export export) {
        return write(export, mask -> {
            int[] box = mask.boundingBox();
            return new double[] {box[0] + box[2] / 2.0, box[1] + box[3] / 2.0, box[2], box[3]};
        });
    }

    private long writeAll(Export export) {
        List<Integer> classes =
                dataset.categories().stream().map(VisFile.Category::id).toList();

        // Ultralytics cannot train without validation images, so a dataset that has none is split here.
        ExportSplit split = ExportSplit.isGiven(export)
                ? ExportSplit.given(export)
                : ExportSplit.chosen(export, images, this::framesWithObjects);
        long objects = 0;
        for (LabelledVideo video : dataset.videos()) {
            if (split.leavesOut(video)) {
                IntStream.of(dataset.labelledFrames(video)).forEach(_ -> pipeline.skip());
            } else {
                objects += writeVideo(video, classes, split);
            }
        }
        if (leftOut > 0) {
            String frames = Markdown.count(leftOut, "frame")
                    + " with a doubtful mask or a crowd, which YOLO cannot ignore; coco keeps them";
            if (sides.isEmpty()) {
                throw badInput(export.target(), "nothing to write: there are only " + frames);
            }
            export.note("left out: " + frames);
        }
        if (inGap > 0) {
            export.note("images/" + ExportSplit.GAP + " has the " + Markdown.count(inGap, "frame")
                    + " between the splits; data.yaml does not list it");
        }
        if (sides.size() < 2) {
            String empty = sides.contains(Split.VAL) ? Split.TRAIN : Split.VAL;
            export.note("images/" + empty
                    + " has no frames; Ultralytics needs some there, so add them or export more videos");
        }
        StringBuilder yaml = new StringBuilder("train: images/train\nval: images/val\nnames:\n");
        for (int i = 0; i < classes.size(); i++) {
            String name = dataset.categories().get(i).name();
            yaml.append("  " + i + ": '" + name.replace("'", "''") + "'\n");
        }
        output.write("data.yaml", yaml.toString());
        return objects;
    }

    private IntStream framesWithObjects(LabelledVideo video) {
        SeenObjects seen = new SeenObjects(dataset, video);
        return IntStream.of(dataset.labelledFrames(video))
                .filter(frame -> !seen.in(frame).isEmpty() && !seen.hasCrowd(frame));
    }

    private long writeVideo(LabelledVideo video, List<Integer> classes, ExportSplit split) {
        SeenObjects seen = new SeenObjects(dataset, video);
        List<String> files = dataset.frameNames(video);
        Set<Long> tracks = new HashSet<>();
        try (DatasetImages.Frames frames = images.open(video)) {
            for (int frame : dataset.labelledFrames(video)) {
                if (seen.hasCrowd(frame)) {
                    leftOut++;
                    pipeline.skip();
                    continue;
                }
                Optional<String> side = split.of(video, frame);
                side.ifPresentOrElse(sides::add, () -> inGap++);
                String name = names.claim(video, files.get(frame));
                List<SeenObject> objects = seen.in(frame);
                objects.forEach(object -> tracks.add(object.track().id()));
                String path = side.orElse(ExportSplit.GAP) + "/" + name;
                Supplier<RgbImage> image = frames.read(frame);
                pipeline.add(video, () -> {
                    DatasetImages.write(output, "images/" + path + ".jpg", seen.painted(image.get(), frame));
                    output.write("labels/" + path + ".txt", lines(video, objects, classes));
                });
            }
        }
        return tracks.size();
    }

    private String lines(LabelledVideo video, List<SeenObject> objects, List<Integer> classes) {
        StringBuilder lines = new StringBuilder();
        for (SeenObject object : objects) {
            lines.append(classes.indexOf(object.track().category()));
            double[] numbers = shape.apply(object.mask());
            for (int i = 0; i < numbers.length; i++) {
                // String.format would take longer than finding the polygon.
                long share =
                        Math.round(numbers[i] * Math.pow(10, DECIMALS) / (i % 2 == 0 ? video.width() : video.height()));
                lines.append(' ').append(BigDecimal.valueOf(share, DECIMALS).toPlainString());
            }
            lines.append('\n');
        }
        return lines.toString();
    }
}
