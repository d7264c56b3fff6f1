package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Location;
import java.util.function.ToLongFunction;

/** The formats of {@code flowcut export}, under the names that users type. A new one is a class, and a line here that declares all its traits. */
public enum ExportFormat {
    table(Unit.FRAMES, Images.NONE, TableExport::write),
    cvat(Unit.TRACKS, Images.NONE, CvatExport::write),
    yolo(Unit.FRAMES, Images.FOR_TRAINING, YoloExport::write),
    yolo_boxes(Unit.FRAMES, Images.FOR_TRAINING, YoloExport::writeBoxes),
    mot(Unit.FRAMES, Images.NONE, MotExport::writeBoxes),
    mot_gt(Unit.FRAMES, Images.NONE, MotExport::writeGroundTruth),
    mots(Unit.FRAMES, Images.NONE, MotExport::writeMasks),
    coco(Unit.FRAMES, Images.FOR_TRAINING_UNLESS_JSON, CocoExport::write),
    labelstudio(Unit.FRAMES, Images.SHOWN, LabelStudioExport::write),
    mp4(Unit.FRAMES, Images.SHOWN, VideoExport::write),
    ytvis(Unit.TRACKS, Images.NONE, YouTubeVisWriter::export),
    ytvis_frames(Unit.FRAMES, Images.FOR_TRAINING, YouTubeVisFolder::write),
    davis(Unit.FRAMES, Images.NONE, DavisExport::write),
    tiff(Unit.FRAMES, Images.NONE, LabelImageExport::writeStacks),
    ctc(Unit.FRAMES, Images.NONE, LabelImageExport::writeChallenge),
    rle(Unit.TRACKS, Images.NONE, RleExport::write),
    examples(Unit.TRACKS, Images.SHOWN, ExampleExport::write);

    /** What a format consists of: tracks with all their masks, or the labelled frames with all their objects. */
    private enum Unit {
        TRACKS,
        FRAMES
    }

    /** Whether a format writes pixels of the videos, and for whom. */
    private enum Images {
        NONE,
        /** Frames, or crops of them, that are not laid out for a trainer. */
        SHOWN,
        /** A folder with frames for a trainer. */
        FOR_TRAINING,
        /** A folder with frames for a trainer, or the labels alone where the target is a JSON file. */
        FOR_TRAINING_UNLESS_JSON
    }

    private final Unit unit;
    private final Images images;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final ToLongFunction<Export> writer;

    ExportFormat(Unit unit, Images images, ToLongFunction<Export> writer) {
        this.unit = unit;
        this.images = images;
        this.writer = writer;
    }

    /**
     * Writes a dataset, and returns the number of its objects.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when the dataset is malformed or cannot stand in this
     *     format, of type Config when the target does not suit it, of type Storage when that cannot be written
     */
    public long write(Export export) {
        long objects = writer.applyAsLong(export);

        if (consistsOfFrames()) {
            export.noteFramesLeftOut();
        }
        return objects;
    }

    /** Whether it writes a folder with frames for a trainer. */
    public boolean isTrainingFolder(Location target) {
        return switch (images) {
            case NONE, SHOWN -> false;
            case FOR_TRAINING -> true;
            case FOR_TRAINING_UNLESS_JSON -> !target.name().endsWith(".json");
        };
    }

    /** Whether it shows the frames, and so needs the videos. */
    public boolean hasImages(Location target) {
        return images == Images.SHOWN || isTrainingFolder(target);
    }

    /** Whether it can leave frames out, so that their objects do not pass for background. */
    public boolean consistsOfFrames() {
        return unit == Unit.FRAMES;
    }

    /** Whether it can keep every Nth frame alone, or in CVAT as keyframes. Tables measure the path from each frame to the next. */
    public boolean canSkipFrames() {
        return (consistsOfFrames() && this != table) || this == cvat;
    }

    public boolean hasClasses() {
        return this != tiff && this != ctc;
    }

    @Override
    public String toString() {
        return name().replace('_', '-');
    }
}
