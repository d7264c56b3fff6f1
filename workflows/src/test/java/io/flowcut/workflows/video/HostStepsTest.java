package io.flowcut.workflows.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.temporal.api.enums.v1.RetryState;
import io.temporal.api.enums.v1.TimeoutType;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DefaultDataConverter;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TimeoutFailure;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostStepsTest {
    /** As a server reports a worker that was killed after this heartbeat. */
    private static ActivityFailure killedAfter(Object heartbeat) {
        DataConverter converter = DefaultDataConverter.STANDARD_INSTANCE;
        TimeoutFailure timeout = new TimeoutFailure("silent", heartbeat, TimeoutType.TIMEOUT_TYPE_HEARTBEAT);
        Throwable received = converter.failureToException(converter.exceptionToFailure(timeout));
        return new ActivityFailure(
                "failed", 1, 2, "RunStage", "1", RetryState.RETRY_STATE_NON_RETRYABLE_FAILURE, "host", received);
    }

    @Test
    void aKilledHostCountsUnlessItHadStoredAPart() {
        assertThat(HostSteps.isExcused(killedAfter(Map.of("step", "prompts", "stored", true))))
                .isTrue();
        assertThat(HostSteps.isExcused(killedAfter(new StepStats("prompts", 9, 0, 1))))
                .isFalse();
        assertThat(HostSteps.isExcused(killedAfter(0))).isFalse();
    }
}
