package io.flowcut.worker.run;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.dataset.FrameNames;
import io.flowcut.activities.dataset.Outcomes;
import io.flowcut.activities.dataset.OutputFolder;
import io.flowcut.activities.dataset.correction.CheckedTracks;
import io.flowcut.activities.dataset.correction.Corrections;
import io.flowcut.activities.dataset.correction.CvatImport;
import io.flowcut.activities.label.DatasetAssembly;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Takes tracks that people corrected into an output folder, and writes its labels anew. */
public final class ImportRun {
    private final FlowCutConfig config;
    private final String out;

    /**
     * @param config says where the artifacts lie
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     */
    public ImportRun(FlowCutConfig config, String out) {
        this.config = config;
        this.out = out;
    }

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
        Optional<Path> root = Location.of(out).path();
        if (root.isPresent()
                && Stream.of(OutputNames.SUMMARY, OutputNames.IMPORT)
                        .noneMatch(name -> Files.isRegularFile(root.get().resolve(name)))) {
            throw badInput(out, "no run.json there; expected the output folder of flowcut label");
        }
        try (Storage storage = new Storage(config.storage().options(Job.defaultStore(out)))) {
            return run(file, wanted, storage);
        }
    }

    Report run(CvatImport file, Optional<String> wanted, Storage storage) {
        try (RunFolder folder = RunFolder.open(out, config.storage());
                RunFolder.Staging staging = folder.stage(storage)) {
            return new Open(folder, storage, staging).run(file, wanted);
        }
    }

    /**
     * What an import starts from. It is in the folder while the labels change, for run.json is not.
     *
     * @param summary run.json
     * @param found how the videos ended, before any correction
     */
    private record Start(JsonNode summary, ArtifactRef found) {}

    /** What is open while a file is taken in. */
    private final class Open {
        private final RunFolder folder;
        private final Storage storage;
        private final RunFolder.Staging staging;
        private final ArtifactStore store;
        private final Location journal;
        private final boolean unfinished;
        private final JsonNode earlier;
        private final ArtifactRef found;

        Open(RunFolder folder, Storage storage, RunFolder.Staging staging) {
            this.folder = folder;
            this.storage = storage;
            this.staging = staging;
            store = storage.artifacts();
            journal = Location.of(folder.uri()).resolve(OutputNames.IMPORT);
            Optional<Start> left = read(journal, Start.class);
            unfinished = left.isPresent();
            Start start = left.orElseGet(this::start);
            earlier = start.summary();
            found = start.found();
        }

        private Start start() {
            Location file = Location.of(folder.uri()).resolve(OutputNames.SUMMARY);
            JsonNode summary = read(file, JsonNode.class).orElseThrow(() -> badInput(file.toString(), "no such file"));
            return new Start(
                    summary,
                    new StoredLabels(storage)
                            .find(folder.uri(), summary)
                            .orElseThrow(() -> badInput(
                                    out,
                                    "the artifacts of its labels are not there; run flowcut label again, or name their store with"
                                            + " --set storage.uri=...")));
        }

        private <T> Optional<T> read(Location file, Class<T> type) {
            return storage.files().read(file).map(content -> {
                try {
                    return Json.COMPACT.readValue(content, type);
                } catch (IOException e) {
                    throw badInput(file.toString(), "not that of flowcut label: " + e.getMessage());
                }
            });
        }

        Report run(CvatImport given, Optional<String> wanted) {
            FlowCutConfig settings = settings();
            CvatImport file = settings.pipeline().classes().enabled() ? given.ofNamedTracks() : given;
            CheckedTracks checked = new CheckedTracks(storage.files(), folder.uri());
            Map<String, VideoResult> videos = new TreeMap<>();
            new Outcomes(store)
                    .labelled(found)
                    .forEach(video -> videos.put(video.info().source().videoId(), video));
            TaskVideos taskVideos = new TaskVideos(file, out, videos, (task, video) -> {
                Corrections corrections = checked.of(video.info());
                return file.evidence(task, merged(video, corrections), corrections);
            });
            List<Imported> imported = new ArrayList<>();
            Set<String> corrected = new HashSet<>();
            boolean classes = !file.classes().isEmpty() && checked.putClasses(file.classes());
            taskVideos.find(wanted).forEach(one -> {
                VideoResult video = Objects.requireNonNull(videos.get(one.video()));
                Corrections before = checked.of(video.info());
                CvatImport.Result changes = file.compare(one.task(), merged(video, before), before, wanted.isPresent());
                imported.add(new Imported(one.video(), changes));
                changes.corrections().ifPresent(corrections -> {
                    checked.put(video.info(), corrections);
                    corrected.add(video.info().digest());
                });
            });
            if (!corrected.isEmpty() || classes || unfinished) {
                List<VideoResult> changed = videos.values().stream()
                        .filter(video -> unfinished
                                ? checked.has(video.info())
                                : corrected.contains(video.info().digest()))
                        .toList();
                write(changed, checked, settings);
            }
            return new Report(
                    imported,
                    Stream.concat(file.unread().stream(), taskVideos.left().stream())
                            .toList());
        }

        private VideoTracks merged(VideoResult video, Corrections corrections) {
            VideoTracks tracks = VideoTracks.read(store, video);
            return new VideoTracks(
                    tracks.videoId(),
                    tracks.frames(),
                    tracks.width(),
                    tracks.height(),
                    corrections.merge(tracks.tracks()));
        }

        /** The settings that the labels were made with. */
        private FlowCutConfig settings() {
            try (WorkFolder work = new WorkFolder()) {
                Path file = work.path().resolve("config.json");
                Files.writeString(file, earlier.path("config").toString());
                return config.with(new ConfigLoader(new ConfigSchema(), Map.of())
                        .load(Optional.of(file), List.of())
                        .pipeline());
            } catch (IOException e) {
                throw FlowCutException.storage("config.json", "cannot be written: " + e.getMessage(), e);
            }
        }

        private void write(List<VideoResult> corrected, CheckedTracks checked, FlowCutConfig settings) {
            // The report shows the frames: without them nothing is changed.
            new Outcomes(store)
                    .labelled(found)
                    .forEach(video -> VideoIndex.open(video.info(), storage).close());
            storage.files()
                    .write(journal, file -> file.write(Json.COMPACT.writeValueAsBytes(new Start(earlier, found))));
            String name = earlier.path("name").asText();
            String labelledBy = earlier.path("labelledBy").asText();
            FrameNames names = FrameNames.fromSource(video -> VideoIndex.open(video, storage));
            OutputFolder output = new OutputFolder(storage.files(), staging.uri());
            corrected.forEach(video -> new MaskExport(store, names)
                    .process(checked.apply(video, settings.pipeline().matching(), store), output, frames -> {}));
            DatasetResult result = new DatasetAssembly(store, names)
                    .process(
                            new AssembleRequest(name, found, settings.pipeline(), staging.uri()),
                            labelledBy,
                            output,
                            checked,
                            videos -> {});
            staging.publish(
                    corrected.stream()
                            .map(video -> OutputNames.MASKS + "/"
                                    + video.info().source().videoId())
                            .toList(),
                    result,
                    store);
            Instant started = Instant.parse(earlier.path("startedAt").asText());
            Duration taken =
                    Duration.ofMillis(Math.round(1000 * earlier.path("seconds").asDouble()));
            LabelJob.summarise(
                    folder,
                    staging,
                    storage,
                    new SummaryBuilder(name, settings, labelledBy, staging),
                    result,
                    started,
                    started.plus(taken));
            storage.files().delete(journal);
        }
    }
}
