package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.config.UnknownClasses;
import io.flowcut.worker.experiments.AssemblyRun;
import io.flowcut.worker.experiments.LabellingRun;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.LabelJob;
import io.flowcut.worker.run.Opening;
import io.flowcut.worker.run.Preparation;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.activity.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the requests of the public workflows, and publishes their results. */
final class RequestActivitiesImpl implements RequestActivities {
    private static final Logger log = LoggerFactory.getLogger(RequestActivitiesImpl.class);

    private final Storage storage;
    private final FlowCutConfig worker;
    private final Map<String, String> environment;

    /**
     * @param worker how this process works
     * @param environment variables to take the tracking server from
     */
    RequestActivitiesImpl(Storage storage, FlowCutConfig worker, Map<String, String> environment) {
        this.storage = storage;
        this.worker = worker;
        this.environment = environment;
    }

    Storage storage() {
        return storage;
    }

    FlowCutConfig worker() {
        return worker;
    }

    Map<String, String> environment() {
        return environment;
    }

    @Override
    public OpenedLabels openLabels(Object request) {
        return asJob(progress -> {
            LabelRequest asked = RequestReader.read(request, LabelRequest.class);
            return new Opening<>(place(asked.output()).place(), () -> open(asked, "", progress), asked.append());
        });
    }

    /** Reads a request, and opens it as the owner of its output folder. */
    <T> T asJob(Function<StepProgress, Opening<T>> read) {
        return ActivityBoundary.call(progress -> job().open(() -> read.apply(progress)));
    }

    private CurrentJob job() {
        return new CurrentJob(worker, storage, new RunTracking(environment));
    }

    @Override
    public void restoreInputs(Object request, OpenedLabels opened) {
        // A self-training begins again as a whole when a stage cannot.
        if (!Location.of(opened.request().output()).name().equals(StagingFolder.OF_A_STAGE)) {
            ActivityBoundary.call(progress -> {
                try {
                    LabelRequest asked = RequestReader.read(request, LabelRequest.class);
                    PipelineConfig config =
                            asked.append() ? withModel(settings(asked)).appending() : settings(asked);
                    preparation(progress).restore(asked.inputs(), config, opened.output());
                } catch (FlowCutException e) {
                    // Since gc keeps them, they are most likely still there.
                    log.info("the inputs cannot be listed again: {}", e.getMessage());
                }
                return opened;
            });
        }
    }

    /** @param run as in {@link RequestedLabels} */
    OpenedLabels open(LabelRequest asked, String run, StepProgress progress) {
        PipelineConfig config = settings(asked);
        PipelineConfig resolved = withModel(config);
        return new RequestedLabels(asked, run, preparation(progress)).open(config, resolved);
    }

    Preparation preparation(StepProgress progress) {
        return new Preparation(storage, worker, knowsAttributes(), progress, log::info);
    }

    /** Checks that every worker finds the places that a request names. */
    static PipelineConfig settings(LabelRequest asked) {
        PipelineConfig config =
                ConfigLoader.ofRequest(asked.settings(), PipelineConfig.DEFAULT).pipeline();
        asked.inputs().forEach(RequestActivitiesImpl::place);
        config.footage().masks().forEach(RequestActivitiesImpl::place);
        config.classes().file().ifPresent(RequestActivitiesImpl::place);
        if (!config.classes().examples().isEmpty()) {
            place(config.classes().examples());
        }
        if (config.prompts().given()) {
            place(config.prompts().path());
        }
        place(asked.output());
        return config;
    }

    /** The same settings with a copy of its version in place of a model of MLflow's registry, and with motion where the detector lacks a class. */
    private PipelineConfig withModel(PipelineConfig given) {
        RegisteredModels registry = new RegisteredModels(environment);
        FlowCutConfig fetched = registry.forLabelling(worker.with(given), model -> registry.fetch(model, storage));
        return UnknownClasses.cover(ModelPaths.resolve(fetched), log::info).pipeline();
    }

    /**
     * The same for the model that a training starts from, whose input size the training keeps.
     *
     * @param settings those of the request
     */
    TrainingConfig withModel(TrainingConfig given, Map<String, Object> settings, String output) {
        JobOutput.of(output).checkStart(given.network());
        RegisteredModels registry = new RegisteredModels(environment);
        FlowCutConfig fetched = registry.forTraining(
                Settings.with(FlowCutConfig.DEFAULT, Map.of("training", given)),
                model -> registry.fetch(model, storage));
        return EarlierModel.inheritSize(fetched.training(), ConfigLoader.keysOfRequest(settings), storage.files());
    }

    TrainingRequest withChampion(TrainingRequest training) {
        return new RegisteredModels(environment).withChampion(training, storage);
    }

    private static boolean knowsAttributes() {
        return new ServiceSetup(Activity.getExecutionContext().getWorkflowClient()).searchAttributesRegistered();
    }

    /** What a path or URI names; a relative path would be another one for each worker. */
    static JobOutput place(String given) {
        Location place = Location.of(given);
        if (place.path().filter(path -> !path.isAbsolute()).isPresent()) {
            throw FlowCutException.badInput(given, "a relative path; workers need an absolute one, or s3://bucket/key");
        }
        return new JobOutput(place);
    }

    @Override
    public LabelResult publishLabels(StagedLabels staged) {
        return ActivityBoundary.call(progress -> {
            // The earlier labels are replaced file by file.
            progress.ignoreCancellation();
            LabelJob.Labelled published = RequestedLabels.publish(staged, storage, worker, progress);
            RunSummary summary = published.summary();
            List<String> warnings = new ArrayList<>(summary.briefWarnings());
            if (!staged.opened().untracked()) {
                job().run(JobKind.LABELLING, published.folder())
                        .finished(new LabellingRun(summary, published.folder()))
                        .ifPresent(warnings::add);
            }
            job().finish(published.folder());
            String annotations = new PackedFolder(storage.files(), published.folder())
                    .labelFile()
                    .uri();
            String run = published.folder().resolve(OutputNames.SUMMARY).uri();
            return new LabelResult(
                    summary.state(), summary.counts(), staged.result().failures(), warnings, annotations, run);
        });
    }

    @Override
    public void discardLabels(OpenedLabels opened) {
        ActivityBoundary.call(progress -> cleared(opened));
    }

    /** Removes what was staged of these labels. */
    OpenedLabels cleared(OpenedLabels opened) {
        new Output(worker, opened.output(), storage)
                .discard(Location.of(opened.request().output()));
        return opened;
    }

    @Override
    public AssemblyRequest openAssembly(Object request) {
        return asJob(progress -> {
            AssembleRequest asked = RequestReader.read(request, AssembleRequest.class);
            JobOutput output = place(asked.output());
            List<String> labels = asked.labels().stream()
                    .map(folder -> place(folder).place().uri())
                    .toList();
            FlowCutConfig config = ConfigLoader.ofRequest(asked.settings(), AssemblyConfig.DEFAULT);
            return new Opening<>(
                    output.place(),
                    () -> new AssemblyRequest(
                            asked.name().orElseGet(output::name), labels, config.assembly(), output.uri()));
        });
    }

    @Override
    public List<String> trackAssembly(Assembled made) {
        Optional<String> warning = ActivityBoundary.call(progress -> job().run(
                        JobKind.ASSEMBLING, Location.of(made.request().output()))
                .finished(new AssemblyRun(made, System.currentTimeMillis())));
        return warning.stream().toList();
    }

    @Override
    public TrainingRequest openTraining(Object request) {
        return asJob(progress -> {
            TrainRequest asked = RequestReader.read(request, TrainRequest.class);
            RegisteredModels.checkName("registerAs", asked.registerAs());
            JobOutput output = place(asked.output());
            new RunTracking(environment).artifactTrouble().ifPresent(log::warn);
            String name = asked.name().orElseGet(output::name);
            String dataset = place(asked.dataset()).uri();
            TrainingConfig config = withModel(
                    ConfigLoader.ofRequest(asked.settings(), TrainingConfig.DEFAULT)
                            .training(),
                    asked.settings(),
                    output.uri());
            return new Opening<>(
                    output.place(),
                    () -> withChampion(new TrainingRequest(
                            name,
                            dataset,
                            output.uri(),
                            config,
                            asked.registerAs(),
                            knowsAttributes(),
                            Optional.empty())));
        });
    }
}
