package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.SelfTrain;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Labels videos, trains a model on the labels, and labels the videos again with it, by the workflow that other applications start.
 *
 * @param inputs as for {@link LabelJob}
 * @param model name in MLflow's registry that the model becomes a version of; empty: it is not registered
 */
public record SelfTrainingJob(List<String> inputs, String name, Optional<String> model)
        implements Job.Kind<SelfTrainResult, SelfTrainResult> {
    public SelfTrainingJob {
        inputs = List.copyOf(inputs);
    }

    @Override
    public Job.Submission<SelfTrainResult> submission(Job.Opened job, Steps steps) {
        PipelineConfig config = job.config().pipeline();
        JobClasses.check(config, job.storage());
        steps.check().accept(config);

        Map<String, Object> settings = ConfigLoader.asRequest(job.config());
        for (String key : List.of("footage.region", "footage.ignore")) {
            settings.computeIfPresent(
                    key,
                    (any, shapes) -> FootageConfig.shapes(shapes.toString()).stream()
                            .map(shape -> FootageConfig.isRectangle(shape) ? shape : absolute(shape))
                            .collect(Collectors.joining(";")));
        }
        for (String key : List.of("classes.examples", "prompts.path")) {
            settings.computeIfPresent(key, (any, path) -> absolute(path.toString()));
        }
        config.classes().file().ifPresent(file -> settings.put("classes.names", absolute(file)));

        SelfTrainRequest request = new SelfTrainRequest(
                inputs.stream().map(SelfTrainingJob::absolute).toList(),
                JobOutput.of(job.folder().uri()).uri(),
                settings,
                Optional.of(name),
                model,
                true);
        return new Job.Submission<>(
                SelfTrain.class,
                WorkflowIds.selfTraining(name, request.inputs(), request.output(), settings),
                request,
                Map.of("dataset", name),
                SelfTrainResult.class);
    }

    /** A request names places as every worker finds them. */
    private static String absolute(String place) {
        return Location.of(place)
                .path()
                .map(path -> path.toAbsolutePath().normalize().toString())
                .orElse(place);
    }

    /** The workers wrote everything to its place. */
    @Override
    public SelfTrainResult finish(Job.Opened job, SelfTrainResult result) {
        return result;
    }
}
