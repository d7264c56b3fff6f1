package io.flowcut.worker.jobs.client;

import io.flowcut.activities.models.Architectures;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.config.NetworkConfig;
import io.temporal.client.WorkflowOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Labels videos, trains a model on the labels, and labels the videos again with it. A worker opens the request, since the stages follow from what it finds.
 *
 * @param model name in MLflow's registry that the model becomes a version of; empty: it is not registered
 */
public record SelfTrainingJob(List<String> inputs, String name, Optional<String> model, boolean replace)
        implements Job<SelfTrainResult> {
    @Override
    public Submission<SelfTrainResult> submission(JobSession session) {
        session.checkedPipeline();
        FlowCutConfig config = session.config();
        NetworkConfig network = config.training().network();
        if (!session.service().durable() && !network.weights().isEmpty()) {
            // This process is the worker, so it can refuse the weights before the job has touched its folder.
            Architectures.trainable(network)
                    .digestOfWeights(
                            network, config.models().open(), session.storage().files());
        }
        return submission(config, inputs, session.output().uri(), name, model, replace, ResultReader::selfTrained);
    }

    /** @param replace whether the outputs of another request may be written over */
    static <T> Submission<T> submission(
            FlowCutConfig config,
            List<String> inputs,
            String output,
            String name,
            Optional<String> model,
            boolean replace,
            Function<ResultReader, T> result) {
        Map<String, Object> settings = Places.forAllWorkers(SelfTrainSettings.asRequest(config), config);
        List<String> places = inputs.stream().map(Places::absolute).toList();
        String out = new JobOutput(Output.root(output)).uri();
        SelfTrainRequest request = new SelfTrainRequest(places, out, settings, Optional.of(name), model, replace);
        String id = WorkflowIds.selfTraining(name, places, out, settings);
        String action = config.pipeline().prompts().learn() ? "Learn and label" : "Self-train";
        WorkflowOptions shown =
                Submission.shown(id, action, name, Submission.outputDetails(out), Map.of("dataset", name));
        return new Submission<>(JobKind.SELF_TRAINING, request, request, shown, /* overwritten= */ false, result);
    }
}
