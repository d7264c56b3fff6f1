package io.flowcut.workflows.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.temporal.common.metadata.POJOWorkflowInterfaceMetadata;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs in any language name these in JSON: names may be added here, and none may go. */
class PublicTypesTest {
    @ParameterizedTest
    @CsvSource({
        "SelectRequest, inputs output clips seconds unlike settings name replace",
        "SelectResult, state counts failures warnings clips report table",
        "LabelRequest, inputs output settings name replace",
        "LabelResult, state counts failures warnings annotations run",
        "LabelResult$Counts, videos skippedVideos frames masks tracks segments",
        "AssembleRequest, labels output settings name",
        "AssembleResult, state dataset digest train val dropped warnings",
        "TrainRequest, dataset output settings name registerAs",
        "TrainResult, state model round ap50 runUrl warnings"
    })
    void requestsAndResultsKeepTheirParts(String type, String parts) throws ClassNotFoundException {
        Class<?> record = Class.forName(LabelRequest.class.getPackageName() + "." + type);
        assertThat(names(record)).contains(parts.split(" "));
    }

    private static List<String> names(Class<?> record) {
        return Arrays.stream(record.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }

    @Test
    void progressKeepsItsParts() {
        assertThat(names(Progress.class))
                .contains("stage", "state", "done", "total", "ratePerSecond", "etaSeconds", "frames", "totalFrames");
    }

    @ParameterizedTest
    @CsvSource({
        "SelectClips, progress failures, pause resume",
        "LabelVideos, progress runningVideos failures, pause resume retryFailed",
        "AssembleDataset, progress, ''",
        "TrainModel, progress training, pause resume"
    })
    void workflowsKeepTheirNamesQueriesAndSignals(String type, String queries, String signals)
            throws ClassNotFoundException {
        POJOWorkflowInterfaceMetadata workflow = POJOWorkflowInterfaceMetadata.newInstance(
                Class.forName(LabelRequest.class.getPackageName() + "." + type));
        assertThat(workflow.getWorkflowType()).contains(type);
        List<String> methods = workflow.getMethodsMetadata().stream()
                .map(method -> method.getName())
                .toList();
        assertThat(methods).contains(queries.split(" "));
        assertThat(methods)
                .containsAll(Arrays.stream(signals.split(" "))
                        .filter(name -> !name.isEmpty())
                        .toList());
        assertThat(TaskQueues.CPU).isEqualTo("flowcut-cpu");
    }
}
