package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.Labelling;
import io.flowcut.workflows.dataset.LabellingOverview;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.CompletablePromise;
import io.temporal.workflow.Workflow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Understands the request, labels its videos in a staging folder, and brings the labels to their place. */
public final class LabelVideosImpl extends Labelling implements RequestWorkflows.LabelVideos {
    private static final Logger LOG = Workflow.getLogger(LabelVideosImpl.class);

    /** Once publishing has begun, the staging folder stays: an attempt that has timed out may still copy from it. */
    private boolean publishing;

    @Override
    public LabelResult labelVideos(Object request, @Nullable OpenedLabels rest) {
        return RequestWorkflows.run(() -> label(request, rest == null ? open(request) : rest));
    }

    private LabelResult label(Object request, OpenedLabels labels) {
        begin(labels.request());
        try {
            Optional<DatasetRequest> left = labelNextVideos(labels.request());
            if (left.isPresent()) {
                Memos.continueAsNew(request, labels.with(left.get()));
            }
            DatasetResult assembled = assemble(labels.request());
            LabelResult published = publish(new StagedLabels(labels, assembled));
            end("done");
            return published;
        } catch (TemporalFailure failure) {
            throw beginAgainOrGiveUp(failure, request, labels);
        }
    }

    private static OpenedLabels open(Object request) {
        return REQUESTS.to("Check the request and find its videos").openLabels(request);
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

    /** Continues as new where a stored object was lost. Otherwise it discards the labels, and returns what the workflow ends with. */
    private TemporalFailure beginAgainOrGiveUp(TemporalFailure failure, Object request, OpenedLabels labels) {
        TemporalFailure last = failure;
        try {
            if (stopAfter(failure)) {
                beginAgain(failure, request, labels);
            }
            endAsFailed();
        } catch (TemporalFailure later) {
            // The job was cancelled, or could not begin again.
            last = later;
        }
        if (publishing) {
            LOG.warn("{} keeps what was staged, since publishing has begun", labels.output());
        } else {
            Workflow.newDetachedCancellationScope(() -> discard(labels)).run();
        }
        return last;
    }

    private void beginAgain(TemporalFailure lost, Object request, OpenedLabels labels) {
        REQUESTS.to("Store the list of videos again").restoreInputs(request, labels);
        awaitRunning();
        Restarts.beginAgain(lost, request, labels.with(labels.request().fromTheStart()));
    }

    private void discard(OpenedLabels labels) {
        try {
            REQUESTS.to("Remove the unfinished labels").discardLabels(labels);
        } catch (ActivityFailure e) {
            LOG.warn("{} keeps what was staged: {}", labels.output(), e.getMessage());
        }
    }

    @Override
    public LabellingOverview overview() {
        return LabellingOverview.of(this);
    }
}
