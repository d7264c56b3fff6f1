package io.flowcut.worker.jobs.client;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.opening.SelectionOpener;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.select.OpenedSelection;
import io.temporal.client.WorkflowOptions;
import java.util.List;
import java.util.Map;

/**
 * Chooses clips for a command. The command opens the request itself, so that a wrong input is refused at once.
 *
 * @param asked with its paths as the user typed them, and without settings
 */
public record SelectionJob(SelectRequest asked) implements Job<SelectResult> {

    @Override
    public Submission<SelectResult> submission(JobSession session) {
        OpenedSelection opened = new SelectionOpener(request(session, asked.inputs()), session.preparation())
                .open(session.config().pipeline());
        int videos = opened.choice().orElseThrow().inputs();
        WorkflowOptions shown = Submission.shown(
                WorkflowIds.selection(opened),
                "Select clips of " + Markdown.count(videos, "video") + " for",
                opened.name(),
                Submission.outputDetails(opened.output()),
                Map.of("dataset", opened.name(), "videos", videos));
        SelectRequest request = request(session, Submission.places(asked.inputs(), opened.manifest()));
        return new Submission<>(
                JobKind.SELECTING, request, opened, shown, /* overwritten= */ false, ResultReader::selected);
    }

    private SelectRequest request(JobSession session, List<String> inputs) {
        Map<String, Object> settings =
                Places.forAllWorkers(ConfigLoader.asRequest(session.config().pipeline()), session.config());
        settings.keySet().removeIf(key -> !key.matches("(footage|prediction|detector)[.].*"));
        return new SelectRequest(
                inputs,
                session.output().uri(),
                asked.clips(),
                asked.seconds(),
                asked.unlike().map(Places::absolute),
                settings,
                asked.name(),
                asked.replace());
    }
}
