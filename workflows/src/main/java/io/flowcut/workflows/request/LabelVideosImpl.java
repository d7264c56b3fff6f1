package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.Labelling;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Workflow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Understands the request, labels its videos in a staging folder, and brings the labels to their place. */
public final class LabelVideosImpl extends Labelling implements RequestWorkflows.LabelVideos {
    private static final Logger LOG = Workflow.getLogger(LabelVideosImpl.class);

    @Override
    public LabelResult labelVideos(Object request, @Nullable OpenedLabels rest) {
        return RequestWorkflows.run(() -> {
            OpenedLabels labels = rest == null
                    ? REQUESTS.to("Check the request and find its videos").openLabels(request)
                    : rest;
            RequestActivities publisher = REQUESTS.to("Publish the labels and the report");
            try {
                return run(
                        labels.request(),
                        left -> Workflow.continueAsNew(request, labels.with(left)),
                        labelled -> publisher.publishLabels(new StagedLabels(labels, labelled)));
            } catch (TemporalFailure e) {
                Workflow.newDetachedCancellationScope(() -> discard(labels)).run();
                throw e;
            }
        });
    }

    private void discard(OpenedLabels labels) {
        try {
            REQUESTS.to("Remove the unfinished labels").discardLabels(labels);
        } catch (ActivityFailure e) {
            LOG.warn("{} keeps what was staged: {}", labels.output(), e.getMessage());
        }
    }
}
