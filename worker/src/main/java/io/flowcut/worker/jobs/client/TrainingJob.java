package io.flowcut.worker.jobs.client;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.opening.TrainingOpener;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.temporal.client.WorkflowOptions;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Trains a model on an assembled dataset.
 *
 * @param model name in MLflow's registry that the model becomes a version of; empty: it is not registered
 * @param givenKeys the settings that the user has given
 */
public record TrainingJob(
        String dataset,
        String name,
        Optional<String> model,
        boolean replace,
        Set<String> givenKeys,
        RegisteredModels registry)
        implements Job<TrainingResult> {
    @Override
    public Submission<TrainingResult> submission(JobSession session) {
        TrainingRequest opened = open(session);
        session.admission().claim(WorkflowIds.training(opened), JobKind.TRAINING);
        TrainingOpener.admit(opened, replace, session.storage().files());
        TrainRequest asked = new TrainRequest(
                opened.dataset(),
                opened.output(),
                ConfigLoader.asRequest(Settings.with(FlowCutConfig.DEFAULT, Map.of("training", opened.config()))),
                Optional.of(name),
                model,
                replace);
        WorkflowOptions shown = Submission.shown(
                WorkflowIds.training(opened),
                "Train the model",
                name,
                Submission.outputDetails(opened.output()),
                Map.of("training", name));
        return new Submission<>(
                JobKind.TRAINING, asked, opened, shown, /* overwritten= */ false, ResultReader::trained);
    }

    private TrainingRequest open(JobSession session) {
        String missing = "no dataset.json there; expected what flowcut dataset assemble wrote";
        String uri = Places.checkedUri(dataset, folder -> Files.isRegularFile(folder.resolve("dataset.json")), missing);
        TrainingOpener opener = new TrainingOpener(
                name, uri, session.output(), model, session.preparation().attributes());
        TrainingConfig config = session.config().training();
        return opener.read(config, givenKeys, registry, session.storage()).open();
    }
}
