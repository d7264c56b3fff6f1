package io.flowcut.worker.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.mlflow.NoUploader;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real MLflow server that several teams share, with an S3 store behind it. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MlflowOnS3Test {
    /** The least that S3 takes as a part. */
    private static final int PART = 5 << 20;

    @TempDir
    Path folder;

    @Test
    void aLargeFileGoesInPartsIntoTheWorkspaceAndComesBackFromItsRegistry() throws Exception {
        byte[] content = new byte[2 * PART + 1000];
        new Random(0).nextBytes(content);
        Path large = Files.write(folder.resolve("state.bin"), content);
        Path small = Files.writeString(folder.resolve("run.json"), "{}");
        Outbox outbox = new Outbox(folder.resolve(OutputNames.TRACKING));
        outbox.append("run-1", new RunStarted("shared", "r", 1, Map.of(), Map.of()));
        outbox.append("run-1", new ArtifactLogged(large.toString(), "checkpoints/state.bin"));
        outbox.append("run-1", new ArtifactLogged(small.toString(), "run.json"));
        outbox.append("run-1", new ModelRegistered("m", "checkpoints", "", "AP", Optional.empty(), "", Map.of()));
        outbox.append("run-1", new RunEnded(Status.FINISHED, 2));
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                RealMlflow server = RealMlflow.start(
                        folder,
                        Map.of(
                                "AWS_ACCESS_KEY_ID",
                                S3Server.ACCESS_KEY,
                                "AWS_SECRET_ACCESS_KEY",
                                S3Server.SECRET,
                                "AWS_DEFAULT_REGION",
                                "us-east-1",
                                "MLFLOW_S3_ENDPOINT_URL",
                                s3.endpoint()),
                        "--enable-workspaces",
                        "--artifacts-destination=s3://" + S3Server.BUCKET + "/mlflow")) {
            server.post("/api/3.0/mlflow/workspaces", "{\"name\":\"team-a\"}");
            Map<String, String> environment = Map.of(
                    Tracking.URI_VARIABLE,
                    server.uri(),
                    "MLFLOW_WORKSPACE",
                    "team-a",
                    "MLFLOW_MULTIPART_UPLOAD_MINIMUM_FILE_SIZE",
                    Integer.toString(PART),
                    "MLFLOW_MULTIPART_UPLOAD_CHUNK_SIZE",
                    Integer.toString(PART));
            Tracking tracking = new Tracking(environment, new NoUploader());
            assertThat(tracking.push(outbox, () -> {}).trouble()).isEmpty();
            tracking.download(tracking.findModel("models:/m@champion"), folder.resolve("copy"));
            assertThat(folder.resolve("copy/state.bin")).hasBinaryContent(content);

            assertThat(server.runs("shared")).isEmpty();
            JsonNode runs = server.runs("shared", "X-MLFLOW-WORKSPACE", "team-a");
            assertThat(runs).hasSize(1);
            assertThat(runs.at("/0/info/status").asText()).isEqualTo("FINISHED");
            List<String> keys = s3.keys("mlflow/workspaces/team-a/");
            assertThat(keys).hasSize(3);
            assertThat(keys.get(2)).contains("/models/m-").endsWith("/state.bin");
            assertThat(keys.get(0)).endsWith("/checkpoints/state.bin");
            assertThat(s3.file(keys.get(0))).hasBinaryContent(content);
        }
        assertThat(Files.readString(folder.resolve("server.log")))
                .contains("mpu/complete")
                .doesNotContain("mpu/abort");
    }
}
