package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.Labelling;
import io.flowcut.workflows.dataset.LabellingOverview;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.CompletablePromise;
import io.temporal.workflow.Workflow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Understands the request, labels its videos in a staging folder, and brings the labels to their place. */
public final class LabelVideosImpl extends Labelling implements RequestWorkflows.LabelVideos {
    private static final Logger LOG = Workflow.getLogger(LabelVideosImpl.class);

    /** From then on the staging folder stays: an attempt that has timed out may still copy from it. */
    private boolean publishing;

    @Override
    public LabelResult labelVideos(Object request, @Nullable OpenedLabels rest) {
        return RequestWorkflows.run(() -> {
            OpenedLabels labels = rest == null
                    ? REQUESTS.to("Check the request and find its videos").openLabels(request)
                    : rest;
            try {
                return run(
                        labels.request(),
                        left -> Memos.continueAsNew(request, labels.with(left)),
                        lost -> beginAgain(lost, request, labels),
                        labelled -> publish(new StagedLabels(labels, labelled)));
            } catch (TemporalFailure e) {
                if (publishing) {
                    LOG.warn("{} keeps what was staged, since publishing has begun", labels.output());
                } else {
                    Workflow.newDetachedCancellationScope(() -> discard(labels)).run();
                }
                throw e;
            }
        });
    }

    @Override
    public LabellingOverview overview() {
        return LabellingOverview.of(this);
    }

    private void beginAgain(TemporalFailure lost, Object request, OpenedLabels labels) {
        REQUESTS.to("Store the list of videos again").restoreInputs(request, labels);
        awaitRunning();
        Restarts.beginAgain(lost, request, labels.with(labels.request().fromTheStart()));
    }

    /** Publishing replaces the earlier labels, so a cancellation waits for it and its retries. */
    private LabelResult publish(StagedLabels staged) {
        RequestActivities publisher = REQUESTS.to("Publish the labels and the report");
        if (Workflow.getVersion("publishes to the end", Workflow.DEFAULT_VERSION, 1) == Workflow.DEFAULT_VERSION) {
            return publisher.publishLabels(staged);
        }
        CancellationScope.throwCanceled();
        publishing = true;
        CompletablePromise<LabelResult> published = Workflow.newPromise();
        Workflow.newDetachedCancellationScope(() -> published.complete(publisher.publishLabels(staged)))
                .run();
        return published.get();
    }

    private void discard(OpenedLabels labels) {
        try {
            REQUESTS.to("Remove the unfinished labels").discardLabels(labels);
        } catch (ActivityFailure e) {
            LOG.warn("{} keeps what was staged: {}", labels.output(), e.getMessage());
        }
    }
}
