package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.export.Export;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.formats.export.PolygonLoss;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.PendingCorrections;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Write labels as COCO, YOLO, CVAT, MOT, a video and more.",
            "",
            "Reads an output of flowcut label, YouTube-VIS, DAVIS, or label images. The formats:",
            "  coco:        COCO JSON, and the frames unless --out ends in .json",
            "  yolo:        a folder to train YOLO's segmentation on",
            "  yolo-boxes:  the same for detection",
            "  cvat:        CVAT for video 1.1, a zip for each video, with polygons",
            "               within " + Outline.TOLERANCE + " pixel of the masks",
            "  labelstudio: tasks for Label Studio's video and image templates",
            "  mp4:         the video with coloured masks, track numbers and classes",
            "  mot:         MOTChallenge text with boxes and scores, a file for each video",
            "  mot-gt:      the same as ground truth, VIDEO/gt/gt.txt",
            "  mots:        MOTS text, with masks that do not overlap",
            "  ytvis:       YouTube-VIS JSON",
            "  davis:       palette PNGs, VIDEO/FRAME.png",
            "  tiff:        a stack of 16-bit label images for each video",
            "  ctc:         the Cell Tracking Challenge's VIDEO_RES, with parents",
            "  rle:         a line of JSON for each mask",
            "  examples:    CLASS/*.png, crops of the best tracks, for label --examples"
        },
        footer = {
            "",
            "Examples:",
            "  flowcut export out/clip --format cvat --out clip.zip",
            "  flowcut export out/all --format yolo --out yolo",
            "  flowcut export DAVIS --split train --format ytvis --out davis-train.json"
        })
final class ExportCommand extends BaseCommand {

    @Parameters(paramLabel = "PATH", description = "A folder that flowcut label wrote, or another dataset.")
    private Path path;

    @Option(
            names = "--format",
            required = true,
            paramLabel = "FORMAT",
            description = "One of ${COMPLETION-CANDIDATES}.")
    private ExportFormat format;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "PATH",
            description =
                    "The file to write; a folder for formats of many files, and for several videos in cvat, mot, mots, tiff and mp4.")
    private Path target;

    @Mixin
    private SplitOption split;

    @Option(names = "--video", paramLabel = "NAME", description = "Only this video; default: all.")
    private Optional<String> video = Optional.empty();

    @Option(
            names = "--every",
            paramLabel = "N",
            description = "cvat: a keyframe every N frames; CVAT fills in those between. Default: ${DEFAULT-VALUE}.")
    private int every = 1;

    @Option(
            names = "--classes",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description =
                    "Keep the classes that FlowCut or people gave to tracks, which is the default; --no-classes makes all \"object\".")
    private boolean classes;

    @Option(names = "--complete", description = "Only the frames that were marked as complete in a review.")
    private boolean complete;

    @Override
    public Integer call() throws InterruptedException {
        if (every < 1) {
            throw misused("--every: " + every + " is not a number of frames");
        }
        if (complete && !format.consistsOfFrames()) {
            throw misused("--complete: " + format + " consists of tracks, and cannot leave frames out");
        }
        int waiting = PendingCorrections.finish(
                () -> new ConfigOptions().load(environment()), folder().toString(), this::note);
        LabelledDataset opened = DatasetFinder.open(path, split.name());
        boolean ours = DatasetFinder.isLabels(path);
        Optional<LabelRun> run = ours ? LabelRun.in(folder()) : Optional.empty();
        DatasetPart dataset = new DatasetPart(opened, run.map(LabelRun::byId).orElse(Map.of()));
        video.ifPresent(dataset::keepVideo);
        if (!classes) {
            dataset.dropClasses();
        }
        if (complete) {
            dataset.keepCompleteFrames();
        }
        if (complete && dataset.videos().isEmpty()) {
            throw FlowCutException.badInput(
                    path,
                    waiting > 0
                            ? "no frame is complete yet"
                            : "no frame is marked as complete; flowcut review --serve marks them");
        }
        Export export = new Export(dataset, target, every, reader -> withImages(dataset, ours, reader));
        long objects = format.write(export);
        int videos = dataset.videos().size();
        terminal().printf("%d %s, %d objects -> %s%n", videos, videos == 1 ? "video" : "videos", objects, target);
        PolygonLoss loss = export.loss();
        if (loss.polygons() > 0) {
            terminal().printf("%d polygons; mean IoU with the masks %.3f%n", loss.polygons(), loss.meanIou());
        }
        export.notes().forEach(this::note);
        if (!complete
                && (format == ExportFormat.yolo || format == ExportFormat.yolo_boxes)
                && run.filter(one -> !one.labelledBy().findsEveryInstance()).isPresent()) {
            note(VideoOptions.NOT_EVERY_INSTANCE);
        }
        return ExitCode.DONE;
    }

    private Path folder() {
        Path absolute = path.toAbsolutePath().normalize();
        return Files.isDirectory(absolute) ? absolute : absolute.resolveSibling("");
    }

    private long withImages(LabelledDataset dataset, boolean ours, ToLongFunction<DatasetImages> reader) {
        Path folder = folder();
        FlowCutConfig config = new ConfigLoader(environment()).load(Optional.empty(), List.of());
        try (WorkFolder work = new WorkFolder();
                Storage storage = new Storage(Job.store(config.storage(), (ours ? folder : work.path()).toString()))) {
            return reader.applyAsLong(new DatasetImages(dataset, folder, storage));
        }
    }
}
