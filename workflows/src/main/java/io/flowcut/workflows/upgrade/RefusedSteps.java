package io.flowcut.workflows.upgrade;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.Timers;
import io.flowcut.workflows.error.FailureCause;
import io.temporal.common.converter.DataConverterException;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkflowOutboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowOutboundCallsInterceptorBase;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ApplicationFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.CompletablePromise;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Offers a step again that a worker has refused, without limit and with all of its attempts. The type of the failure tells a refusal: the step has
 * reached the {@link WrongWorker}, or the worker is too old to read it. A workflow that a worker cannot read waits by itself, since Temporal repeats its
 * task. If the video is older than the worker, its workflow is told to begin again ({@link PlanVersion}).
 */
public final class RefusedSteps extends WorkerInterceptorBase {
    private static final long SHORTEST_PAUSE_MILLIS = 1000;

    /** Pauses grow up to this, so that weeks of waiting fit into a history. */
    private static final long LONGEST_PAUSE_MILLIS = 30 * 60_000;

    /** The message of a job that waits because of this failure; empty if the failure is not a refusal. */
    public static Optional<String> waitsAfter(Throwable failure) {
        FailureCause cause = FailureCause.of(failure);
        if (WrongWorker.is(cause)) {
            return Optional.of(cause.message());
        }
        return cause.type().equals(DataConverterException.class.getName())
                ? Optional.of(waitsForNewerWorker(failure))
                : Optional.empty();
    }

    /** The message of a job that a worker cannot read. The innermost cause names the field. */
    public static String waitsForNewerWorker(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null
                ? "waits for a newer worker: " + FailureCause.of(failure).message()
                : waitsForNewerWorker(cause);
    }

    @Override
    public WorkflowInboundCallsInterceptor interceptWorkflow(WorkflowInboundCallsInterceptor next) {
        return new WorkflowInboundCallsInterceptorBase(next) {
            @Override
            public void init(WorkflowOutboundCallsInterceptor calls) {
                // The factory may run an application's own workflows too.
                boolean ours = Workflow.getInfo().getTaskQueue().equals(TaskQueues.CPU);
                super.init(ours ? new PatientCalls(calls) : calls);
            }
        };
    }

    private static final class PatientCalls extends WorkflowOutboundCallsInterceptorBase {
        /** For each type of activity, the refused one that is offered again on behalf of the others. */
        private final Map<String, ActivityInput<?>> leaders = new HashMap<>();

        PatientCalls(WorkflowOutboundCallsInterceptor next) {
            super(next);
        }

        /** No thread comes between an activity and its caller unless it is refused: recorded histories keep their order. */
        @Override
        public <R> ActivityOutput<R> executeActivity(ActivityInput<R> input) {
            ActivityOutput<R> first = super.executeActivity(input);
            Promise<R> attempt = first.getResult();
            CompletablePromise<R> result = Workflow.newPromise();
            // Made here, so that it is cancelled with the caller.
            CancellationScope waiting = Workflow.newCancellationScope(
                    () -> result.completeFrom(Async.function(() -> untilAccepted(input, first))));
            attempt.handle((value, failure) -> {
                if (refusal(attempt).isPresent()) {
                    waiting.run();
                } else {
                    result.completeFrom(attempt);
                }
                return value;
            });
            return new ActivityOutput<>(first.getActivityId(), result);
        }

        /** A step that is refused twice waits for the first such step of its type, so the history of a wait does not grow with the number of steps. */
        private <R> R untilAccepted(ActivityInput<R> input, ActivityOutput<R> refused) {
            String type = input.getActivityName();
            long since = Workflow.currentTimeMillis();
            boolean again = false;
            ActivityOutput<R> attempt = refused;
            try {
                for (Optional<String> why = refusal(attempt.getResult());
                        why.isPresent();
                        why = refusal(attempt.getResult())) {
                    failIfOutdated(attempt);
                    VersionMarkers.record("newer worker");
                    ActivityInput<?> leader = again ? leaders.computeIfAbsent(type, any -> input) : input;
                    again = leader.equals(input);
                    if (again) {
                        pause(Workflow.currentTimeMillis() - since, why.get());
                    } else {
                        VersionMarkers.record("one step waits for all");
                        Workflow.await(() -> !leader.equals(leaders.get(type)));
                        since = Workflow.currentTimeMillis();
                    }
                    attempt = super.executeActivity(input);
                }
                return attempt.getResult().get();
            } finally {
                leaders.remove(type, input);
            }
        }

        private static void pause(long waitedMillis, String why) {
            long millis = Math.max(SHORTEST_PAUSE_MILLIS, Math.min(waitedMillis / 4, LONGEST_PAUSE_MILLIS));
            Workflow.upsertMemo(Map.of(Memos.WAITING, why));
            Timers.sleep(Duration.ofMillis(millis), "Wait for another worker");
            Workflow.upsertMemo(Map.of(Memos.WAITING, ""));
        }

        /**
         * Ends the wait if this worker is newer than the video. A worker of the video's own version goes on waiting, and histories have both. So
         * each refusal has a marker of its own.
         */
        private static void failIfOutdated(ActivityOutput<?> refused) {
            int version = WrongWorker.outdatedVersion(
                            refused.getResult().getFailure().getCause())
                    .orElse(PlanVersion.CURRENT);
            if (version < PlanVersion.CURRENT
                    && Workflow.getVersion("outdated " + refused.getActivityId(), Workflow.DEFAULT_VERSION, 1) == 1) {
                throw ApplicationFailure.newNonRetryableFailure(
                        "an older worker has begun the video; it begins again, and reuses what is stored",
                        PlanVersion.OUTDATED);
            }
        }

        /** Waits for the end of an activity. */
        private static Optional<String> refusal(Promise<?> attempt) {
            return attempt.getFailure() instanceof ActivityFailure failure ? waitsAfter(failure) : Optional.empty();
        }
    }
}
