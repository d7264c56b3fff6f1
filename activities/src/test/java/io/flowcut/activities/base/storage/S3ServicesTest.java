package io.flowcut.activities.base.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.testing.CompatibleS3;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Services that speak S3 and refuse some of what AWS takes. */
class S3ServicesTest {
    private static final Location ROOT = Location.of("s3://" + S3Server.BUCKET + "/job");

    @TempDir
    Path folder;

    private S3Server server;

    @BeforeEach
    void open() throws Exception {
        server = new S3Server(folder.resolve("s3"));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private static void write(FileSystem files, String name, String content) {
        files.write(ROOT.resolve(name), out -> out.write(content.getBytes(UTF_8)));
    }

    private static String read(FileSystem files, String name) throws IOException {
        try (InputStream in = files.open(ROOT.resolve(name)).orElseThrow()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /** The calls of a publication, in its order. */
    @ParameterizedTest
    @EnumSource
    void outputsArePublishedOnEveryService(CompatibleS3.Service kind) throws Exception {
        try (CompatibleS3 service = new CompatibleS3(kind, server);
                AnyFiles files = new AnyFiles(S3Server.options("", service.endpoint(), 1, folder))) {
            write(files, "masks/old.png", "old");
            write(files, "annotations.json", "old");
            write(files, "staging/masks/new.png", "new");
            write(files, "staging/annotations.json", "new");

            files.delete(ROOT.resolve("run.json"));
            files.move(ROOT.resolve("staging/masks/new.png"), ROOT.resolve("masks/new.png"));
            files.delete(ROOT.resolve("masks/old.png"));
            files.move(ROOT.resolve("staging/annotations.json"), ROOT.resolve("annotations.json"));
            files.deleteAll(ROOT.resolve("staging"));

            assertThat(read(files, "annotations.json")).isEqualTo("new");
            assertThat(server.keys("job/")).isEqualTo(List.of("job/annotations.json", "job/masks/new.png"));
        }
    }

    /** Sent, then moved to its place, as annotations are. */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void anObjectTooLargeForOneCallArrivesWholeOnEveryService(CompatibleS3.Service kind) throws Exception {
        byte[] large = new byte[(12 << 20) + 5];
        new Random(3).nextBytes(large);
        S3Sizes sizes = new S3Sizes(CompatibleS3.MOST_IN_A_CALL, 5 << 20);
        try (CompatibleS3 service = new CompatibleS3(kind, server);
                AnyFiles files = new AnyFiles(
                        S3Server.options("", service.endpoint(), 1, folder), StorageListener.NONE, sizes)) {
            files.write(ROOT.resolve("staging/annotations.json"), out -> out.write(large));
            files.move(ROOT.resolve("staging/annotations.json"), ROOT.resolve("annotations.json"));
            assertThat(server.keys("job/")).containsExactly("job/annotations.json");
            assertThat(server.file("job/annotations.json")).hasBinaryContent(large);
        }
    }

    @Test
    void publishedFilesAreRecognisedWhereETagsAreNoDigests() throws Exception {
        try (FaultyProxy kms = withOtherETagsInStaging();
                AnyFiles files = new AnyFiles(S3Server.options("", kms.endpoint(), 1, folder))) {
            Location staging = ROOT.resolve("staging");
            for (String version : List.of("old", "new")) {
                write(files, "staging/masks/0.png", version);
                RecordedFiles recorded = RecordedFiles.in(files, ROOT);
                recorded.expect(RecordedFiles.stagedIn(files, staging, staging), path -> version);
                recorded.put(List.of("masks/0.png"));
                recorded.finish();
            }

            assertThat(read(files, "masks/0.png")).isEqualTo("new");
            assertThat(server.keys("job/")).containsExactlyInAnyOrder("job/masks/0.png", "job/" + OutputNames.WRITTEN);
        }
    }

    /** As under SSE-KMS, where a copy never has the ETag of its source. */
    private FaultyProxy withOtherETagsInStaging() throws IOException {
        return new FaultyProxy(server.port(), 0, 0) {
            @Override
            protected byte[] passedOn(String head, byte[] answer) {
                return head.startsWith("GET") && head.contains("staging")
                        ? new String(answer, UTF_8)
                                .replaceAll("\\b[0-9a-f]{32}\\b", "0".repeat(32))
                                .getBytes(UTF_8)
                        : answer;
            }
        };
    }
}
