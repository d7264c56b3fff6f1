package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyWorkflow;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Puts a training dataset together from label outputs.
 *
 * @param labels output folders of labelling runs, or URIs of such
 * @param name name of the dataset
 */
public record AssemblyJob(List<String> labels, String name) implements Job.Kind<AssemblyResult, AssemblyResult> {
    public AssemblyJob {
        labels = List.copyOf(labels);
        if (labels.size() > AssemblyRequest.MOST_LABELS) {
            throw FlowCutException.badInput(
                    labels.size() + " label outputs", "at most " + AssemblyRequest.MOST_LABELS + " at a time");
        }
    }

    @Override
    public Job.Submission<AssemblyResult> submission(Job.Opened job, Steps steps) {
        AssemblyRequest request = new AssemblyRequest(
                name,
                labels.stream().map(AssemblyJob::uri).toList(),
                job.config().assembly(),
                job.folder().uri());
        return new Job.Submission<>(
                AssemblyWorkflow.class,
                WorkflowIds.assembly(request),
                request,
                Map.of("dataset", name),
                AssemblyResult.class);
    }

    private static String uri(String labels) {
        if (Location.of(labels).path().isEmpty() || labels.startsWith("file:")) {
            return labels;
        }
        Path folder = Path.of(labels).toAbsolutePath().normalize();
        if (!Files.exists(folder)) {
            throw FlowCutException.badInput(
                    labels, "no such folder; expected the output folder of flowcut label, or a dataset");
        }
        return folder.toUri().toString();
    }

    /** The workers wrote the dataset to its place. */
    @Override
    public AssemblyResult finish(Job.Opened job, AssemblyResult result) {
        return result;
    }
}
