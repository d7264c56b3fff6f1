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
import io.flowcut.worker.run.LearningInputs;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.AssembleResult;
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
import java.util.stream.Stream;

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
            boolean learns = config.pipeline().prompts().learn();
            if (learns && config.pipeline().prediction().named()) {
                throw FlowCutException.config(
                        "prediction.model: cannot be combined with learning; network.weights names a model to start from");
            }
            JobOutput root = learns ? new JobOutput(output.place().resolve(OutputNames.LEARNED)) : output;
            String name = asked.name().orElseGet(output::name);
            String job = WorkflowIds.selfTraining(name, asked.inputs(), output.uri(), settings);
            if (!asked.replace()) {
                Stream<Location> folders = learns
                        ? Stream.of(output.place().resolve(OutputNames.MASKS))
                        : Stream.of(SelfTrainStage.values())
                                .map(stage -> output.place().resolve(stage.folder()));
                requireFree(root.place(), folders.toList(), job);
            }
            LabelRequest labelling = new LabelRequest(
                    asked.inputs(),
                    learns ? output.uri() : uri(root, SelfTrainStage.LABEL),
                    labelling(config.pipeline()),
                    Optional.of(name),
                    /* replace= */ true);
            Optional<LearningInputs.Found> learning =
                    learns ? Optional.of(requests.openToLearn(labelling, STAGING, progress)) : Optional.empty();
            OpenedLabels first = learning.map(LearningInputs.Found::given)
                    .orElseGet(() -> requests.open(labelling, STAGING, progress));
            labels.discard(first);
            labels.storage()
                    .files()
                    .write(
                            root.place().resolve(OutputNames.SELF_TRAINING),
                            out -> out.write(job.getBytes(StandardCharsets.UTF_8)));
            String dataset = uri(root, SelfTrainStage.ASSEMBLE);
            return new Stages(
                    name,
                    root.uri(),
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
                    prediction(learns ? first.request().config() : config.pipeline(), root.place()),
                    learning.map(LearningInputs.Found::all));
        });
    }

    private static Map<String, Object> labelling(PipelineConfig config) {
        Map<String, Object> settings = ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config));
        settings.remove("network.backbone");
        return settings;
    }

    private static String uri(JobOutput root, SelfTrainStage stage) {
        return new JobOutput(root.place().resolve(stage.folder())).uri();
    }

    private void requireFree(Location root, List<Location> folders, String job) {
        FileSystem files = labels.storage().files();
        boolean own = files.read(root.resolve(OutputNames.SELF_TRAINING))
                .filter(owner -> job.equals(new String(owner, StandardCharsets.UTF_8)))
                .isPresent();
        for (Location folder : own ? List.<Location>of() : folders) {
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
        if ((videos * AssemblyConfig.DEFAULT.valShare() < 1
                        || config.pipeline().prompts().learn())
                && config.training().rounds().count() <= RoundsConfig.DEFAULT.count()) {
            settings.putIfAbsent("assembly.valShare", 0);
        }
        return settings;
    }

    private static PipelineConfig prediction(PipelineConfig first, Location root) {
        Map<String, Object> settings = labelling(first);
        settings.keySet()
                .removeIf(key -> !INHERITED.contains(key.substring(0, key.indexOf('.')))
                        && !(first.prompts().learn() && key.startsWith("prompts.")));
        settings.put(
                "prediction.model",
                root.resolve(SelfTrainStage.TRAIN.folder()).resolve("model").toString());
        return ConfigLoader.ofRequest(settings, PipelineConfig.DEFAULT).pipeline();
    }

    @Override
    public TrainingRequest openLearning(Stages stages, AssembleResult dataset) {
        return ActivityBoundary.call(progress -> new WarmStart(labels.storage().files(), Location.of(stages.output()))
                .process(stages.training(), dataset.digest()));
    }

    @Override
    public OpenedLabels openPrediction(Stages stages) {
        return ActivityBoundary.call(progress -> {
            LabelRequest asked = new LabelRequest(
                    List.of(stages.labels().output()),
                    stages.folder(SelfTrainStage.PREDICT),
                    Map.of(),
                    Optional.of(stages.name() + (stages.learning().isPresent() ? "" : "-predicted")),
                    /* replace= */ true);
            OpenedLabels opened = labels.openAgain(
                    stages.learning().orElse(stages.labels()).request(), asked, stages.prediction(), STAGING);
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
