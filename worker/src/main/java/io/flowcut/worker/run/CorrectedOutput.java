package io.flowcut.worker.run;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.label.DatasetAssembly;
import io.flowcut.activities.label.EarlierBatches;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The output folder of a labelling as people correct it, in CVAT or in the browser: what was found there, and the one way in which corrections
 * reach its labels. A journal lies in the folder from before a correction is stored until the labels have it, so that a failure can be made good.
 */
public final class CorrectedOutput {
    private final FlowCutConfig config;
    private final String out;
    private final Storage storage;
    private final Location root;
    private final Location journal;

    /**
     * What corrections start from. It is the content of the journal, since run.json is gone while the labels change.
     *
     * @param summary run.json
     * @param found how the videos ended, before any correction
     * @param removed the videos that the labels still have, and that {@code found} lacks
     */
    public record Start(
            JsonNode summary,
            ArtifactRef found,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> removed) {
        public Start {
            removed = removed == null ? List.of() : List.copyOf(removed);
        }

        public String name() {
            return summary.path("name").asText();
        }

        public Instant started() {
            return Instant.parse(summary.path("startedAt").asText());
        }
    }

    /** @param out output folder of a labelling, or {@code s3://bucket/prefix} */
    public CorrectedOutput(FlowCutConfig config, String out, Storage storage) {
        this.config = config;
        this.out = out;
        this.storage = storage;
        root = RunFolder.root(out);
        journal = root.resolve(OutputNames.IMPORT);
    }

    /**
     * Opens the store of an output folder, and finishes what a killed job has begun to publish there.
     *
     * @throws FlowCutException of type BadInput when a folder of this machine is no output of a labelling; nothing is made in it then
     */
    public static Storage storage(FlowCutConfig config, String out) {
        Path folder = Location.of(out).path().orElse(null);
        Stream<String> signs = Stream.of(OutputNames.SUMMARY, OutputNames.IMPORT, OutputNames.PUBLISHING);
        if (folder != null && signs.map(folder::resolve).noneMatch(Files::isRegularFile)) {
            throw badInput(out, "no run.json there; expected the output folder of flowcut label");
        }
        Storage storage = new Storage(Job.store(config.storage(), out));
        Publication.finish(RunFolder.root(out), storage, config, StepProgress.UNSHOWN);
        return storage;
    }

    public Location root() {
        return root;
    }

    /** Whether the labels may lack stored corrections. */
    public boolean isUnfinished() {
        return storage.files().stat(journal).isPresent();
    }

    /** @throws FlowCutException of type BadInput when run.json or the artifacts of the labels are missing */
    public Start start() {
        return read(storage.files(), journal, Start.class).orElseGet(() -> {
            JsonNode summary = summary(storage.files(), root, JsonNode.class);
            String missing =
                    "the artifacts of its labels are not there; run flowcut label again, or name their store with"
                            + " --set storage.uri=...";
            Optional<ArtifactRef> found = new StoredLabels(storage).find(root, summary);
            return new Start(summary, found.orElseThrow(() -> badInput(out, missing)), List.of());
        });
    }

    /** Reads run.json of an output folder. */
    static <T> T summary(FileSystem files, Location folder, Class<T> type) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return read(files, file, type).orElseThrow(() -> badInput(file, "no such file"));
    }

    static <T> Optional<T> read(FileSystem files, Location file, Class<T> type) {
        byte[] content = files.read(file).orElse(null);
        try {
            return content == null ? Optional.empty() : Optional.ofNullable(Json.COMPACT.readValue(content, type));
        } catch (IOException e) {
            throw badInput(file, "not that of flowcut label: " + e.getMessage());
        }
    }

    /** The corrections as they are stored now. */
    public CheckedTracks corrections(Start start) {
        return new CheckedTracks(storage.files(), root.uri(), storage.artifacts(), start.found());
    }

    /** The settings that the labels were made with. */
    public FlowCutConfig settings(Start start) {
        return config.with(ConfigLoader.ofRun(start.summary().path("config")).pipeline());
    }

    /**
     * Keeps other runs of this machine out of the folder.
     *
     * @throws FlowCutException of type Storage when one is at work there
     */
    public Writer lock() {
        return new Writer(RunFolder.open(out, config.storage()));
    }

    /** What becomes of the report when the labels change. */
    public enum Report {
        WRITTEN,
        POSTPONED
    }

    /** Changes the labels, until it is closed. */
    public final class Writer implements AutoCloseable {
        private final RunFolder folder;

        private Writer(RunFolder folder) {
            this.folder = folder;
        }

        /** Writes the journal; called before a correction is stored. */
        public void begin(Start start) {
            storage.files().write(journal, file -> file.write(Json.COMPACT.writeValueAsBytes(start)));
        }

        /**
         * Writes the labels and the report anew.
         *
         * @param changed tells the videos whose masks have to be written
         */
        public void publish(Start start, CheckedTracks checked, Predicate<VideoResult> changed) {
            write(start, checked, changed, video -> true, Report.WRITTEN, Runnable::run);
        }

        /**
         * The same, for a caller that writes them again and again. The other videos keep their entries in the label files.
         *
         * @param replacing is given the step that replaces the earlier labels, and runs it
         */
        public void publish(
                Start start,
                CheckedTracks checked,
                Predicate<VideoResult> changed,
                Report report,
                Consumer<Runnable> replacing) {
            // The warning about the parts of a long video comes from assembling it.
            Set<String> warned = new HashSet<>();
            for (JsonNode warning : start.summary().path("warnings")) {
                if (warning.asText().contains(OutputNames.ANNOTATIONS)) {
                    warned.add(warning.asText().split(": ", 2)[0]);
                }
            }
            write(start, checked, changed, changed.or(video -> warned.contains(video.videoId())), report, replacing);
        }

        private void write(
                Start start,
                CheckedTracks checked,
                Predicate<VideoResult> changed,
                Predicate<VideoResult> assembled,
                Report report,
                Consumer<Runnable> replacing) {
            FlowCutConfig settings = settings(start);
            PipelineConfig pipeline = settings.pipeline();
            ArtifactStore store = storage.artifacts();
            String labelledBy = start.summary().path("labelledBy").asText();
            FrameNames names = FrameNames.stored(storage.artifacts());
            try (RunFolder.Staging staging = folder.stage(storage)) {
                OutputFolder output = new OutputFolder(storage.files(), staging.uri());
                List<String> masks = new ArrayList<>();
                Optional<RunManifest> run = RunManifest.beside(storage.files(), root);
                CollectionChanges changes = run.map(RunManifest::changes)
                        .orElse(CollectionChanges.NONE)
                        .without(start.removed());
                AssembleRequest request = new AssembleRequest(start.name(), start.found(), pipeline, staging.uri());
                DatasetResult result;
                if (pipeline.dataset().packed()) {
                    result = new DatasetAssembly(store, names)
                            .reusing(EarlierBatches.of(new PackedFolder(storage.files(), root), run))
                            .after(changes)
                            .process(request, labelledBy, output, checked, entries -> {});
                } else {
                    // In S3, to fetch a mask takes longer than to compress it.
                    Function<String, Optional<byte[]>> earlierMask =
                            name -> root.path().flatMap(local -> storage.files().read(root.resolve(name)));
                    for (VideoResult video : new Outcomes(store).labelled(start.found())) {
                        if (changed.test(video)) {
                            VideoResult corrected = checked.apply(video, pipeline.matching());
                            new MaskExport(store, names).process(corrected, output, earlierMask, frames -> {});
                            masks.add(OutputNames.MASKS + "/" + video.videoId());
                        }
                    }
                    result = new EarlierLabels(staging, start.found(), checked, assembled)
                            .assemble(request, labelledBy, changes, output, names);
                }
                replacing.accept(() -> staging.publish(masks, RunFolder.Staging.masksOf(start.removed()), result));
                double seconds = start.summary().path("seconds").asDouble();
                Instant ended = start.started().plusMillis(Math.round(1000 * seconds));
                String prompts = start.summary().path("promptsPath").asText();
                SummaryWriter summary = new SummaryWriter(
                        staging,
                        start.name(),
                        settings,
                        labelledBy,
                        prompts,
                        start.summary().path("duplicateRows").asInt());
                if (report == Report.WRITTEN) {
                    summary.write(result, start.started(), ended);
                } else {
                    summary.writeWithoutReport(result, summary.build(result, start.started(), ended));
                }
            }
        }

        /** Removes the journal; called when the labels have all corrections. */
        public void end() {
            storage.files().delete(journal);
        }

        /** Gives the labels what a failed import or a killed review has stored, if anything. */
        public void finish() {
            if (isUnfinished()) {
                Start start = start();

                CheckedTracks checked = corrections(start);
                publish(start, checked, video -> checked.has(video.info()));
                end();
            }
        }

        @Override
        public void close() {
            folder.close();
        }
    }
}
