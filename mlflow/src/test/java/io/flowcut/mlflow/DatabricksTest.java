package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flowcut.mlflow.TrackingEvent.RunStarted;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tracking URIs of Databricks, against a mock of a workspace. */
class DatabricksTest {
    private final String home = System.getProperty("user.home");

    @TempDir
    Path folder;

    private FakeMlflow workspace;

    @BeforeEach
    void start() throws Exception {
        workspace = new FakeMlflow();
        assumeTrue(System.getenv("DATABRICKS_CONFIG_FILE") == null, "the client would read real profiles");
        System.setProperty("user.home", folder.toString());
    }

    @AfterEach
    void stop() {
        System.setProperty("user.home", home);
        workspace.close();
    }

    private Pushed push(Map<String, String> environment) throws Exception {
        Outbox outbox = new Outbox(Files.createTempDirectory(folder, "outbox"));
        outbox.append("run-1", new RunStarted("/Shared/flowcut", "r", 1, Map.of(), Map.of()));
        return new Tracking(environment, ArtifactUploader.none()).push(outbox, () -> {});
    }

    private void assertToken(String token) {
        assertThat(workspace.requests)
                .isNotEmpty()
                .allSatisfy(request ->
                        assertThat(request.headers().get("Authorization")).containsExactly("Bearer " + token));
        workspace.requests.clear();
    }

    @Test
    void variablesNameTheWorkspace() throws Exception {
        Pushed pushed = push(Map.of(
                Tracking.URI_VARIABLE,
                "databricks",
                "DATABRICKS_HOST",
                workspace.uri() + "/",
                "DATABRICKS_TOKEN",
                "t\n"));
        assertThat(pushed.pages().get("run-1")).startsWith(workspace.uri() + "/ml/experiments/1/runs/r");
        assertToken("t");
    }

    @Test
    void profilesNameTheWorkspace() throws Exception {
        Files.writeString(
                folder.resolve(".databrickscfg"),
                "[DEFAULT]\nhost = %1$s\ntoken = usual\n[my_team]\nhost = %1$s\ntoken = special\n"
                        .formatted(workspace.uri()));
        assertThat(push(Map.of(Tracking.URI_VARIABLE, "databricks")).trouble()).isEmpty();
        assertToken("usual");
        assertThat(push(Map.of(Tracking.URI_VARIABLE, "databricks://my_team")).trouble())
                .isEmpty();
        assertToken("special");
        assertThatThrownBy(() -> push(Map.of(Tracking.URI_VARIABLE, "databricks://nobody")))
                .isInstanceOf(TrackingException.class)
                .hasMessageContaining("'nobody'");
    }

    @Test
    void itsOwnArtifactStoreIsReportedWithTheRemedy() {
        workspace.on(
                "experiments/get-by-name",
                exchange -> FakeMlflow.answer(
                        exchange,
                        200,
                        "{\"experiment\":{\"artifact_location\":\"dbfs:/databricks/mlflow-tracking/1\"}}"));
        Map<String, String> environment = Map.of(
                Tracking.URI_VARIABLE, "databricks", "DATABRICKS_HOST", workspace.uri(), "DATABRICKS_TOKEN", "t");
        assertThat(new Tracking(environment, ArtifactUploader.none())
                        .artifactTrouble()
                        .orElseThrow())
                .contains("dbfs:/databricks", "MLFLOW_EXPERIMENT_NAME", "S3")
                .doesNotContain("--serve-artifacts");
    }
}
