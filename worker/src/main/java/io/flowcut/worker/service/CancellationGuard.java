package io.flowcut.worker.service;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.CommandType;
import io.temporal.api.enums.v1.WorkflowTaskFailedCause;
import io.temporal.api.workflowservice.v1.RespondActivityTaskCanceledRequest;
import io.temporal.api.workflowservice.v1.RespondActivityTaskCompletedRequest;
import io.temporal.api.workflowservice.v1.RespondActivityTaskFailedRequest;
import io.temporal.api.workflowservice.v1.RespondWorkflowTaskCompletedRequest;
import io.temporal.api.workflowservice.v1.RespondWorkflowTaskFailedRequest;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * Works around a fault of Temporal's in-process server. When a workflow task cancels an activity that ended while the task
 * was at work, that server refuses the task (ACTIVITY_UNKNOWN) after it has applied half of it, and the workflow stands
 * still for ever. With this guard the task fails as UnhandledCommand instead, and is done again with the end of the
 * activity in its history. Temporal's own server accepts such a task.
 *
 * <p>While a task that cancels is reported, no end of an activity is reported. Activities that the server itself ends, by
 * a time-out, are not seen.
 */
final class CancellationGuard implements ClientInterceptor {
    private static final int ALL = 1 << 16;

    /**
     * The activities whose end was reported, until a workflow is told of it. It grows by an entry for every activity of a
     * run, and lives as long as the process works at it.
     */
    private final Set<Activity> ended = ConcurrentHashMap.newKeySet();

    /** One for the end of an activity, all for a task that cancels; a lock would belong to a thread. */
    private final Semaphore permits = new Semaphore(ALL, true);

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        // The calls that report the end of a task.
        return method.getFullMethodName().contains("/Respond") ? new GuardedCall<>(call, next) : call;
    }

    /** The token of the activity whose end a message reports. */
    private static Optional<ByteString> endedActivity(Object message) {
        if (message instanceof RespondActivityTaskCompletedRequest completed) {
            return Optional.of(completed.getTaskToken());
        }
        if (message instanceof RespondActivityTaskFailedRequest failed) {
            // It may be tried again; then a task is done again in vain, once.
            return Optional.of(failed.getTaskToken());
        }
        if (message instanceof RespondActivityTaskCanceledRequest cancelled) {
            return Optional.of(cancelled.getTaskToken());
        }
        return Optional.empty();
    }

    private static Set<Activity> cancelledBy(RespondWorkflowTaskCompletedRequest task) {
        return task.getCommandsList().stream()
                .filter(command -> command.getCommandType() == CommandType.COMMAND_TYPE_REQUEST_CANCEL_ACTIVITY_TASK)
                .map(command -> new Activity(
                        fromRunId(task.getTaskToken()).readUTF(),
                        command.getRequestCancelActivityTaskCommandAttributes().getScheduledEventId()))
                .collect(Collectors.toSet());
    }

    /** @param scheduledEvent number of the event that began it in the run of its workflow */
    private record Activity(String runId, long scheduledEvent) {
        static Activity of(ByteString taskToken) {
            ByteArrayDataInput token = fromRunId(taskToken);
            return new Activity(token.readUTF(), token.readLong());
        }
    }

    /** Tokens of the in-process server begin with namespace and workflow id; the run id follows. */
    private static ByteArrayDataInput fromRunId(ByteString token) {
        ByteArrayDataInput in = ByteStreams.newDataInput(token.toByteArray());
        in.readUTF();
        in.readUTF();
        return in;
    }

    /** A call with one message, which is begun when the message is known. */
    private final class GuardedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final Channel channel;
        private Listener<R> listener = new Listener<>() {};
        private Metadata headers = new Metadata();
        private int requested;
        private boolean begun;

        GuardedCall(ClientCall<Q, R> call, Channel channel) {
            super(call);
            this.channel = channel;
        }

        @Override
        public void start(Listener<R> waiting, Metadata sent) {
            listener = waiting;
            headers = sent;
        }

        @Override
        public void request(int messages) {
            if (begun) {
                super.request(messages);
            } else {
                requested += messages;
            }
        }

        @Override
        public void sendMessage(Q message) {
            Optional<ByteString> end = endedActivity(message);
            if (end.isPresent()) {
                permits.acquireUninterruptibly();
                begin(message, 1, () -> ended.add(Activity.of(end.get())));
            } else if (message instanceof RespondWorkflowTaskCompletedRequest task
                    && !cancelledBy(task).isEmpty()) {
                permits.acquireUninterruptibly(ALL);
                // Each is told of once: the next task of the workflow knows better.
                if (ended.removeAll(cancelledBy(task))) {
                    permits.release(ALL);
                    refuse(task);
                } else {
                    begin(message, ALL, () -> {});
                }
            } else {
                begin(message, 0, () -> {});
            }
        }

        /**
         * Sends the message.
         *
         * @param held permits that are given back when the server has answered
         * @param done runs before that when it accepted
         */
        private void begin(Q message, int held, Runnable done) {
            begun = true;
            Listener<R> answered = new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (status.isOk()) {
                        done.run();
                    }
                    permits.release(held);
                    super.onClose(status, trailers);
                }
            };
            super.start(answered, headers);
            super.request(requested);
            super.sendMessage(message);
        }

        private void refuse(RespondWorkflowTaskCompletedRequest task) {
            Status status = Status.INVALID_ARGUMENT.withDescription("UnhandledCommand: an activity ended meanwhile");
            try {
                WorkflowServiceGrpc.newBlockingStub(channel)
                        .respondWorkflowTaskFailed(RespondWorkflowTaskFailedRequest.newBuilder()
                                .setNamespace(task.getNamespace())
                                .setIdentity(task.getIdentity())
                                .setTaskToken(task.getTaskToken())
                                .setCause(WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_UNHANDLED_COMMAND)
                                .build());
            } catch (StatusRuntimeException e) {
                status = e.getStatus();
            }
            listener.onClose(status, new Metadata());
        }

        @Override
        public void halfClose() {
            if (begun) {
                super.halfClose();
            }
        }

        @Override
        public void cancel(String message, Throwable cause) {
            if (begun) {
                super.cancel(message, cause);
            }
        }
    }
}
