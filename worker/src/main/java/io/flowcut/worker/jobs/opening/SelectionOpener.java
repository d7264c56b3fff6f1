package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.selection.LabelledFootage;
import io.flowcut.worker.selection.SelectionOutput;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens the request of a selection, for a command and for a worker alike. */
public record SelectionOpener(SelectRequest asked, Preparation preparation) {

    /** Reads the request on a worker, which refuses places that other workers would not find. */
    public Opening<OpenedSelection> read(RegisteredModels registry) {
        asked.inputs().forEach(Places::requireShared);
        asked.unlike().ifPresent(Places::requireShared);
        settings().footage().masks().forEach(Places::requireShared);
        return new Opening<>(Places.requireShared(asked.output()), () -> {
            FlowCutConfig fetched = registry.forLabelling(
                    preparation.worker().with(settings()), model -> registry.fetch(model, preparation.storage()));
            return open(ModelPaths.resolve(fetched, preparation.storage()).pipeline());
        });
    }

    /**
     * Finds the videos, and checks that the job may write to its output folder. It writes nothing there.
     *
     * @param resolved has the model of the request, if any, as every worker finds it
     */
    public OpenedSelection open(PipelineConfig resolved) {
        long started = System.currentTimeMillis();
        Storage storage = preparation.storage();
        JobOutput output = JobOutput.of(asked.output());
        SelectionOutput.requireFree(storage.files(), output.place(), asked.replace());
        Optional<String> unlike = asked.unlike().map(folder -> new JobOutput(Output.root(folder)).uri());
        LabelledFootage labelled = new LabelledFootage(storage.files(), unlike);

        // The model must not change which files count as videos.
        PipelineConfig settings = Settings.with(
                PipelineConfig.DEFAULT, Map.of("footage", settings().footage()));
        Preparation.Inputs found = preparation.resolve(asked.inputs(), settings, new KnownVideos());
        List<VideoSource> videos = new ArrayList<>(found.unused().faulty());
        videos.addAll(found.videos());
        OpenedSelection.Choice choice = new OpenedSelection.Choice(
                videos.size(),
                asked.clips().orElse(SelectRequest.DEFAULT_CLIPS),
                asked.seconds().orElse(SelectRequest.DEFAULT_SECONDS),
                unlike,
                settings.footage(),
                asked.replace(),
                LeftOutFiles.summary(found.unused().leftOut())
                        .map(line -> line.replaceFirst("^not labelled", "not scanned"))
                        .stream()
                        .toList(),
                model(resolved));
        videos.addAll(labelled.besides(found.videos(), storage));
        return new OpenedSelection(
                asked.name().orElseGet(output::name),
                output.uri(),
                preparation.manifest(videos),
                videos.size(),
                Optional.of(choice),
                preparation.attributes(),
                started);
    }

    /** A model that FlowCut trained sees single frames here, like any detector. */
    private static Optional<DetectorConfig> model(PipelineConfig config) {
        PredictionConfig own = config.prediction();
        if (!own.named()) {
            return Optional.of(config.detector()).filter(DetectorConfig::named);
        }
        double minScore = own.minScore() == PredictionConfig.DEFAULT.minScore() ? 0 : own.minScore();
        return Optional.of(Settings.with(DetectorConfig.DEFAULT, Map.of("model", own.model(), "minScore", minScore)));
    }

    private PipelineConfig settings() {
        return ConfigLoader.ofRequest(
                        asked.settings(), FootageConfig.DEFAULT, PredictionConfig.DEFAULT, DetectorConfig.DEFAULT)
                .pipeline();
    }
}
