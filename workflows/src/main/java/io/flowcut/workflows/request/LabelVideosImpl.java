package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.Labelling;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Workflow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Understands the request, labels its videos in a staging folder, and brings the labels to their place. */
public final class LabelVideosImpl extends Labelling<LabelResult> implements RequestWorkflows.LabelVideos {
    private static final Logger LOG = Workflow.getLogger(LabelVideosImpl.class);

    private final ActivityStubs<RequestActivities> activities = Requests.activities(RequestActivities.class);
    private Object asked = "";
    private Optional<OpenedLabels> opened = Optional.empty();

    @Override
    public LabelResult labelVideos(Object request, @Nullable OpenedLabels rest) {
        asked = request;
        return Requests.run(() -> {
            OpenedLabels labels = rest == null
                    ? activities.to("Check the request and find its videos").openLabels(request)
                    : rest;
            opened = Optional.of(labels);
            try {
                return run(labels.request());
            } catch (TemporalFailure e) {
                Workflow.newDetachedCancellationScope(() -> discard(labels)).run();
                throw e;
            }
        });
    }

    private void discard(OpenedLabels labels) {
        try {
            activities.to("Remove the unfinished labels").discardLabels(labels);
        } catch (ActivityFailure e) {
            LOG.warn("{} keeps what was staged: {}", labels.output(), e.getMessage());
        }
    }

    @Override
    protected void continueAsNew(DatasetRequest rest) {
        Workflow.continueAsNew(asked, opened.orElseThrow().with(rest));
    }

    @Override
    protected LabelResult finish(DatasetResult labelled) {
        return activities
                .to("Publish the labels and the report")
                .publishLabels(new StagedLabels(opened.orElseThrow(), labelled));
    }
}
