package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.TrainerPinning;
import io.flowcut.worker.experiments.AssemblyRun;
import io.flowcut.worker.experiments.LabellingRun;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.opening.AssemblyOpener;
import io.flowcut.worker.jobs.opening.LabellingOpener;
import io.flowcut.worker.jobs.opening.Opening;
import io.flowcut.worker.jobs.opening.TrainingOpener;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.Publication;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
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
            return new Opening<>(
                    Places.requireShared(asked.output()),
                    () -> opener(asked, progress).open(registry()),
                    asked.append());
        });
    }

    /** Reads a request, and opens it as the owner of its output folder. */
    <T> T asJob(Function<StepProgress, Opening<T>> read) {
        return ActivityBoundary.call(progress -> job().open(() -> read.apply(progress)));
    }

    CurrentJob job() {
        return new CurrentJob(worker, storage, new RunTracking(environment));
    }

    @Override
    public void restoreInputs(Object request, OpenedLabels opened) {
        // A self-training begins again as a whole when a stage cannot.
        if (!Location.of(opened.request().output()).name().equals(StagingFolder.OF_A_STAGE)) {
            ActivityBoundary.call(progress -> {
                try {
                    opener(RequestReader.read(request, LabelRequest.class), progress)
                            .restore(opened, registry());
                } catch (FlowCutException e) {
                    // Since gc keeps them, they are most likely still there.
                    log.info("the inputs cannot be listed again: {}", e.getMessage());
                }
                return opened;
            });
        }
    }

    private LabellingOpener opener(LabelRequest asked, StepProgress progress) {
        return new LabellingOpener(asked, "", preparation(progress));
    }

    RegisteredModels registry() {
        return new RegisteredModels(environment);
    }

    Preparation preparation(StepProgress progress) {
        return new Preparation(storage, worker, knowsAttributes(), progress, log::info);
    }

    private static boolean knowsAttributes() {
        return new ServiceSetup(Activity.getExecutionContext().getWorkflowClient()).searchAttributesRegistered();
    }

    @Override
    public LabelResult publishLabels(StagedLabels staged) {
        return ActivityBoundary.call(progress -> {
            // The earlier labels are replaced file by file.
            progress.ignoreCancellation();
            OutputSummary summary = Publication.ofJob(staged, storage, worker, progress);
            Location folder = new Output(worker, staged.opened().output(), storage).root();
            List<String> warnings = new ArrayList<>(summary.briefWarnings());
            if (!staged.opened().untracked()) {
                job().run(JobKind.LABELLING, folder)
                        .finished(new LabellingRun(summary, folder))
                        .ifPresent(warnings::add);
            }
            job().finish(folder);
            String annotations =
                    new PackedFolder(storage.files(), folder).labelFile().uri();
            String run = folder.resolve(OutputNames.SUMMARY).uri();
            return new LabelResult(
                    summary.state(), summary.counts(), staged.result().failures(), warnings, annotations, run);
        });
    }

    @Override
    public void discardLabels(OpenedLabels opened) {
        ActivityBoundary.call(progress -> LabellingOpener.cleared(opened, worker, storage));
    }

    @Override
    public AssemblyRequest openAssembly(Object request) {
        return asJob(progress ->
                new AssemblyOpener(RequestReader.read(request, AssembleRequest.class)).read(storage.files()));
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
            JobOutput output = new JobOutput(Places.requireShared(asked.output()));
            new RunTracking(environment).artifactTrouble().ifPresent(log::warn);
            String name = asked.name().orElseGet(output::name);
            String dataset = new JobOutput(Places.requireShared(asked.dataset())).uri();
            TrainingConfig given = ConfigLoader.ofRequest(asked.settings(), TrainingConfig.DEFAULT)
                    .training();
            TrainingConfig config = TrainerPinning.pin(worker.with(given)).training();
            Opening<TrainingRequest> opening = new TrainingOpener(
                            name, dataset, output, asked.registerAs(), knowsAttributes())
                    .read(config, ConfigLoader.keysOfRequest(asked.settings()), registry(), storage);
            return new Opening<>(
                    opening.folder(), () -> TrainingOpener.admit(opening.open(), asked.replace(), storage.files()));
        });
    }
}
