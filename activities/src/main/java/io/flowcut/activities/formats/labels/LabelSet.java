package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.LabelReader.LabelSink;
import io.flowcut.activities.formats.labels.LabelSummary.Counter;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The labels that a user has named, in any of the {@linkplain LabelFormat formats}: the one way to read other tools' files.
 *
 * @param counter the caller counts the labels that it uses, and those that it leaves out
 */
public record LabelSet(
        LabelFolder folder,
        ReadOptions options,
        StepProgress progress,
        LabelFormat format,
        List<LabelReader> readers,
        LabelImages images,
        Counter counter) {
    /**
     * Opens labels for as long as some work with them takes.
     *
     * @param isVideo whether a folder holds frames, which are then never taken for masks
     * @throws FlowCutException of type BadInput when there are no labels, labels of several formats, or malformed ones
     */
    public static <T> T with(
            Storage storage,
            Location labels,
            ReadOptions options,
            Predicate<Location> isVideo,
            StepProgress progress,
            Function<LabelSet, T> work) {
        try (LabelFolder folder = new LabelFolder(storage, labels, progress)) {
            try {
                LabelFormats formats = new LabelFormats(folder, options, isVideo, progress);
                LabelFormat format = formats.choose();
                return work.apply(new LabelSet(
                        folder,
                        options,
                        progress,
                        format,
                        formats.readers(format),
                        new LabelImages(folder),
                        new Counter()));
            } catch (FlowCutException e) {
                throw folder.ofOriginals(e);
            }
        }
    }

    /** The classes that the labels list, in their order; empty where they have no list. */
    public List<String> classes() {
        return readers.stream()
                .flatMap(reader -> reader.classes().stream())
                .filter(name -> !name.isBlank())
                .distinct()
                .toList();
    }

    /** The classes in a labels.txt among the labels, without LabelMe's {@code __ignore__} and {@code _background_}. */
    public List<String> classesBeside() {
        return folder.matching("(.*/)?labels\\.txt").stream()
                .flatMap(file -> LabelClasses.read(file).names().stream())
                .filter(name -> !name.isBlank() && !name.startsWith("_"))
                .toList();
    }

    /** The number of a video's first frame, where the format or the labels define it. */
    public OptionalInt firstFrame() {
        return readers.get(0).firstFrame();
    }

    /** Whether tracks say themselves where they end. */
    public boolean marksOutside() {
        return readers.get(0).marksOutside();
    }

    /** Hands over all labels, in no particular order of frames. What the readers leave out is {@linkplain #counter counted}. */
    public void read(BiConsumer<LabelFile, Label> labels) {
        StepProgress read = progress.tally("labels read");
        LabelSink sink = new LabelSink() {
            @Override
            public void accept(LabelFile file, Label label) {
                labels.accept(file, asChosen(label));
                read.finished(0);
            }

            @Override
            public void leaveOut(String reason) {
                counter.leaveOut(reason, 1);
            }
        };
        readers.forEach(reader -> reader.read(sink));
    }

    private Label asChosen(Label label) {
        Shape shape = label.shape();
        Long identity = options.has(Variant.NO_IDENTITIES) && !marksOutside() ? null : label.identity();
        if (options.has(Variant.BOXES) && shape.kind() == Shape.Kind.POLYGONS) {
            shape = Shape.of(Shape.Kind.BOX, shape.bounds());
        }
        Label chosen = new Label(label.image(), identity, label.category(), shape, label.confidence());
        return options.has(Variant.PREDICTED) && label.confidence() == null && shape.showsObject()
                ? chosen.predicted(1)
                : chosen;
    }

    /** The image that a label was drawn on; empty where it does not lie near the label's file. */
    public Optional<LabelFile> image(LabelFile file, Label.Image image) {
        return switch (format) {
            case YOLO, LABELME, VOC -> images.namedLike(file);
            case COCO, YTVIS, CVAT, PACKED -> image.frame() < 0 ? images.namedIn(file, image.name()) : Optional.empty();
            case MOT, PNG, TIFF, IMAGEJ -> Optional.empty();
        };
    }

    /** The other images in the folders of some images, without those that are masks of their neighbours. */
    public List<LabelFile> imagesBeside(List<LabelFile> known) {
        return images.beside(known);
    }

    /** By identity, the object that one of a file's objects divided from. */
    public Map<Long, Long> parents(LabelFile file) {
        return options.has(Variant.NO_IDENTITIES) ? Map.of() : readers.get(0).parents(file);
    }

    /** @param decisions what the caller has decided, as clauses */
    public LabelSummary summary(Collection<String> decisions) {
        Set<String> clauses = new LinkedHashSet<>();
        readers.forEach(reader -> clauses.addAll(reader.variant()));
        clauses.addAll(decisions);
        clauses.remove("");
        return counter.summary(folder.root().toString(), format.title(), List.copyOf(clauses));
    }
}
