package io.flowcut.worker.service;

import io.flowcut.worker.observability.Observability;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.TaskQueueType;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.DescribeNamespaceRequest;
import io.temporal.api.workflowservice.v1.DescribeTaskQueueRequest;
import io.temporal.api.workflowservice.v1.GetSystemInfoRequest;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc;
import io.temporal.client.WorkflowClient;
import io.temporal.serviceclient.WorkflowServiceStubs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** A Temporal service on the network. Workflows on it outlive this process. */
public final class RemoteService implements TemporalService {
    /** Time that a service has to answer before a command gives up. */
    private static final Duration CONNECT = Duration.ofSeconds(10);

    private final TemporalConnection connection;
    private final WorkflowServiceStubs stubs;
    private final WorkflowClient client;

    /**
     * Connects.
     *
     * @param observability shows the calls to the service, and begins traces
     * @throws FlowCutException of type Service when the service does not answer, refuses, or lacks the namespace
     */
    public RemoteService(TemporalConnection connection, Observability observability) {
        this.connection = connection;
        stubs = WorkflowServiceStubs.newServiceStubs(observability
                .configure(connection.stubsOptions().setRpcQueryTimeout(CONNECT).setSystemInfoTimeout(CONNECT))
                .build());
        try {
            stubs.connect(CONNECT);
            var question = DescribeNamespaceRequest.newBuilder().setNamespace(connection.namespace());
            ask().describeNamespace(question.build());
        } catch (StatusRuntimeException e) {
            // A credential for work alone may not be allowed to look at the namespace.
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                close();
                throw refused(e);
            }
        } catch (IllegalStateException e) {
            close();
            throw new FlowCutException(ErrorType.SERVICE, "no Temporal service answers at " + connection.address(), e);
        }
        client = WorkflowClient.newInstance(
                stubs, observability.configure(connection.clientOptions()).build());
    }

    private WorkflowServiceGrpc.WorkflowServiceBlockingStub ask() {
        return stubs.blockingStub().withDeadlineAfter(CONNECT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private FlowCutException refused(StatusRuntimeException e) {
        String cause = switch (e.getStatus().getCode()) {
            case NOT_FOUND -> "has no namespace " + connection.namespace();
            case UNAUTHENTICATED -> "refuses the credentials";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> "does not answer: " + reason(e);
            default -> "answers: " + reason(e);
        };
        return new FlowCutException(
                ErrorType.SERVICE, "the Temporal service at " + connection.address() + " " + cause, e);
    }

    static String reason(StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "the call timed out";
        }
        Throwable cause = ExceptionUtils.getRootCause(e);
        return cause.equals(e) ? String.valueOf(e.getStatus().getDescription()) : String.valueOf(cause.getMessage());
    }

    /**
     * Why a worker can get no work from a task queue; empty when it can. The service's own health check would not tell, for that is
     * answered by its front end alone.
     */
    Optional<String> trouble(String taskQueue) {
        try {
            ask().describeTaskQueue(DescribeTaskQueueRequest.newBuilder()
                    .setNamespace(connection.namespace())
                    .setTaskQueue(TaskQueue.newBuilder().setName(taskQueue))
                    .setTaskQueueType(TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY)
                    .build());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return switch (e.getStatus().getCode()) {
                // It refuses this question, not the work.
                case PERMISSION_DENIED, RESOURCE_EXHAUSTED, UNIMPLEMENTED -> Optional.empty();
                default -> Optional.ofNullable(refused(e).getMessage());
            };
        }
    }

    /** Whether a failure is that of a service which is starting or busy. */
    public static boolean mayPass(FlowCutException failure) {
        Status.Code code = Status.fromThrowable(failure).getCode();
        // A server that is starting answers its health check with "not serving".
        return code == Status.Code.UNAVAILABLE
                || code == Status.Code.DEADLINE_EXCEEDED
                || failure.getCause() instanceof IllegalStateException;
    }

    /** Says so if the server is too old for autoscaling. */
    public Optional<String> backlogWarning() {
        try {
            return backlogWarning(ask().getSystemInfo(GetSystemInfoRequest.getDefaultInstance())
                    .getServerVersion());
        } catch (StatusRuntimeException e) {
            return Optional.of("the server does not tell its version: " + reason(e));
        }
    }

    static Optional<String> backlogWarning(String version) {
        Matcher minor = Pattern.compile("1\\.([0-9]{1,3})\\.").matcher(version);
        return minor.lookingAt() && Integer.parseInt(minor.group(1)) < 28
                ? Optional.of("Temporal " + version
                        + " reports no backlog to KEDA, which needs 1.28 or newer to start workers")
                : Optional.empty();
    }

    public TemporalConnection connection() {
        return connection;
    }

    @Override
    public WorkflowClient client() {
        return client;
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public void close() {
        stubs.shutdownNow();
        stubs.awaitTermination(5, TimeUnit.SECONDS);
    }
}
