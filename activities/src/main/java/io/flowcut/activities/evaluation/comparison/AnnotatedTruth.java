package io.flowcut.activities.evaluation.comparison;

import io.flowcut.activities.assembly.AnnotatedImages;
import io.flowcut.activities.assembly.AnnotatedImages.Source;
import io.flowcut.activities.assembly.DatasetFiles;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.formats.labels.LabelFormat;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.ReadOptions;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Membership;
import java.awt.geom.Rectangle2D;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Reads an annotated dataset, or a benchmark's folders of label images, as the ground truth. All their frames with labels are complete. */
public final class AnnotatedTruth {
    private AnnotatedTruth() {}

    /**
     * @param format as the setting {@code assembly.format}
     * @param spill holds the labels until they are scored
     * @throws FlowCutException of type BadInput when there is no such dataset
     */
    public static GroundTruth read(Storage storage, Location place, String format, LabelSpill spill) {
        Optional<Path> masks = place.path()
                .filter(path -> DatasetFinder.hasMaskFolders(path) || !DatasetFiles.isDataset(storage.files(), place));
        if (masks.isPresent()) {
            return ofLabelImages(masks.get());
        }
        ReadOptions options = ReadOptions.parse("assembly.format", format, List.of(), "--set assembly.format=");
        return LabelSet.with(storage, place, options, _ -> false, StepProgress.UNSHOWN, set -> {
            // A list of classes beside folders of masks makes them look like another dataset.
            if (set.format() == LabelFormat.PNG
                    && place.path().filter(Files::isDirectory).isPresent()) {
                return ofLabelImages(place.path().orElseThrow());
            }
            if (!AnnotatedImages.FORMATS.contains(set.format()) || set.folder().isZipped()) {
                throw FlowCutException.badInput(
                        place,
                        "holds " + set.format().title() + (set.folder().isZipped() ? " in a zip" : "")
                                + "; expected an output of flowcut label, DAVIS, or an unpacked YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC dataset");
            }
            return of(set, new AnnotatedImages(storage.files(), place, set, spill));
        });
    }

    private static GroundTruth of(LabelSet set, AnnotatedImages images) {
        Set<String> classes = new LinkedHashSet<>(set.classes());
        boolean masks = true;
        List<TrueVideo> videos = new ArrayList<>();
        for (Map<Source, LabelFile> files : images.videos()) {
            List<Source> frames = new ArrayList<>(files.keySet());
            Function<Source, Location> file =
                    frame -> Objects.requireNonNull(files.get(frame)).location();
            frames.sort(Comparator.comparing(frame -> file.apply(frame).name(), new NaturalOrder()));
            for (Source frame : frames) {
                for (Label label : images.labels(frame)) {
                    if (isObject(label)) {
                        classes.add(Objects.requireNonNullElse(label.category(), ClassNames.NONE));
                        masks &= label.shape().givesMask();
                    }
                }
            }
            Location first = file.apply(frames.getFirst());
            Location place = frames.size() > 1 ? first.parent() : first;
            videos.add(new TrueVideo(
                    frames.size() > 1 ? place.name() : first.parent().name() + "/" + Location.stem(first.name()),
                    new Membership(Objects.requireNonNullElse(images.side(frames.getFirst()), ""), ""),
                    place.uri(),
                    "",
                    IntStream.range(0, frames.size()).toArray(),
                    () -> ComputedList.of(
                            frames, frame -> Location.stem(file.apply(frame).name())),
                    size -> index -> labels(images.labels(frames.get(index)), size)));
        }
        if (videos.isEmpty()) {
            images.requireFiles();
        }
        return new GroundTruth(videos, List.copyOf(classes), masks, images.warnings());
    }

    private static boolean isObject(Label label) {
        return label.shape().givesMask() || label.shape().kind() == Shape.Kind.BOX;
    }

    private static LabelledFrame labels(List<Label> labels, FrameSize size) {
        List<FrameInstance> objects = new ArrayList<>();
        List<FrameInstance> crowds = new ArrayList<>();
        for (Label label : labels) {
            if (isObject(label) || label.shape().kind() == Shape.Kind.IGNORED) {
                long track = Objects.requireNonNullElse(label.identity(), -1L - objects.size());
                (isObject(label) ? objects : crowds).add(instance(track, label, size));
            }
        }
        return new LabelledFrame(objects, crowds, null, /* complete= */ true);
    }

    /** A box keeps its fractions of pixels, as in pycocotools. */
    private static FrameInstance instance(long track, Label label, FrameSize size) {
        Shape shape = label.shapeAt(size.width(), size.height());
        // The shape of a crowd would fill its box, where pycocotools takes its polygons.
        boolean polygons = shape.mask() == null && shape.points().stream().allMatch(corners -> corners.length > 4);
        Rle pixels = polygons
                ? Polygons.rasterize(shape.points(), size.width(), size.height())
                : shape.pixels(size.width(), size.height());
        FrameInstance filled = FrameInstance.of(track, label.category(), 1, pixels);
        if (shape.mask() != null) {
            return filled;
        }
        double[] corners = shape.bounds();
        Rectangle2D.Double box =
                new Rectangle2D.Double(corners[0], corners[1], corners[2] - corners[0], corners[3] - corners[1]);
        return new FrameInstance(
                track, filled.className(), 1, box, shape.kind() == Shape.Kind.BOX ? null : filled.mask());
    }

    private static GroundTruth ofLabelImages(Path root) {
        List<TrueVideo> videos = new ArrayList<>();
        for (Clip clip : DatasetFinder.clips(root)) {
            MaskFolder masks = new MaskFolder(clip.masks());
            List<String> names = masks.names();
            videos.add(new TrueVideo(
                    clip.name(),
                    Membership.DEFAULT,
                    DatasetFinder.footage(root, clip)
                            .map(path -> Location.of(path.toAbsolutePath()).uri())
                            .orElse(""),
                    "",
                    IntStream.range(0, names.size()).toArray(),
                    () -> names,
                    size -> index -> labels(masks.read(names.get(index)).resized(size.width(), size.height()))));
        }
        return new GroundTruth(videos, List.of(ClassNames.NONE), /* masks= */ true, List.of());
    }

    private static LabelledFrame labels(LabelMap map) {
        List<FrameInstance> objects = new ArrayList<>();
        map.objects().forEach((id, mask) -> objects.add(FrameInstance.of(id, null, 1, mask)));
        return new LabelledFrame(objects, List.of(), map.mask(map.voidLabel()), /* complete= */ true);
    }
}
