package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.flowcut.workflows.training.TrainingWorkflow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Trains a model on an assembled dataset.
 *
 * @param dataset folder of the dataset, or its URI
 * @param name name of the training
 * @param model name in MLflow's registry that the model becomes a version of; empty: it is not registered
 */
public record TrainingJob(String dataset, String name, Optional<String> model)
        implements Job.Kind<TrainingResult, TrainingResult> {
    @Override
    public Job.Submission<TrainingResult> submission(Job.Opened job, Steps steps) {
        TrainingRequest request = new TrainingRequest(
                name,
                uri(),
                job.folder().uri(),
                job.config().training(),
                model,
                job.searchAttributes(),
                Optional.empty());
        return new Job.Submission<>(
                TrainingWorkflow.class,
                WorkflowIds.training(request),
                request,
                Map.of("training", name),
                TrainingResult.class);
    }

    private String uri() {
        if (Location.of(dataset).path().isEmpty() || dataset.startsWith("file:")) {
            return dataset;
        }
        Path folder = Path.of(dataset).toAbsolutePath().normalize();
        if (!Files.isRegularFile(folder.resolve("dataset.json"))) {
            throw FlowCutException.badInput(
                    dataset, "no dataset.json there; expected what flowcut dataset assemble wrote");
        }
        return folder.toUri().toString();
    }

    /** The workers wrote the model to its place. */
    @Override
    public TrainingResult finish(Job.Opened job, TrainingResult result) {
        return result;
    }
}
