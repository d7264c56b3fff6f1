package io.flowcut.worker.jobs.client;

import io.flowcut.activities.assembly.ClassChoice;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.opening.AssemblyOpener;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.client.WorkflowOptions;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts a training dataset together.
 *
 * @param labels output folders of labellings and annotated datasets, or their URIs
 */
public record AssemblyJob(List<String> labels, String name, boolean replace) implements Job<AssemblyResult> {
    private static final String MISSING = "no such folder; expected the output folder of flowcut label, or a dataset";

    public AssemblyJob {
        if (labels.size() > AssemblyRequest.MOST_LABELS) {
            throw FlowCutException.badInput(
                    labels.size() + " label outputs", "at most " + AssemblyRequest.MOST_LABELS + " at a time");
        }
    }

    @Override
    public Submission<AssemblyResult> submission(JobSession session) {
        List<String> uris = labels.stream()
                .map(given -> Places.checkedUri(given, Files::exists, MISSING))
                .toList();
        AssembleRequest asked = new AssembleRequest(
                uris,
                session.output().uri(),
                settings(ClassChoice.read(
                        session.config().assembly(), session.storage().files())),
                Optional.of(name),
                replace);
        AssemblyOpener opener = new AssemblyOpener(asked);
        AssemblyRequest opened = opener.request();
        session.admission().claim(WorkflowIds.assembly(opened), JobKind.ASSEMBLING);
        opener.admit(opened, session.storage().files());
        WorkflowOptions shown = Submission.shown(
                WorkflowIds.assembly(opened),
                "Assemble the training dataset",
                name,
                Submission.outputDetails(opened.output()),
                Map.of("dataset", name));
        return new Submission<>(
                JobKind.ASSEMBLING, asked, opened, shown, /* overwritten= */ false, ResultReader::assembled);
    }

    private static Map<String, Object> settings(AssemblyConfig given) {
        AssemblyConfig config = given.copy().isEmpty()
                ? given
                : Settings.with(given, Map.of("copy", Places.checkedUri(given.copy(), Files::isDirectory, MISSING)));
        return ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config));
    }
}
