package io.flowcut.workflows.testing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.temporal.common.WorkflowExecutionHistory;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A job that the last release began must finish after an upgrade, so its histories replay on today's code. */
class ReplayTest {
    @ParameterizedTest
    @MethodSource("io.flowcut.workflows.testing.Histories#names")
    void theHistoriesOfTheLastReleaseReplay(String name) throws IOException {
        WorkflowExecutionHistory history = WorkflowExecutionHistory.fromJson(Histories.read(name), workflowId(name));
        assertThatCode(() -> LabellingWorkers.replay(history)).doesNotThrowAnyException();
    }

    /** A history does not hold its workflow's id, which matters only where the ids of children follow from it. */
    private static String workflowId(String name) {
        return name.startsWith("self-train") ? "loop" : name.equals("label-videos") ? "labels" : "dataset";
    }

    @Test
    void anotherOrderOfStepsIsFound() throws IOException {
        String changed = Histories.read("video-network").replace("\"ExtractFeatures\"", "\"CutFrames\"");
        WorkflowExecutionHistory history = WorkflowExecutionHistory.fromJson(changed, "video-network");
        assertThatThrownBy(() -> LabellingWorkers.replay(history)).hasStackTraceContaining("NonDeterministicException");
    }
}
