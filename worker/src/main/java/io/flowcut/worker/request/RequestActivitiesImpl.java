package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.UnknownClasses;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.LabelJob;
import io.flowcut.worker.run.LearningInputs;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.activity.Activity;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Understands what other applications ask for. */
final class RequestActivitiesImpl implements RequestActivities {
    private static final Logger log = LoggerFactory.getLogger(RequestActivitiesImpl.class);

    private final RequestedLabels labels;
    private final Map<String, String> environment;

    /** @param environment variables to take the tracking server from */
    RequestActivitiesImpl(RequestedLabels labels, Map<String, String> environment) {
        this.labels = labels;
        this.environment = environment;
    }

    @Override
    public OpenedLabels openLabels(Object request) {
        String run = run(Activity.getExecutionContext().getInfo());
        return ActivityBoundary.call(progress -> open(RequestReader.read(request, LabelRequest.class), run, progress));
    }

    /** @param run names the staging folder */
    OpenedLabels open(LabelRequest asked, String run, StepProgress progress) {
        PipelineConfig config = settings(asked);
        return labels.open(
                asked, config, withModel(config), run, knowsAttributes(Activity.getExecutionContext()), progress);
    }

    /** The same for a model that learns from a few frames. */
    LearningInputs.Found openToLearn(LabelRequest asked, String run, StepProgress progress) {
        return new LearningInputs(labels, asked)
                .open(settings(asked), run, knowsAttributes(Activity.getExecutionContext()), progress);
    }

    /** Checks that every worker finds the places that a request names. */
    private static PipelineConfig settings(LabelRequest asked) {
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
        FlowCutConfig fetched =
                registry.resolve(labels.config().with(given), model -> registry.fetch(model, labels.storage()));
        return UnknownClasses.cover(fetched, log::info).pipeline();
    }

    private static boolean knowsAttributes(ActivityExecutionContext context) {
        return new ServiceSetup(context.getWorkflowClient()).searchAttributesRegistered();
    }

    private static String run(ActivityInfo info) {
        return Sha256.of(info.getWorkflowId() + "/" + info.getWorkflowRunId()).substring(0, 16);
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
            LabelJob.Labelled published = labels.publish(staged);
            RunSummary summary = published.summary();
            List<String> warnings = new ArrayList<>(summary.warnings());
            new RunTracking(environment)
                    .record(published.folder(), labels.config().storage(), summary)
                    .ifPresent(warnings::add);
            Location folder = Location.of(staged.opened().output());
            return new LabelResult(
                    summary.state(),
                    summary.counts(),
                    summary.failures(),
                    warnings,
                    folder.resolve(OutputNames.ANNOTATIONS).uri(),
                    folder.resolve(OutputNames.SUMMARY).uri());
        });
    }

    @Override
    public void discardLabels(OpenedLabels opened) {
        ActivityBoundary.call(progress -> {
            labels.discard(opened);
            return opened;
        });
    }

    @Override
    public AssemblyRequest openAssembly(Object request) {
        return ActivityBoundary.call(progress -> {
            AssembleRequest asked = RequestReader.read(request, AssembleRequest.class);
            JobOutput output = place(asked.output());
            return new AssemblyRequest(
                    asked.name().orElseGet(output::name),
                    asked.labels().stream().map(folder -> place(folder).uri()).toList(),
                    ConfigLoader.ofRequest(asked.settings(), AssemblyConfig.DEFAULT)
                            .assembly(),
                    output.uri());
        });
    }

    @Override
    public List<String> trackAssembly(Assembled made) {
        AssemblyRequest request = made.request();
        return ActivityBoundary.call(progress -> new RunTracking(environment)
                        .record(
                                Location.of(request.output()),
                                request.name(),
                                made.result(),
                                labels.config().with(request.config()),
                                Instant.ofEpochMilli(made.startedMillis()))
                        .stream()
                        .toList());
    }

    @Override
    public TrainingRequest openTraining(Object request) {
        ActivityExecutionContext context = Activity.getExecutionContext();
        return ActivityBoundary.call(progress -> {
            TrainRequest asked = RequestReader.read(request, TrainRequest.class);
            JobOutput output = place(asked.output());
            new RunTracking(environment).artifactTrouble().ifPresent(log::warn);
            return new TrainingRequest(
                    asked.name().orElseGet(output::name),
                    place(asked.dataset()).uri(),
                    output.uri(),
                    ConfigLoader.ofRequest(asked.settings(), TrainingConfig.DEFAULT)
                            .training(),
                    asked.registerAs(),
                    knowsAttributes(context),
                    Optional.empty());
        });
    }
}
