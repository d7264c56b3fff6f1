package io.flowcut.activities.training.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TrackedWorkflowTest {
    @Test
    void anIdOfAnApplicationStaysOnePartOfTheLink() {
        TrackedWorkflow run = new TrackedWorkflow("team", "night/1 (a)", "r1");
        String page = "http://temporal.example/namespaces/team/workflows/night%2F1%20%28a%29/r1/history";

        Map<String, String> tags = run.tags("Labels.", Map.of("TEMPORAL_UI_URL", "http://temporal.example/"));

        assertThat(tags).containsEntry("flowcut.workflowUrl", page);
        assertThat(tags.get(OutputOutbox.DESCRIPTION_TAG)).startsWith("Labels.").contains("](" + page + ")");
        assertThat(run.tags("Labels.", Map.of())).doesNotContainKey("flowcut.workflowUrl");
    }
}
