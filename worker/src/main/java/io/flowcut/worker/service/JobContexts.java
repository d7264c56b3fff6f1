package io.flowcut.worker.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.workflows.TaskQueues;
import io.temporal.api.common.v1.Payload;
import io.temporal.client.WorkflowClient;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.Header;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkflowOutboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowOutboundCallsInterceptorBase;
import io.temporal.workflow.Workflow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link JobContext} of a job to all its steps. The opener of the job signals it once, and from there it travels as a header of every activity, child and
 * later run. That adds no command to a history. The workflows never read it, so it stays encrypted where payloads are.
 */
public final class JobContexts extends WorkerInterceptorBase {
    public static final String SIGNAL = "flowcutContext";

    private static final String HEADER = "flowcut-context";

    /** The arguments of the signal. */
    public static Object[] signal(WorkflowClient client, JobContext context) {
        Payload encoded =
                client.getOptions().getDataConverter().toPayload(context).orElseThrow();
        return new Object[] {encoded.toByteArray()};
    }

    /** The context that came with a step. */
    static Optional<JobContext> of(Header header, WorkflowClient client) {
        DataConverter converter = client.getOptions().getDataConverter();
        return Optional.ofNullable(header.getValues().get(HEADER))
                .map(encoded -> converter.fromPayload(encoded, JobContext.class, JobContext.class));
    }

    @Override
    public WorkflowInboundCallsInterceptor interceptWorkflow(WorkflowInboundCallsInterceptor next) {
        return new WorkflowInboundCallsInterceptorBase(next) {
            private Optional<Carrier> carrier = Optional.empty();

            @Override
            public void init(WorkflowOutboundCallsInterceptor calls) {
                // The factory may run an application's own workflows too.
                if (Workflow.getInfo().getTaskQueue().equals(TaskQueues.CPU)) {
                    carrier = Optional.of(new Carrier(calls));
                }
                super.init(carrier.isPresent() ? carrier.get() : calls);
            }

            @Override
            public WorkflowOutput execute(WorkflowInput input) {
                carrier.ifPresent(own -> own.inherit(input.getHeader()));
                return super.execute(input);
            }
        };
    }

    private static final class Carrier extends WorkflowOutboundCallsInterceptorBase {
        private @Nullable Payload context;

        Carrier(WorkflowOutboundCallsInterceptor next) {
            super(next);
            Class<?>[] types = {byte[].class};
            next.registerSignalHandlers(new RegisterSignalHandlersInput(List.of(
                    new SignalRegistrationRequest(SIGNAL, types, types, arguments -> receive((byte[]) arguments[0])))));
        }

        private void receive(byte[] encoded) {
            try {
                context = Payload.parseFrom(encoded);
            } catch (InvalidProtocolBufferException e) {
                Workflow.getLogger(JobContexts.class).warn("the signal {} is ignored: {}", SIGNAL, e.getMessage());
            }
        }

        /** The signal may have come before the workflow method began. */
        void inherit(Header header) {
            if (context == null) {
                context = header.getValues().get(HEADER);
            }
        }

        private Header with(Header header) {
            Map<String, Payload> values = new HashMap<>(header.getValues());
            if (context != null) {
                values.put(HEADER, context);
            }
            return new Header(values);
        }

        @Override
        public <R> ActivityOutput<R> executeActivity(ActivityInput<R> input) {
            return super.executeActivity(new ActivityInput<>(
                    input.getActivityName(),
                    input.getResultClass(),
                    input.getResultType(),
                    input.getArgs(),
                    input.getOptions(),
                    with(input.getHeader())));
        }

        @Override
        public <R> ChildWorkflowOutput<R> executeChildWorkflow(ChildWorkflowInput<R> input) {
            return super.executeChildWorkflow(new ChildWorkflowInput<>(
                    input.getWorkflowId(),
                    input.getWorkflowType(),
                    input.getResultClass(),
                    input.getResultType(),
                    input.getArgs(),
                    input.getOptions(),
                    with(input.getHeader())));
        }

        @Override
        public void continueAsNew(ContinueAsNewInput input) {
            super.continueAsNew(new ContinueAsNewInput(
                    input.getWorkflowType(), input.getOptions(), input.getArgs(), with(input.getHeader())));
        }
    }
}
