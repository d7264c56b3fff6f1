package io.flowcut.worker.selection;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.export.ScanTable;
import io.flowcut.activities.output.KeptScans;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.select.ClipChoice;
import io.flowcut.activities.select.ClipChooser;
import io.flowcut.activities.select.InspectedVideo;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.worker.report.SelectionReport;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Chooses the clips of a selection from the stored scans, and writes its list, its report and its table. They appear when all are written. */
public final class SelectionOutput {
    /** Bounds the payload of the result. The report has all failures and warnings. */
    private static final int MOST_LISTED = 100;

    private static final int NAMED = 3;

    /** Any selection may replace the files of an earlier one, as long as nobody has changed them. */
    private static final Map<String, String> FILES =
            Maps.toMap(List.of(OutputNames.CLIPS, OutputNames.REPORT, OutputNames.SCAN_TABLE), path -> "selection");

    private final Storage storage;
    private final OpenedSelection opened;
    private final OpenedSelection.Choice asked;
    private final Optional<InspectedVideo.Model> model;
    private final Location folder;
    private final ScanReader reader;
    private final StepProgress progress;
    private final List<VideoSource> recordings = new ArrayList<>();
    private final Set<VideoSource> untimed = new LinkedHashSet<>();
    private final List<String> warnings;

    /**
     * @param model that of the selection
     * @param failed the videos that the workers could not scan
     */
    public SelectionOutput(
            StoredScans scans,
            OpenedSelection opened,
            Optional<InspectedVideo.Model> model,
            List<FailedVideo> failed,
            StepProgress progress) {
        this.opened = opened;
        this.model = model;
        this.progress = progress;
        storage = scans.storage();
        asked = opened.choice().orElseThrow();
        folder = Location.of(opened.output());
        reader = new ScanReader(scans, failed, progress);
        warnings = new ArrayList<>(asked.warnings());
    }

    /** Refuses a selection that would overwrite a file which FlowCut did not write, or which was edited since. */
    public static void requireFree(FileSystem files, Location folder, boolean replace) {
        new OverwriteGuard(files, folder, replace).requireOwn(FILES);
    }

    /**
     * @param videos those of the manifest
     * @throws FlowCutException of type BadInput when none of the inputs can be read
     */
    public SelectResult write(List<VideoSource> videos) {
        return new OverwriteGuard(storage.files(), folder, asked.replace()).write(FILES, draft -> write(videos, draft));
    }

    private SelectResult write(List<VideoSource> videos, OutputFolder draft) {
        List<VideoSource> inputs = videos.subList(0, asked.inputs());
        try (KeptScans kept = new KeptScans(storage.artifacts());
                FileSystem.Draft table = draft.stage(OutputNames.SCAN_TABLE);
                FileSystem.Draft report = draft.stage(OutputNames.REPORT);
                FileSystem.Draft list = draft.stage(OutputNames.CLIPS);
                ClipImages images = new ClipImages(storage, recordings, progress)) {
            ClipChoice choice = choose(inputs, videos.subList(inputs.size(), videos.size()), kept, table.stream());
            List<FailedVideo> failures = reader.failuresOf(inputs);
            List<String> notes = Stream.concat(
                            failures.stream().map(failure -> "skipped " + failure.message()), warnings.stream())
                    .toList();
            new SelectionReport(opened.name(), choice, notes, images::read).write(report.stream());
            new ClipList(storage, folder).write(choice, recordings, untimed, list.stream());
            // A refusal of the files must not cost the scans.
            kept.commit(opened.output());
            List.of(table, report, list).forEach(FileSystem.Draft::commit);
            return result(choice, failures);
        } catch (IOException | UncheckedIOException e) {
            throw FlowCutException.storage(folder, "cannot be written: " + e.getMessage(), e);
        }
    }

    /** @param labelled the ranges of other files that the clips are to differ from */
    private ClipChoice choose(List<VideoSource> inputs, List<VideoSource> labelled, KeptScans kept, OutputStream table)
            throws IOException {
        ClipChooser chooser = new ClipChooser(asked.seconds());
        LabelledFootage unlike = new LabelledFootage(storage.files(), asked.unlike());
        reader.forEach(labelled, read -> {
            kept.add(read.entry());
            unlike.avoidIn(read, chooser);
        });
        try (ScanTable rows = new ScanTable(table)) {
            reader.forEach(inputs, read -> {
                List<ArtifactRef> signs = signsOf(read);
                kept.add(read.entry().with(signs));
                unlike.avoidIn(read, chooser);
                chooser.add(read.video().path(), read.scan(), InspectedVideo.signs(storage.artifacts(), signs));
                add(read, rows);
            });
        }
        unlike.avoidExpired(storage.artifacts(), kept, chooser);
        ClipChoice choice = chooser.choose(asked.clips());
        // These come first, since the result has only the first warnings.
        unlike.warning().ifPresent(warning -> warnings.add(0, warning));
        if (!untimed.isEmpty()) {
            List<String> names = untimed.stream().map(VideoSource::videoId).toList();
            warnings.addFirst(FolderListing.some(names, NAMED) + ": " + FrameClock.ASSUMPTION
                    + " for --seconds and all other times; " + OutputNames.CLIPS + " gives frame numbers");
        }
        if (choice.clips().size() < asked.clips()) {
            warnings.add(
                    0,
                    "the footage is only long enough for "
                            + Markdown.count(choice.clips().size(), "clip") + " of the " + asked.clips()
                            + " that were asked for, without any blank or smeared parts");
        }
        return choice;
    }

    /** What the model has found in a video; nothing without a model. */
    private List<ArtifactRef> signsOf(ScanReader.Read read) {
        List<ArtifactRef> parts =
                model.map(one -> new InspectedVideo(read.video(), one).stored()).orElse(List.of());
        if (model.isPresent() && parts.size() < read.video().parts()) {
            warnings.add(read.video().path() + ": has changed during the job, so the model has not seen all of it");
        }
        return parts;
    }

    private void add(ScanReader.Read read, ScanTable rows) {
        String path = read.video().path();
        recordings.add(read.source());
        boolean timed = read.video().listed().index().hasTimes();
        if (!timed) {
            untimed.add(read.source());
        }

        read.video().listed().video().warnings().forEach(warning -> warnings.add(path + ": " + warning));
        if (read.result().lostFrames() > 0) {
            warnings.add(path + ": damaged; " + Markdown.count(read.result().lostFrames(), "frame")
                    + " could not be scanned");
        }
        try {
            rows.add(path, read.scan(), timed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SelectResult result(ClipChoice choice, List<FailedVideo> failures) {
        return new SelectResult(
                failures.isEmpty() ? "done" : "doneWithSkippedVideos",
                new SelectResult.Counts(
                        recordings.size(),
                        failures.size(),
                        rounded(choice.seconds()),
                        rounded(choice.emptyShare() * choice.seconds()),
                        choice.clips().size(),
                        rounded(choice.chosenSeconds())),
                failures.stream().limit(MOST_LISTED).toList(),
                warnings.stream().limit(MOST_LISTED).toList(),
                folder.resolve(OutputNames.CLIPS).uri(),
                folder.resolve(OutputNames.REPORT).uri(),
                folder.resolve(OutputNames.SCAN_TABLE).uri());
    }

    private static double rounded(double seconds) {
        return Math.round(1000 * seconds) / 1000.0;
    }
}
