package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Buckets whose policy refuses one kind of call. */
@Tag("slow")
class PermissionsTest extends CommandTest {
    private static final String BUCKET = "s3://" + S3Server.BUCKET;

    @ParameterizedTest
    @CsvSource({
        "DELETE /\\S+/store/.*, store, s3:DeleteObject",
        "DELETE /\\S+/labels/.*, labels, s3:DeleteObject",
        "PUT /\\S+/labels/.*, labels, s3:PutObject",
        "GET /\\S+prefix=labels.*, labels, s3:ListBucket",
        "HEAD /[^/]+/? .*, store, s3:ListBucket"
    })
    void aMissingPermissionIsNamedByDoctorAndBeforeAJobBegins(String refused, String folderName, String permission)
            throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                FaultyProxy policy = new FaultyProxy(s3.port(), 0, 0) {
                    @Override
                    protected Optional<Refusal> refusal(String head) {
                        return Optional.of(new Refusal("403 Forbidden", "AccessDenied"))
                                .filter(any ->
                                        head.lines().findFirst().orElseThrow().matches(refused));
                    }
                }) {
            environment = Map.of(
                    "FLOWCUT_STORAGE_URI",
                    BUCKET + "/store",
                    "FLOWCUT_STORAGE_ENDPOINT",
                    policy.endpoint(),
                    "FLOWCUT_STORAGE_PATH_STYLE",
                    "true",
                    "FLOWCUT_STORAGE_SCRATCH",
                    path("scratch"));

            assertThat(run("doctor", "--out", BUCKET + "/labels")).isEqualTo(1);
            assertThat(out.toString().lines())
                    .anySatisfy(line ->
                            assertThat(line).startsWith("FAILED").contains(BUCKET + "/" + folderName, permission));

            assertThat(run("label", path("never-read.mp4"), "--out", BUCKET + "/labels"))
                    .isEqualTo(1);
            assertThat(err.toString().strip().lines())
                    .singleElement()
                    .satisfies(line -> assertThat(line).contains(BUCKET + "/" + folderName, permission));
        }
    }
}
