package io.flowcut.worker.edits;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CvatHistory;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.output.Revision;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleBiFunction;

/**
 * Takes tracks that people corrected into an output folder, and writes its labels again.
 *
 * @param config says where the artifacts lie
 * @param out output folder of a labelling, or {@code s3://bucket/prefix}
 */
public record CorrectionImport(FlowCutConfig config, String out) {
    /** A video of the file, and how it was corrected. */
    public record Imported(String video, CvatImport.Result changes) {}

    /** @param left what of the file was left out, a line for each */
    public record Report(List<Imported> videos, List<String> left) {}

    /**
     * Takes a file in. Nothing is written when it is refused, or when nothing was changed in it. An import that failed half way is finished.
     *
     * @param wanted id of the video that it belongs to; empty: the only one, or those that the file names or shows
     */
    public Report run(CvatImport file, Optional<String> wanted) {
        try (Storage storage = Output.openStorage(config, out)) {
            return run(file, wanted, storage);
        }
    }

    /** Takes a file in through a store that is open already. */
    public Report run(CvatImport given, Optional<String> wanted, Storage storage) {
        Output output = new Output(config, out, storage);
        storage.check(output.root());
        try (OutputWriter writer = output.write(Output.PATIENCE)) {
            OutputSnapshot base = writer.snapshot();
            CheckedTracks checked = base.corrections();
            ArtifactStore store = storage.artifacts();
            Map<String, VideoResult> videos = new TreeMap<>(new Outcomes(store).byId(base.found()));
            // An export has the names that a model or a person gave.
            boolean named =
                    videos.values().stream().anyMatch(video -> video.naming().isPresent())
                            || output.settingsOf(base).pipeline().classes().enabled()
                            || (given.classes().isEmpty() && checked.classes().size() > 1);
            CvatImport file = given.with(CvatImport.Option.NAMED_TRACKS, named);
            ToDoubleBiFunction<CvatTask, VideoResult> evidence =
                    (task, video) -> file.evidence(task, VideoTracks.read(store, video), checked.of(video.info()));
            List<String> otherTasks = new ArrayList<>();
            List<Imported> imported = new ArrayList<>();
            List<Runnable> records = new ArrayList<>();
            boolean classes = !file.classes().isEmpty() && checked.putClasses(file.classes());
            for (var one : new TaskVideos(out, videos, evidence).find(file.tasks(), wanted, otherTasks::add)) {
                VideoResult video = Objects.requireNonNull(videos.get(one.video()));
                VideoInfo info = video.info();
                VideoTracks found = VideoTracks.read(store, video);
                CvatHistory history = new CvatHistory(storage.files(), output.root(), one.video());
                CvatImport.Result changes = file.with(
                                CvatImport.Option.CONFIDENCES,
                                video.detections().isPresent())
                        .compare(one.task(), found, checked.of(info), history, wanted.isPresent());
                imported.add(new Imported(one.video(), changes));
                changes.corrections().ifPresent(corrections -> {
                    checked.put(Map.of(info, corrections));
                    records.add(() -> history.recordImport(changes.state()));
                });
            }
            if (!records.isEmpty() || classes || base.lacksCorrections()) {
                writer.recordCorrections(base);
                checked.write();
                // If the record came first, a repeated import after a kill would find nothing to apply.
                records.forEach(Runnable::run);
                new Revision(writer).commit();
            }
            List<String> left = new ArrayList<>(file.unread());
            left.addAll(otherTasks);
            if (!file.droppedLabels().isEmpty()) {
                left.add("the labels " + String.join(", ", file.droppedLabels())
                        + " are not kept; import the file with --classes to keep them as classes");
            }
            return new Report(imported, left);
        }
    }
}
