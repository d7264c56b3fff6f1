package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.SelfTrainingRun;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.LabelComparison;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Divides the request of a self-training among its stages, and does what lies between them. */
final class SelfTrainActivitiesImpl implements SelfTrainActivities {
    /** The sections that hold for the model's labels as well. The others say how objects are found or named, which the model has learned. */
    private static final Set<String> INHERITED = Set.of("footage", "chunk", "dataset", "crf", "matching", "prediction");

    /** The same for every run, so that the next one clears what a killed one has staged. */
    private static final String STAGING = "self-training";

    private final RequestActivitiesImpl requests;
    private final RequestedLabels labels;
    private final Map<String, String> environment;

    /** @param environment variables to take the tracking server from */
    SelfTrainActivitiesImpl(RequestActivitiesImpl requests, RequestedLabels labels, Map<String, String> environment) {
        this.requests = requests;
        this.labels = labels;
        this.environment = environment;
    }

    @Override
    public Stages openSelfTraining(Object request) {
        return ActivityBoundary.call(progress -> {
            SelfTrainRequest asked = RequestReader.read(request, SelfTrainRequest.class);
            FlowCutConfig config = ConfigLoader.ofRequest(
                    asked.settings(), PipelineConfig.DEFAULT, AssemblyConfig.DEFAULT, TrainingConfig.DEFAULT);
            config.training().checkSizes();
            Map<String, Object> settings = ConfigLoader.asRequest(config);
            JobOutput output = RequestActivitiesImpl.place(asked.output());
            Location root = output.place();
            String name = asked.name().orElseGet(output::name);
            String job = WorkflowIds.selfTraining(name, asked.inputs(), output.uri(), settings);
            if (!asked.replace()) {
                requireFree(root, job);
            }

            Map<String, Object> labelling = ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config.pipeline()));
            OpenedLabels first = requests.open(
                    new LabelRequest(
                            asked.inputs(),
                            uri(root, SelfTrainStage.LABEL),
                            labelling,
                            Optional.of(name),
                            /* replace= */ true),
                    STAGING,
                    progress);
            labels.discard(first);
            labels.storage()
                    .files()
                    .write(
                            root.resolve(OutputNames.SELF_TRAINING),
                            out -> out.write(job.getBytes(StandardCharsets.UTF_8)));

            String dataset = uri(root, SelfTrainStage.ASSEMBLE);
            return new Stages(
                    name,
                    output.uri(),
                    job,
                    settings,
                    first,
                    new AssembleRequest(
                            List.of(first.output()),
                            dataset,
                            assembly(config, first.request().videos()),
                            Optional.of(name)),
                    new TrainingRequest(
                            name,
                            dataset,
                            uri(root, SelfTrainStage.TRAIN),
                            config.training(),
                            asked.registerAs(),
                            first.request().searchAttributes(),
                            Optional.empty()),
                    prediction(labelling, root));
        });
    }

    private static String uri(Location root, SelfTrainStage stage) {
        return new JobOutput(root.resolve(stage.folder())).uri();
    }

    private void requireFree(Location root, String job) {
        FileSystem files = labels.storage().files();
        boolean own = files.read(root.resolve(OutputNames.SELF_TRAINING))
                .filter(owner -> job.equals(new String(owner, StandardCharsets.UTF_8)))
                .isPresent();
        for (SelfTrainStage stage : own ? List.<SelfTrainStage>of() : List.of(SelfTrainStage.values())) {
            Location folder = root.resolve(stage.folder());
            files.list(folder, entry -> {
                if (!entry.location().name().startsWith(".")) {
                    throw new FlowCutException(
                            ErrorType.CONFIG,
                            folder
                                    + ": holds the output of another run; name another folder, or give \"replace\": true");
                }
            });
        }
    }

    /** The model is to label these very videos, so it sees all of them where there are few. Only further rounds need a validation. */
    private static Map<String, Object> assembly(FlowCutConfig config, int videos) {
        Map<String, Object> settings = ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config.assembly()));
        if (videos * AssemblyConfig.DEFAULT.valShare() < 1
                && config.training().rounds().count() <= RoundsConfig.DEFAULT.count()) {
            settings.putIfAbsent("assembly.valShare", 0);
        }
        return settings;
    }

    private static PipelineConfig prediction(Map<String, Object> labelling, Location root) {
        Map<String, Object> settings = new TreeMap<>(labelling);
        settings.keySet().removeIf(key -> !INHERITED.contains(key.substring(0, key.indexOf('.'))));
        settings.put(
                "prediction.model",
                root.resolve(SelfTrainStage.TRAIN.folder()).resolve("model").toString());
        return ConfigLoader.ofRequest(settings, PipelineConfig.DEFAULT).pipeline();
    }

    @Override
    public OpenedLabels openPrediction(Stages stages) {
        return ActivityBoundary.call(progress -> {
            LabelRequest asked = new LabelRequest(
                    List.of(stages.labels().output()),
                    uri(Location.of(stages.output()), SelfTrainStage.PREDICT),
                    Map.of(),
                    Optional.of(stages.name() + "-predicted"),
                    /* replace= */ true);
            OpenedLabels opened = labels.openAgain(stages.labels().request(), asked, stages.prediction(), STAGING);
            labels.discard(opened);
            return opened;
        });
    }

    @Override
    public Comparison compareLabels(Stages stages) {
        return ActivityBoundary.call(progress ->
                new LabelComparison(labels.config(), labels.storage(), Location.of(stages.output())).write(progress));
    }

    @Override
    public Tracked trackSelfTraining(StagesReached reached) {
        return ActivityBoundary.call(
                progress -> new SelfTrainingRun(environment, labels.storage().files(), reached)
                        .bringUpToDate(() -> progress.finished(0)));
    }
}
