package io.flowcut.worker.jobs.inputs;

import com.fasterxml.jackson.databind.MappingIterator;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.collection.VideoIdentities;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.propose.prompts.PromptReader;
import io.flowcut.activities.video.arena.ArenaRegions;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.activities.video.input.PlaneOptions;
import io.flowcut.activities.video.input.UnusedInputs;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Turns inputs into the request of a labelling. Its manifest, prompts and classes go to the store.
 *
 * @param worker how this process works
 * @param attributes whether the service knows our search attributes
 * @param notes is told what was read of the prompts, and what of the inputs is not used
 */
public record Preparation(
        Storage storage, FlowCutConfig worker, boolean attributes, StepProgress progress, Consumer<String> notes) {
    /** A list may give each of its videos other prompts. */
    private static final int NOTED = 10;

    /**
     * The request for the inputs of a job. The output folder remembers the ids of their videos.
     *
     * @param output URI of the folder that the workers write to
     * @param check throws where the request may not write to the folder
     */
    public DatasetRequest request(
            List<String> named, String name, PipelineConfig config, String output, Consumer<DatasetRequest> check) {
        Location folder = Location.of(OutputManifest.published(output));
        KnownVideos known = OutputSnapshot.knownVideos(storage.files(), storage.artifacts(), folder);
        Listed listed = list(named, name, config, output, known);
        check.accept(listed.request());
        LayoutAdvice.of(listed.found().videos(), listed.request().config().dataset(), storage.files())
                .ifPresent(notes);
        LeftOutFiles.summary(listed.leftOut()).ifPresent(notes);
        known.write(storage.files(), folder);
        listed.found().keepSummaries(storage.files(), folder);
        return listed.request();
    }

    /** Writes to the store again what {@link #request} wrote there for the same inputs, and nothing to the output folder. */
    public void restore(List<String> inputs, PipelineConfig config, String output) {
        list(
                inputs,
                "",
                config,
                output,
                OutputSnapshot.knownVideos(storage.files(), storage.artifacts(), Location.of(output)));
    }

    private record Listed(Prepared found, DatasetRequest request, List<LeftOutFiles> leftOut) {}

    private Listed list(List<String> named, String name, PipelineConfig config, String output, KnownVideos known) {
        Location folder = Location.of(OutputManifest.published(output));
        Optional<AppendTarget> target =
                config.dataset().append() ? Optional.of(new AppendTarget(storage, folder)) : Optional.empty();
        if (target.isPresent()) {
            target.get().reserveIds(known);
        } else if (!known.ids().isEmpty()) {
            OutputSnapshot published = new OutputSnapshot(storage.files(), storage.artifacts(), folder);
            known.recogniseBy(new VideoIdentities(published, storage));
        }
        Inputs inputs = resolve(named, config, known);
        Prepared found = withPrompts(inputs, config);
        PipelineConfig settings = ClassInputs.read(config, storage);
        List<VideoSource> videos = found.videos();
        if (target.isPresent()) {
            settings = target.get().fit(settings);
            videos = target.get().lacking(videos, settings);
        }
        return new Listed(
                found,
                stored(name, videos, inputs.unused(), settings, output),
                inputs.unused().leftOut());
    }

    /** The request for videos that were found. */
    public DatasetRequest request(
            String name, List<VideoSource> found, UnusedInputs unused, PipelineConfig config, String output) {
        return stored(name, found, unused, ClassInputs.read(config, storage), output);
    }

    /** @param config with the definitions of its classes */
    private DatasetRequest stored(
            String name, List<VideoSource> found, UnusedInputs unused, PipelineConfig config, String output) {
        // Faulty rows come first, so that a job with too many of them fails at once.
        List<VideoSource> videos =
                Stream.concat(unused.faulty().stream(), found.stream()).toList();
        return new DatasetRequest(
                name,
                manifest(videos),
                videos.size(),
                config,
                output,
                attributes,
                Optional.empty(),
                promptsPath(config),
                unused.duplicates(),
                Optional.of(unused.leftOut())
                        .filter(some -> !some.isEmpty())
                        .map(some -> StoredJson.write(storage.artifacts(), some)));
    }

    /** Writes a list of videos to the store. */
    public ArtifactRef manifest(List<VideoSource> videos) {
        try (ArtifactSink sink = storage.artifacts().create("application/jsonl")) {
            videos.forEach(video -> sink.write(Json.line(video)));
            return sink.commit();
        }
    }

    /**
     * The videos of the inputs, with their prompts in the store.
     *
     * @param prompts what was read of each file or folder of labels
     */
    public record Prepared(List<VideoSource> videos, List<LabelSummary> prompts) {
        /** Leaves them in an output folder for whoever writes its run.json. */
        public void keepSummaries(FileSystem files, Location folder) {
            if (!prompts.isEmpty()) {
                files.write(folder.resolve(OutputNames.PROMPTS), out -> out.write(Json.bytes(prompts)));
            }
        }
    }

    /** The absolute path of the prompts; empty without prompts. */
    public static String promptsPath(PipelineConfig config) {
        String path = config.prompts().path();
        return path.isEmpty() ? "" : Places.absolute(path);
    }

    /** @param prompts the path of the prompts of single videos, by their ids, in place of {@code prompts.path}; an empty one gives a video none */
    public record Inputs(List<VideoSource> videos, Map<String, String> prompts, UnusedInputs unused) {}

    public Inputs resolve(List<String> inputs, PipelineConfig config, KnownVideos known) {
        InputResolver resolver = new InputResolver(storage, config.footage())
                .takingPhotographs(config.prediction().named()
                        || PackagedModel.at(config.detector().model(), storage.files())
                                .isPresent())
                .takingSingleImages(
                        config.detector().named() && !config.detector().withMotion());

        ArenaRegions regions = new ArenaRegions(storage, config.footage());
        boolean continues = config.dataset().append() || !known.ids().isEmpty();
        List<VideoSource> videos = resolver.resolve(inputs, known, progress);
        PlaneOptions.check(storage.files(), videos, continues, notes);
        return new Inputs(regions.apply(videos, progress), resolver.prompts(), resolver.unused());
    }

    public Prepared withPrompts(Inputs inputs, PipelineConfig config) {
        if (!config.prompts().given() && inputs.prompts().isEmpty()) {
            return new Prepared(inputs.videos(), List.of());
        }
        ClassesConfig classes = config.classes();
        List<Definition> wanted = classes.byText() ? ClassFile.of(storage.files(), classes.names()) : List.of();
        PromptReader reader = new PromptReader(storage, config, wanted, progress);
        Prepared found = new Prepared(reader.process(inputs.videos(), inputs.prompts()), reader.summaries());
        found.prompts().stream().limit(NOTED).map(LabelSummary::line).forEach(notes);
        int more = found.prompts().size() - NOTED;
        if (more > 0) {
            notes.accept("run.json will have the same of " + more + " more sets of prompts");
        }
        return found;
    }

    /** Reads the manifest of a request, a video at a time. */
    public static void forEachVideo(Storage storage, DatasetRequest request, Consumer<VideoSource> action) {
        forEachVideo(storage, request.manifest(), action);
    }

    public static void forEachVideo(Storage storage, ArtifactRef manifest, Consumer<VideoSource> action) {
        try (InputStream in = storage.artifacts().open(manifest);
                MappingIterator<VideoSource> videos =
                        Json.COMPACT.readerFor(VideoSource.class).readValues(in)) {
            while (videos.hasNextValue()) {
                action.accept(videos.nextValue());
            }
        } catch (IOException e) {
            throw FlowCutException.storage(manifest.uri(), "the manifest cannot be read: " + e.getMessage(), e);
        }
    }
}
