package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.corrections.CvatHistory;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.export.Export;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.formats.export.ExportTarget;
import io.flowcut.activities.formats.export.PolygonLoss;
import io.flowcut.activities.formats.export.TableOptions;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.training.input.AssembledLabels;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.edits.PendingCorrections;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.ExportSource;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Write labels as tables, COCO, YOLO, CVAT, MOT, a video and more.",
            "",
            "Reads an output of flowcut label, an assembled dataset, YouTube-VIS, DAVIS, or label images. The formats:",
            "  table:       positions and speeds in each frame, and a summary of each",
            "               track, as CSV and Parquet; --out is a folder, or one of these",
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
            "  ytvis-frames: the same as a folder to train on, with frames and a split",
            "  davis:       palette PNGs, VIDEO/FRAME.png",
            "  tiff:        a stack of 16-bit label images for each video",
            "  ctc:         the Cell Tracking Challenge's VIDEO_RES, with parents",
            "  rle:         a line of JSON for each mask",
            "  examples:    CLASS/*.png, crops of the best tracks, for label --examples"
        },
        footer = {
            "",
            "Examples:",
            "  flowcut export out/mice --format table --out tables --scale 40cm/512",
            "  flowcut export out/plate --format table --out tables --arena arena.yaml",
            "  flowcut export out/road --format table --out cars.csv --line gate=0,90,640,90",
            "  flowcut export out/clip --format cvat --out clip.zip",
            "  flowcut export out/all --format yolo --out yolo",
            "  flowcut export DAVIS --split train --format ytvis --out davis-train.json"
        })
final class ExportCommand extends BaseCommand {
    @Parameters(
            paramLabel = "PATH",
            description = "A folder that flowcut label or dataset assemble wrote, also in S3, or another dataset.")
    private String given;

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
                    "The output path, which may be in S3. It is a folder if the format has many files, or if you export"
                            + " several videos as cvat, mot, mots, tiff or mp4.")
    private String out;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private SplitOption split;

    @Option(names = "--video", paramLabel = "NAME", description = "Export only this video; default: all.")
    private Optional<String> video = Optional.empty();

    @Option(
            names = "--every",
            paramLabel = "N",
            description =
                    "Export only every Nth labelled frame. For cvat, write a keyframe every N frames, and let CVAT"
                            + " interpolate. Not for table, ytvis, rle and examples. Default: ${DEFAULT-VALUE}.")
    private int every = 1;

    @Option(
            names = "--classes",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Keep the classes of the tracks (default). With --no-classes, every track is an \"object\".")
    private boolean classes;

    @Option(names = "--complete", description = "Export only the frames that you marked as complete in the review.")
    private boolean complete;

    @Option(
            names = "--skip-filled",
            description = "Leave out the frames in which FlowCut interpolated or copied a mask, unless you accepted it."
                    + " For the formats that accept --every, except cvat.")
    private boolean skipFilled;

    @Option(
            names = "--arena",
            paramLabel = "FILE",
            description =
                    "table: the scale, zones, lines and regions that you drew with flowcut review --serve. Default: the arena.yaml of the output folder, if it has one.")
    private Optional<String> arena = Optional.empty();

    @Option(
            names = "--scale",
            paramLabel = "LENGTH",
            description =
                    "table: the length of a pixel, such as 0.65um, or 40cm/512 where 512 pixels are 40 cm. If pixels are not square, end it in :across or :down. Default: that of the file, else 1px.")
    private Optional<String> scale = Optional.empty();

    @Option(
            names = "--frame-rate",
            paramLabel = "RATE",
            description = "table: the frame rate of the recording, such as 500 or 1/60; default: its own timestamps.")
    private Optional<String> frameRate = Optional.empty();

    @Option(
            names = "--zone",
            paramLabel = "NAME=SHAPE",
            description = "table: a zone, in pixels or percent: a rectangle X,Y,WIDTH,HEIGHT, a circle X,Y,RADIUS or a"
                    + " polygon X1,Y1,X2,Y2,X3,Y3,... Repeatable.")
    private List<String> zones = new ArrayList<>();

    @Option(
            names = "--line",
            paramLabel = "NAME=ENDS",
            description = "table: a line X1,Y1,X2,Y2, whose crossings are counted in each direction. Repeatable.")
    private List<String> lines = new ArrayList<>();

    @Override
    void execute() throws InterruptedException {
        require(every >= 1, "--every: " + every + " is not a number of frames");
        String withFormat = "with --format " + format;
        refuseIf(!format.canSkipFrames(), withFormat, "--every");
        refuseIf(!format.canSkipFrames() || !format.consistsOfFrames(), withFormat, "--skip-filled");
        refuseIf(!format.consistsOfFrames(), withFormat + ", which consists of whole tracks", "--complete");
        refuseIf(!format.hasClasses(), withFormat + ", which has no classes", "--classes", "--no-classes");
        refuseIf(
                format != ExportFormat.table,
                "without --format table",
                "--arena",
                "--scale",
                "--frame-rate",
                "--zone",
                "--line");
        TableOptions table = TableOptions.of(scale, frameRate, zones, lines);
        Location source = place(given);
        Location target = place(out);
        // Exports without images between disks need no settings, and so do not fail on wrong ones.
        boolean local = Stream.concat(Stream.of(source, target), arena.map(ExportCommand::place).stream())
                .allMatch(one -> one.path().isPresent());
        try (WorkFolder work = new WorkFolder();
                AnyFiles files = new AnyFiles((local ? StorageConfig.DEFAULT : config().storage()).options(""))) {
            if (target.path().isEmpty()) {
                files.check(target);
            }
            export(source, target, table, files, work.path());
        }
    }

    private FlowCutConfig config() {
        return new ConfigOptions().load(environment());
    }

    private static Location place(String text) {
        return text.matches("(?is)s3:/.*") ? Location.of(text) : Location.of(Path.of(text));
    }

    /** The file that the option names, or else the one that was drawn in a review of an output folder. */
    private ArenaFile arenas(AnyFiles files, Location folder, boolean isOutput) {
        if (arena.isPresent()) {
            return ArenaFile.read(files, place(arena.get()));
        }
        Location own = folder.resolve(OutputNames.ARENA);
        Optional<ArenaFile> drawn = isOutput ? ArenaFile.find(files, own) : Optional.empty();
        drawn.ifPresent(any -> note("measuring with " + own));
        return drawn.orElse(ArenaFile.EMPTY);
    }

    private void export(Location source, Location target, TableOptions table, AnyFiles files, Path work)
            throws InterruptedException {
        Location folder = ExportSource.folder(source);
        boolean oneSide = source.name().matches("(train|val)\\.json");
        Location assembled = oneSide ? source.parent() : source;
        boolean isAssembled = AssembledLabels.isIn(files, assembled);
        refuseIf(isAssembled, "on an assembled dataset, which does not mark such masks", "--skip-filled");
        if (oneSide || !isAssembled) {
            split.name()
                    .ifPresent(name -> refuseIf(
                            lacksSplit(source, name), "on " + source + ", which has no split " + name, "--split"));
        }
        if (isAssembled) {
            // A user may have put the frames beside the dataset.
            if (format.isTrainingFolder(target) && !files.isFolder(assembled.resolve("JPEGImages"))) {
                exportAssembled(
                        assembled,
                        oneSide ? Optional.of(Location.stem(source.name())) : split.name(),
                        target,
                        files,
                        work);
                return;
            }
            note("this export has the segments of one split, and no doubtful masks; to train on the dataset,"
                    + " export yolo, ytvis-frames, or coco to a folder");
        }
        new JobOutput(source).requirePublished(files);
        int waiting = PendingCorrections.finish(this::config, folder.toString(), this::note);
        ExportSource opened = ExportSource.open(files, source, split.name(), work);
        DatasetPart dataset = opened.dataset();
        Optional<StoredSummary> run = opened.run();
        narrow(dataset, source, waiting);
        TableOptions measured =
                format == ExportFormat.table ? table.with(arenas(files, folder, run.isPresent())) : table;
        Export export = new Export(dataset, files, target, every, measured, reader -> {
            String store = run.isPresent() ? folder.toString() : work.toString();
            try (Storage storage = new Storage(Output.store(config().storage(), store))) {
                return reader.applyAsLong(new DatasetImages(dataset, folder, storage));
            }
        });
        opened.leaveOutDoubtfulBackground(format, target, this::note);
        Set<String> expired = new HashSet<>();
        if (run.isPresent() && format.hasImages(target)) {
            export.images().with(images -> {
                expired.addAll(leaveOutExpired(images, dataset));
                return expired.size();
            });
        }
        opened.checkSearchedClasses(format, source, target, this::note);
        write(export, expired);
        if (format == ExportFormat.cvat) {
            run.ifPresent(one -> CvatHistory.recordExport(files, folder, one, dataset, dataset.videos(), this::note));
        }
        opened.releasedScores()
                .flatMap(scores -> scores.unknown().stream().findFirst())
                .filter(name -> format == ExportFormat.table)
                .ifPresent(name -> note(name + ": an earlier release did not record which masks a person gave, so no"
                        + " row is checked; label the video again"));
        run.flatMap(one -> one.labelledBy().terms()).ifPresent(this::note);
        if (!complete
                && format.isTrainingFolder(target)
                && run.filter(one -> one.videos().stream()
                                .anyMatch(video -> !one.labelledBy(video).findsEveryInstance()))
                        .isPresent()) {
            note(VideoOptions.NOT_EVERY_INSTANCE);
        }
    }

    /** Of a dataset that is not assembled. In S3, that is an output, which has no splits. */
    private static boolean lacksSplit(Location source, String name) {
        return source.path()
                .map(path -> Files.exists(path) && !DatasetFinder.hasSplit(path, name))
                .orElse(true);
    }

    /** Returns the videos that it has left out. */
    private Set<String> leaveOutExpired(DatasetImages images, DatasetPart dataset) {
        Set<String> missing = images.missing();
        if (!missing.isEmpty()) {
            note("this format needs frames, so it leaves out the videos that are gone or have changed: "
                    + String.join(", ", missing));
            dataset.dropVideos(missing);
        }
        return missing;
    }

    private void exportAssembled(Location folder, Optional<String> side, Location target, AnyFiles files, Path work) {
        try (Storage storage = new Storage(Output.store(config().storage(), work.toString()))) {
            AssembledLabels labels = new AssembledLabels(folder.toString(), side, storage);
            DatasetPart dataset = new DatasetPart(labels, Map.of());
            narrow(dataset, folder, /* waiting= */ 0);
            Set<String> expired = leaveOutExpired(new DatasetImages(dataset, folder, storage), dataset);
            write(
                    new Export(
                            dataset,
                            files,
                            target,
                            every,
                            TableOptions.NONE,
                            reader -> reader.applyAsLong(new DatasetImages(dataset, folder, storage))),
                    expired);
            labels.notes().forEach(this::note);
        }
    }

    /** @param waiting corrections that are not finished */
    private void narrow(DatasetPart dataset, Location source, int waiting) {
        video.ifPresent(dataset::keepVideo);
        if (!classes) {
            dataset.dropClasses();
        }
        if (complete) {
            dataset.keepCompleteFrames();
            if (dataset.videos().isEmpty()) {
                String unmarked = "no frame is marked as complete; flowcut review --serve marks them";
                throw FlowCutException.badInput(source, waiting > 0 ? "no frame is complete yet" : unmarked);
            }
        }
        if (skipFilled) {
            dataset.dropFilledFrames();
            if (dataset.videos().isEmpty()) {
                throw FlowCutException.badInput(source, "every frame has a mask that FlowCut filled in");
            }
        }
        if (every > 1 && format.consistsOfFrames()) {
            dataset.keepEvery(every);
        }
    }

    private void write(Export export, Set<String> expired) {
        String part = video.orElse("") + "\n" + split.name().orElse("");
        long objects;
        try (ExportDisplay display = new ExportDisplay(terminal())) {
            objects = new ExportTarget(
                            format,
                            export.showing(display),
                            Output.root(place(given).toString()).toString(),
                            part)
                    .write(replace.wanted, expired);
        }
        int videos = export.dataset().videos().size();
        // An assembled dataset has segments instead of tracks, so one object may be several of its chains.
        String counted = export.dataset().isAssembled() ? "" : ", " + objects + " objects";
        printf("%d %s%s -> %s%n", videos, videos == 1 ? "video" : "videos", counted, export.target());
        PolygonLoss loss = export.loss();
        if (loss.polygons() > 0) {
            printf("%d polygons; mean IoU with the masks %.3f%n", loss.polygons(), loss.meanIou());
        }
        export.notes().forEach(this::note);
    }
}
