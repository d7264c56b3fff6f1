package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        return new Tracking(environment, new NoUploader()).push(outbox, () -> {});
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
        assertThat(tracking().artifactTrouble().orElseThrow())
                .contains("dbfs:/databricks", "MLFLOW_EXPERIMENT_NAME", "S3")
                .doesNotContain("--serve-artifacts");
    }

    private Tracking tracking() {
        return new Tracking(
                Map.of(
                        Tracking.URI_VARIABLE,
                        "databricks",
                        "DATABRICKS_HOST",
                        workspace.uri(),
                        "DATABRICKS_TOKEN",
                        "t"),
                new NoUploader());
    }

    private void refuse(String call, int status, String code, String message) {
        String answer =
                code.isEmpty() ? message : "{\"error_code\":\"%s\",\"message\":\"%s\"}".formatted(code, message);
        workspace.on(call, exchange -> FakeMlflow.answer(exchange, status, answer));
    }

    /** A finished training, whose model becomes version 7. */
    private Outbox training() {
        workspace.on(
                "model-versions/create",
                exchange -> FakeMlflow.answer(exchange, 200, "{\"model_version\":{\"version\":\"7\"}}"));
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("run-1", new RunStarted("/Shared/flowcut", "r", 1, Map.of(), Map.of()));
        outbox.append("run-1", new DatasetLogged("clips", "ab", "s3://data/clips", "[]", "{}", "training"));
        outbox.append("run-1", new ModelRegistered("flowcut", "model", "", "ap50", Optional.of(0.5), "ab", Map.of()));
        outbox.append("run-1", new RunEnded(Status.FINISHED, 2));
        return outbox;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            registered-models/alias  | 404 | ENDPOINT_NOT_FOUND      | No API found                             | use models:/flowcut/7
            registered-models/alias  | 400 | INVALID_PARAMETER_VALUE | Not here                                 | use models:/flowcut/7
            registered-models/alias  | 405 | ''                      | <h1>Method Not Allowed</h1>              | use models:/flowcut/7
            registered-models/create | 403 | PERMISSION_DENIED       | The workspace model registry is disabled | runs:/r/model
            runs/log-inputs          | 404 | ''                      | <h1>Not Found</h1>                       | s3://data/clips
            """)
    void whatAServerDoesNotOfferIsLeftOutAndToldOnce(
            String call, int status, String code, String message, String instead) {
        refuse(call, status, code, message);
        Outbox outbox = training();

        Pushed first = tracking().push(outbox, () -> {});

        assertThat(first.troubles()).isEmpty();
        assertThat(first.leftOut()).singleElement().asString().contains(instead, "status " + status);
        assertThat(first.warning(trouble -> trouble))
                .contains("tracking: " + first.leftOut().get(0));
        assertThat(workspace.requests("runs/update"))
                .last()
                .satisfies(end -> assertThat(end.text()).contains("FINISHED"));
        assertThat(tracking().push(outbox, () -> {})).isEqualTo(new Pushed(Map.of(), 0, List.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource({"registered-models/alias, 500, INTERNAL_ERROR", "registered-models/create, 403, PERMISSION_DENIED"})
    void aRefusalThatMayBeFixedKeepsTheModelInTheOutbox(String call, int status, String code) {
        refuse(call, status, code, "No");
        Outbox outbox = training();

        Pushed pushed = tracking().push(outbox, () -> {});

        assertThat(pushed.leftOut()).isEmpty();
        assertThat(pushed.troubles()).hasSize(1);
        assertThat(outbox.pending("run-1"))
                .singleElement()
                .extracting(Outbox.Entry::event)
                .isInstanceOf(ModelRegistered.class);
    }

    @Test
    void aVersionNamesTheFilesOfItsLoggedModelSinceTheRegistryRefusesItsId() {
        String files = "s3://artifacts/1/logged_models/m-1/artifacts";
        String logged = "{\"model\":{\"info\":{\"model_id\":\"m-1\",\"artifact_uri\":\"" + files + "\"}}}";
        workspace.on("logged-models", exchange -> FakeMlflow.answer(exchange, 200, logged));
        workspace.on("logged-models/m-1", exchange -> FakeMlflow.answer(exchange, 200, logged));
        Outbox outbox = training();
        workspace.on("model-versions/create", exchange -> {
            workspace.read(exchange);
            if (workspace.requests("model-versions/create").get(0).text().contains("models:/m-1")) {
                FakeMlflow.answer(exchange, 400, "{\"error_code\":\"INVALID_PARAMETER_VALUE\"}");
            } else {
                FakeMlflow.answer(exchange, 200, "{\"model_version\":{\"version\":\"7\"}}");
            }
        });

        assertThat(tracking().push(outbox, () -> {}).warning(trouble -> trouble))
                .isEmpty();

        assertThat(workspace.requests("model-versions/create").get(0).text())
                .contains("\"source\":\"" + files + "\"", "\"model_id\":\"m-1\"");
    }

    @Test
    void anExperimentThatTakesNoTagTakesRuns() {
        refuse("experiments/set-experiment-tag", 403, "PERMISSION_DENIED", "No");
        assertThat(tracking().push(training(), () -> {}).troubles()).isEmpty();
    }

    @Test
    void aModelThatIsAskedForByAliasIsRefusedWithWhatToUseInstead() {
        refuse("registered-models/alias", 404, "ENDPOINT_NOT_FOUND", "No API found");
        assertThatThrownBy(() -> tracking().findModel("models:/flowcut@champion"))
                .hasMessage("this registry has no aliases; name a version, as in models:/flowcut/1");
    }

    private void versionIs(String status) {
        String version = "{\"model_version\":{\"version\":\"7\",\"status\":\"%s\",\"status_message\":\"Why\"}}";
        workspace.on("model-versions/get", exchange -> FakeMlflow.answer(exchange, 200, version.formatted(status)));
    }

    @Test
    void aVersionThatFailsToRegisterIsReportedAndNeverBecomesTheChampion() {
        Outbox outbox = training();
        versionIs("PENDING_REGISTRATION");
        assertThat(tracking().push(outbox, () -> {}).troubles())
                .singleElement()
                .asString()
                .contains("not registered yet");
        versionIs("FAILED_REGISTRATION");

        Pushed pushed = tracking().push(outbox, () -> {});

        assertThat(pushed.leftOut())
                .singleElement()
                .asString()
                .contains("the model is not registered", "FAILED_REGISTRATION; Why");
        assertThat(outbox.pending("run-1")).isEmpty();
        assertThat(workspace.requests("registered-models/alias")).isEmpty();
        assertThatThrownBy(() -> tracking().findModel("models:/flowcut/7")).hasMessageContaining("FAILED_REGISTRATION");
    }

    @Test
    void aModelInTheWorkspacesOwnStoreIsRefusedWithTheCommandThatFetchesIt() {
        ModelVersion model = new ModelVersion(
                "flowcut", "7", "dbfs:/databricks/mlflow-registry/ab/models/model", 1, Optional.empty());

        assertThatThrownBy(() -> tracking().download(model, folder))
                .hasMessageContaining("mlflow artifacts download -u models:/flowcut/7");
    }
}
